import { isDynamic, type Resolution } from '@ml/dns-discovery';
import {
  Backoff,
  BoundedMap,
  errorMessage,
  type Runtime,
  TimeoutError,
  throwIfAborted,
  timeoutSignal,
  untilAborted,
} from '@ml/runtime';
import { DialError } from '@ml/transport';
import { retransmitLimit } from '../core/formulas.ts';
import { JoinError } from '../errors.ts';
import { ClusterJoinError, FastJoinError } from './errors.ts';
import type { Seeds } from './seeds.ts';
import { staggered } from './staggered.ts';

/** Waits between two lookups of the join entries. K-35 */
const DISCOVERY_BACKOFF = { minMs: 100, maxMs: 5000, maxRetries: 10 };
/** How long a starting member waits for DNS. Longer than one lost query, which the resolver repeats after 5 s. */
const START_DNS_LIMIT_MS = 8000;
/** After this many addresses the join entries are looked up again. K-37 */
const ADDRESSES_PER_DISCOVERY = 100;
/** The stream timeout of dskit. That of memberlist's presets is up to 30 s. */
const SLOW_SEED_MS = 2000;

/** Addresses without an answer that are remembered. */
const MAX_FAILURES = 50;

/** An address that did not answer a join. */
export interface JoinFailure {
  readonly address: string;
  /** What went wrong, in one sentence. */
  readonly error: string;
  /** Set if it neither answered nor refused, so a member that is slow or cut off may be there. */
  readonly isSilent?: true;
}

export interface JoinerOptions {
  /** Exchanges full states with the members at these addresses, and returns how many answered. */
  readonly join: (
    addresses: readonly string[],
    options: { readonly signal?: AbortSignal },
  ) => Promise<number>;
  readonly seeds: Seeds;
  readonly runtime: Runtime;
  /** Also decides how many members a starting member contacts first. As -memberlist.retransmit-factor in dskit. */
  readonly retransmitFactor: number;
  readonly minJoinBackoffMs: number;
  readonly maxJoinBackoffMs: number;
  readonly maxJoinRetries: number;
  /** How many addresses must answer the fast join. Default 1. */
  readonly fastJoinMinNodes?: number;
  /** A member that must not start alone waits for DNS as long as dskit does. */
  readonly abortIfFastJoinFails?: boolean;
  /** Whether a starting member need not contact any more, because others have contacted it, for example. Default: never. */
  readonly isEnough?: () => boolean;
  /** Whether this member knows another. Default: unknown, so the start waits for every seed. */
  readonly hasPeers?: () => boolean;
  /** How long a starting member that has peers waits for the remaining seeds. Default 2000. */
  readonly slowSeedMs?: number;
  /**
   * An address counts as silent after this time, but the exchange with it goes on, and later attempts wait for that one. A
   * busy member would never finish an exchange that is started again and again. Default: an attempt lasts as its exchange.
   */
  readonly attemptLimitMs?: number | undefined;
  /** Called when an attempt to join has failed. Default: logs a warning. */
  readonly onAttemptFailed?: (error: unknown) => void;
}

interface WaitOptions {
  readonly signal?: AbortSignal;
}

/** Finds members through the join entries, and exchanges full states with them. */
export class Joiner {
  readonly #options: JoinerOptions;
  /** The last error of each address. */
  readonly #failures = new BoundedMap<string, JoinFailure>(MAX_FAILURES);
  /** With `attemptLimitMs`: the exchanges in progress, by address. */
  readonly #exchanges = new Map<string, Promise<number>>();

  constructor(options: JoinerOptions) {
    this.#options = options;
  }

  /** Whether there are join entries. */
  get configured(): boolean {
    return this.#options.seeds.entries.length > 0;
  }

