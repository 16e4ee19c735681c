import { joinEntries } from '@ml/dns-discovery';
import { type Member, parseJoinAddress } from '@ml/gossip';
import { Deferred, onAbort, throwIfAborted } from '@ml/runtime';
import { type Address, formatAddress } from '@ml/transport';
import { FastJoinError } from '../errors.ts';
import type { Joiner } from './joiner.ts';
import type { Life } from './life.ts';
import type { AllKvOptions, KvEvent } from './options.ts';
import { everyFromRandomStart } from './random-start.ts';

/** The time between two joins of missing members differs by this part, so that members do not all join at once. */
const JITTER = 0.1;
/** How long a member that finds only itself waits for others before it warns. */
const ALONE_LIMIT_MS = 15_000;
/** Addresses that a log line lists. */
const MAX_LISTED = 10;

export interface JoinScheduleOptions
  extends Pick<
    AllKvOptions,
    | 'runtime'
    | 'rejoinJitter'
    | 'resolveHost'
    | 'abortIfFastJoinFails'
    | 'abortIfJoinFails'
    | 'rejoinIntervalMs'
    | 'rejoinSeeds'
    | 'rejoinMissingIntervalMs'
  > {
  readonly joiner: Joiner;
  readonly life: Life;
  /** Fires when this member is to join nobody any more. */
  readonly signal: AbortSignal;
  readonly members: () => readonly Member[];
  /** Port of join addresses without one. */
  readonly defaultPort: number;
  readonly onEvent: (event: KvEvent) => void;
  /** Called when the last attempt of the background join has failed and `abortIfJoinFails` is set. */
  readonly onFailure: (error: unknown) => void;
}

/**
 * When a member joins others:
 * 1. {@link atStart}: it contacts a few members, to start with their data.
 * 2. {@link inBackground}: it contacts all members, repeatedly until somebody answers.
 * 3. After that it joins again from time to time, so that a cluster that was split becomes one again.
 */
export class JoinSchedule {
  readonly #options: JoinScheduleOptions;
  readonly #joined = new Deferred<number>();
  readonly #timers: Disposable[] = [];
  #isRejoining: boolean = false;
  /** How many addresses have answered the last {@link #joinMissing}. */
  #answered = 0;

  constructor(options: JoinScheduleOptions) {
    this.#options = options;
    // Programs need not wait for the background join: a failure is also logged.
    this.#joined.promise.catch(() => {});
    onAbort(options.signal, () => {
      this.#joined.reject(options.life.closedError());
      for (const timer of this.#timers) timer[Symbol.dispose]();
    });
  }

  /** How many addresses answered the background join; 0 if there is nobody to join. Rejects when it fails or is stopped. */
  get joined(): Promise<number> {
    return this.#joined.promise;
  }

  /** @throws {FastJoinError} when too few answer and `abortIfFastJoinFails` is set */
  async atStart(): Promise<void> {
    const { joiner, runtime, signal, members, abortIfFastJoinFails } = this.#options;
    try {
      const reached = await joiner.fastJoin({ signal });
      runtime.log.debug({ reached }, 'reached members at startup');
    } catch (error) {
      if (abortIfFastJoinFails || !(error instanceof FastJoinError)) throw error;
      const isAlone = members().length <= 1;
      runtime.log.warn(
        { err: error },
        isAlone
          ? 'no member reached at startup, starting alone'
          : 'too few members reached at startup',
      );
    }
  }

  /** Never rejects. */
  async inBackground(): Promise<void> {
    const { joiner, runtime, signal, members, abortIfJoinFails, onFailure } = this.#options;
    if (!joiner.configured) {
      this.#joined.resolve(0);
      this.#startRejoining();
      return;
    }
    try {
      const reached = await joiner.joinWithBackoff({ signal });
      const isAlone = members().length === 1;
      runtime.log.info({ reached }, isAlone ? 'no other members yet' : 'joined the cluster');
      if (isAlone)
        this.#timers.push(runtime.timers.after(ALONE_LIMIT_MS, () => this.#warnIfAlone()));
      this.#joined.resolve(reached);
    } catch (error) {
      if (signal.aborted) return;
      this.#joined.reject(error);
      runtime.log.error({ err: error }, 'joining the cluster given up');
      if (abortIfJoinFails) {
        onFailure(error);
        return;
      }
    }
    this.#startRejoining();
  }

  #warnIfAlone(): void {
    const { members, runtime } = this.#options;
    const [self, ...others] = members();
    if (self === undefined || others.length > 0) return;
    runtime.log.warn(
      { ownAddress: formatAddress(self.address) },
      'still no other members; if some run, check the addresses to join',
    );
  }