  /** The addresses whose last attempt failed, with the newest error of each. */
  get failures(): readonly JoinFailure[] {
    return Array.from(this.#failures, ([_address, failure]) => failure);
  }

  /** Looks up the join entries. While a lookup fails, it is tried again, up to ten times. K-35 */
  async discover(wait: WaitOptions = {}): Promise<Resolution> {
    const { seeds, runtime } = this.#options;
    const backoff = new Backoff(DISCOVERY_BACKOFF, runtime.random);
    for (;;) {
      const found = await seeds.resolve(wait);
      if (found.failures.length === 0) return found;
      await backoff.wait(runtime, wait);
      if (!backoff.ongoing) return found;
    }
  }

  /**
   * Contacts a few members, so that this one starts with their data: in random order, until as many
   * have answered as a change is sent to, or {@link JoinerOptions.isEnough} says so. Returns how many answered; this member
   * itself can be one of them. K-37
   * @throws {FastJoinError} when fewer than `fastJoinMinNodes` answered K-63
   */
  async fastJoin(wait: WaitOptions = {}): Promise<number> {
    const { runtime, retransmitFactor, isEnough, fastJoinMinNodes: needed = 1 } = this.#options;
    const { addresses, failures } = this.#options.abortIfFastJoinFails
      ? await this.discover(wait)
      : await this.#discoverInTime(wait);
    if (addresses.length === 0 && needed > 0) {
      throw new FastJoinError(nothingFound(failures), causes(failures));
    }
    const wanted = Math.max(needed, retransmitLimit(retransmitFactor, addresses.length));
    const errors: unknown[] = [];
    let reached = 0;
    const isOver = (): boolean => reached >= wanted || (needed <= 1 && isEnough?.() === true);
    const contact = async (address: string): Promise<void> => {
      const answered = await this.#joinOne(address, errors, wait);
      reached += answered;
    };
    const { hasPeers, slowSeedMs: afterMs = SLOW_SEED_MS } = this.#options;
    const giveUp = { afterMs, when: () => reached >= needed && hasPeers?.() === true };
    await staggered(runtime.random.shuffle(addresses), contact, { runtime, isOver, giveUp });
    if (reached >= needed || isOver()) return reached;
    const tooFew = `only ${reached} of the required ${needed} members answered`;
    throw new FastJoinError(
      reached > 0 ? tooFew : nobodyAnswered(addresses.length, errors),
      causes(errors),
    );
  }

  /** Contacts all members that are found. Returns how many answered. @throws {ClusterJoinError} when nobody did */
  async joinAll(wait: WaitOptions = {}): Promise<number> {
    const tried = new Set<string>();
    const errors: unknown[] = [];
    let reached = 0;
    for (;;) {
      const { addresses, failures } = await this.discover(wait);
      const next = addresses.filter((address) => !tried.has(address));
      if (tried.size === 0 && next.length === 0) {
        throw new ClusterJoinError(nothingFound(failures), causes(failures));
      }
      const batch = next.slice(0, ADDRESSES_PER_DISCOVERY);
      for (const address of batch) tried.add(address);
      reached += await this.#joinEach(batch, errors, wait);
      if (next.length <= ADDRESSES_PER_DISCOVERY) break;
    }
    if (reached > 0) return reached;
    throw new ClusterJoinError(nobodyAnswered(tried.size, errors), causes(errors));
  }

  /** Repeats {@link joinAll} until somebody answers. @throws {ClusterJoinError} when the last attempt failed */
  async joinWithBackoff(wait: WaitOptions = {}): Promise<number> {
    const { runtime, minJoinBackoffMs, maxJoinBackoffMs, maxJoinRetries, onAttemptFailed } =
      this.#options;
    const waits = { minMs: minJoinBackoffMs, maxMs: maxJoinBackoffMs, maxRetries: maxJoinRetries };
    const backoff = new Backoff(waits, runtime.random);
    for (;;) {
      try {
        return await this.joinAll(wait);
      } catch (error) {
        throwIfAborted(wait.signal, 'joining the cluster');
        if (onAttemptFailed !== undefined) onAttemptFailed(error);
        else
          runtime.log.warn({ attempt: backoff.retries + 1, err: error }, 'attempt to join failed');
        await backoff.wait(runtime, wait);
        if (!backoff.ongoing) throw error;
      }
    }
  }

  /** Contacts these addresses. Returns how many answered. */
  async join(addresses: readonly string[], wait: WaitOptions = {}): Promise<number> {
    return await this.#joinEach(addresses, [], wait);
  }

  async #joinEach(
    addresses: readonly string[],
    errors: unknown[],
    wait: WaitOptions,
  ): Promise<number> {
    let reached = 0;
    const contact = async (address: string): Promise<void> => {
      const answered = await this.#joinOne(address, errors, wait);
      reached += answered;
    };
    await staggered(addresses, contact, { runtime: this.#options.runtime });
    return reached;
  }

  /** As {@link discover}, without the names that DNS does not answer in time. The background join finds them later. */
  async #discoverInTime(
    wait: WaitOptions,
  ): Promise<{ readonly addresses: readonly string[]; readonly failures: readonly Error[] }> {
    const { runtime, seeds } = this.#options;
    const what = 'the DNS lookup at startup';
    using limit = timeoutSignal(runtime, {
      limitMs: START_DNS_LIMIT_MS,
      what,
      signal: wait.signal,
    });
    const { signal } = limit;
    try {
      await this.discover({ signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    const plain = seeds.entries.filter((entry) => !isDynamic(entry));
    const { addresses = plain, failures = [] } = seeds.resolution ?? {};
    const isSilent = await Promise.all(addresses.map((one) => this.#isSilent(one, signal)));
    throwIfAborted(wait.signal, 'joining the cluster');
    return {
      addresses: addresses.filter((_, at) => !isSilent[at]),
      failures: failures.length === 0 && signal.aborted ? [signal.reason] : failures,
    };
  }

  /** Whether the address has a host name whose lookup has not ended when the signal aborts. */
  async #isSilent(address: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#options.seeds.addressesOf(address, { signal });
      return false;
    } catch (_reportedByTheJoin) {
      return signal.aborted;
    }
  }

  async #attempt(address: string, wait: WaitOptions): Promise<number> {
    const { join, runtime, attemptLimitMs: limitMs } = this.#options;
    if (limitMs === undefined) return await join([address], wait);
    const exchange =
      this.#exchanges.get(address) ??
      join([address], wait).finally(() => this.#exchanges.delete(address));
    this.#exchanges.set(address, exchange);
    const what = `a push/pull with ${address}`;
    using limit = timeoutSignal(runtime, { limitMs, what });
    return await untilAborted(exchange, limit.signal, what);
  }

  async #joinOne(address: string, errors: unknown[], wait: WaitOptions): Promise<number> {
    const { runtime } = this.#options;
    try {
      const reached = await this.#attempt(address, wait);
      this.#failures.delete(address);
      return reached;
    } catch (thrown) {
      throwIfAborted(wait.signal, 'joining the cluster');
      // Only one address was asked, so its own error says all.
      const [error = thrown] = thrown instanceof JoinError ? thrown.failures : [];
      errors.push(error);
      this.#failures.set(address, failureOf(address, error));
      runtime.log.debug({ address, err: error }, 'address did not answer a join');
      return 0;
    }
  }
}

function failureOf(address: string, error: unknown): JoinFailure {
  const isSilent =
    error instanceof TimeoutError ||
    (error instanceof DialError && ['timeout', 'unreachable'].includes(error.reason));
  return { address, error: errorMessage(error), ...(isSilent && { isSilent }) };
}

function nothingFound(failures: readonly Error[]): string {
  if (failures.length === 0) {
    return 'the join entries lead to no address yet; check that the names in them exist';
  }
  return `looking up the join entries failed: ${failures.map(errorMessage).join('; ')}`;
}

/** Errors that a message lists. */
const SHOWN_ERRORS = 3;

function nobodyAnswered(count: number, errors: readonly unknown[]): string {
  const shown = errors.slice(0, SHOWN_ERRORS).map(errorMessage).join('; ');
  if (count === 1) return shown;
  return `none of ${count} addresses answered: ${shown}${errors.length > SHOWN_ERRORS ? '; …' : ''}`;
}

function causes(errors: readonly unknown[]): ErrorOptions {
  if (errors.length === 0) return {};
  return { cause: errors.length === 1 ? errors[0] : new AggregateError(errors) };
}