  #startRejoining(): void {
    const { joiner, runtime, signal, rejoinSeeds, rejoinIntervalMs, rejoinMissingIntervalMs } =
      this.#options;
    const { timers, random } = runtime;
    if (joinEntries(rejoinSeeds).length > 0) joiner.setEntries(rejoinSeeds); // K-64
    if (signal.aborted || !joiner.configured) return;
    if (rejoinIntervalMs > 0) {
      const join = (): void => void this.#rejoin(() => this.#joinAll());
      this.#timers.push(
        everyFromRandomStart({ timers, random: random.fork('rejoin') }, rejoinIntervalMs, join),
      );
    }
    if (rejoinMissingIntervalMs > 0) {
      const join = (): void => void this.#rejoin(() => this.#joinMissing());
      this.#timers.push(
        timers.every(rejoinMissingIntervalMs, join, {
          jitter: this.#options.rejoinJitter ?? JITTER,
        }),
      );
    }
  }

  /** Runs one join unless another is still running. A failure is logged. */
  async #rejoin(join: () => Promise<void>): Promise<void> {
    if (this.#isRejoining) return;
    this.#isRejoining = true;
    try {
      await join();
    } catch (err) {
      const { signal, runtime } = this.#options;
      if (!signal.aborted) runtime.log.warn({ err }, 'rejoining the cluster failed');
    } finally {
      this.#isRejoining = false;
    }
  }

  async #joinAll(): Promise<void> {
    const { joiner, signal, runtime } = this.#options;
    const reached = await joiner.joinAll({ signal });
    runtime.log.debug({ reached }, 'rejoined the cluster');
  }

  /** Joins the addresses that are not members now. K-38 */
  async #joinMissing(): Promise<void> {
    const { joiner, runtime, signal, members, onEvent } = this.#options;
    const { addresses } = await joiner.discover({ signal });
    const known = new Set(members().map(({ address }) => formatAddress(address)));
    const missing: string[] = [];
    for (const address of addresses.filter((each) => !known.has(each))) {
      const resolved = (await this.#resolve(address)).map(formatAddress);
      missing.push(...resolved.filter((text) => !known.has(text)));
    }
    const before = this.#answered;
    this.#answered = 0;
    if (missing.length === 0) return;
    const reached = await joiner.join(missing, { signal });
    const fields = { dialled: missing.length, reached, addresses: missing.slice(0, MAX_LISTED) };
    if (reached === 0) {
      runtime.log.debug(fields, 'addresses that are no members did not answer');
      return;
    }
    this.#answered = reached;
    // A load balancer, or another address of this member, answers each time and never becomes a member.
    if (reached <= before) return;
    runtime.log.info({ event: 'rejoined', ...fields }, 'joined addresses that were no members');
    onEvent({ type: 'rejoined', addresses: missing, reached });
  }

  /** The addresses that a join address stands for; none if its host name cannot be looked up now. */
  async #resolve(text: string): Promise<readonly Address[]> {
    const { resolveHost, defaultPort, signal, runtime } = this.#options;
    try {
      const { host, port } = parseJoinAddress(text, defaultPort);
      const hosts = await resolveHost(host, { signal });
      return hosts.map((ip) => ({ host: ip, port }));
    } catch (err) {
      throwIfAborted(signal, 'rejoining the cluster');
      runtime.log.debug({ address: text, err }, 'join address cannot be looked up');
      return [];
    }
  }
}
