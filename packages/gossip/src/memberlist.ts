import { noMetrics, type Registerer } from '@ml/metrics';
import {
  assert,
  Closer,
  LimitedLog,
  type Runtime,
  throwIfAborted,
  warnUnknownOptions,
} from '@ml/runtime';
import { type Address, parseIp, type Transport } from '@ml/transport';
import { checkGossipConfig, type GossipConfig } from './config.ts';
import { GossipCore } from './core/core.ts';
import type { MemberPool } from './core/identity.ts';
import type { Delegates } from './delegate.ts';
import { Driver } from './driver.ts';
import {
  GossipConfigError,
  JoinAddressError,
  JoinError,
  MemberlistClosedError,
  NoResponseError,
} from './errors.ts';
import type { Member, MemberEvent } from './events.ts';
import { parseJoinAddress } from './join/address.ts';
import { createGossipMetrics, type GossipGauges, zoneRoutingMetrics } from './metrics.ts';
import { DEFAULT_WIRE_LIMITS } from './wire/index.ts';

/** Time between two log lines of one kind that other members can provoke. G-52 */
const LOG_INTERVAL_MS = 10_000;

/** Resolves the IP addresses of a host name. */
export type ResolveHost = (
  host: string,
  options: { readonly signal?: AbortSignal },
) => Promise<readonly string[]>;

/** Options of {@link createMemberlist}. */
export interface MemberlistOptions extends Delegates {
  /** Name of this member, unique in the cluster. 1 to 1024 bytes. */
  readonly name: string;
  readonly config: GossipConfig;
  readonly runtime: Runtime;
  /** Owned by the memberlist from now on, which closes it. */
  readonly transport: Transport;
  /** For join addresses with a host name. All addresses that it returns are joined. */
  readonly resolveHost: ResolveHost;
  /** Default: no metrics. */
  readonly metrics?: Registerer;
  /**
   * Called synchronously with each event, in order. It must not have side effects on the member. For simulators and
   * journals; other programs read {@link Memberlist.events}.
   */
  readonly onEvent?: (event: MemberEvent) => void;
  /** Shared between members in one process to intern the data about each member. Default: no sharing. */
  readonly pool?: MemberPool;
}

/** How long to wait for other members. */
export interface SpreadOptions {
  /** In milliseconds; 0: without limit. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** A member of a cluster. Closing it without {@link Memberlist.leave} looks like a crash to the others. */
export interface Memberlist extends AsyncDisposable {
  /** This member as the others see it. */
  readonly self: Member;
  /** @deprecated Use {@link self}. */
  readonly localNode: Member;
  /** The local health score (Lifeguard §IV-A): 0 is best, `awarenessMaxMultiplier − 1` is worst. */
  readonly healthScore: number;
  /**
   * False if this member can push/pull with others, but has received no packet from them for three probe intervals. They
   * will declare it dead. The usual cause is a wrong advertised address. G-56
   */
  readonly isReachable: boolean;
  /** Number of members that are alive or suspect, this one included. */
  readonly memberCount: number;
  /** Aborts when the memberlist is closed. */
  readonly closed: AbortSignal;
  /** Number of membership messages queued for gossip. */
  readonly queuedBroadcasts: number;
  /**
   * The members that are alive or suspect, in no particular order. With `all` also those that are dead or have left. In
   * a cluster of five, one that crashes is declared dead after 29 seconds on average with the preset `dskit`, and after
   * 6 with `lan`.
   */
  members(options?: { readonly all?: boolean }): readonly Member[];
  /** A member in any state, undefined if the name is not known. */
  member(name: string): Member | undefined;
  /**
   * Does a push/pull with each address in turn. An address is `[name/]host[:port]`. Returns how many succeeded.
   * @throws {JoinError} if there are addresses but none succeeded
   */
  join(addresses: readonly string[], options?: { readonly signal?: AbortSignal }): Promise<number>;
  /**
   * Broadcasts this member's leave; the others learn of it within a second. Waits for the broadcast to finish, unless
   * there are no others or this is a second call. The member keeps answering until it is closed.
   * @throws {TimeoutError} Some members may have learnt of the leave anyway.
   */
  leave(options: SpreadOptions): Promise<void>;
  /**
   * Gossips four times as often from now on. Call it before {@link leave} if other messages have to be sent first. It
   * cannot be undone. G-55
   */
  hasten(): void;
  /**
   * Declares a member dead immediately, for a caller that knows its process has ended. If it is alive, it refutes that.
   * Does nothing if the name is unknown or the member is already gone.
   */
  declareDead(name: string): void;
  /**
   * Reads this member's metadata from the delegate and broadcasts it. Waits as {@link leave} does. Does nothing after a
   * leave.
   * @throws {MetaTooLongError | TimeoutError}
   */
  updateMeta(options: SpreadOptions): Promise<void>;
  /** @deprecated Use {@link updateMeta}. */
  updateNode(options: SpreadOptions): Promise<void>;
  /** Sends an application message in one packet, without a delivery guarantee. */
  sendBestEffort(to: Member, bytes: Uint8Array): void;
  /**
   * Sends an application message over a stream.
   * @throws {DialError | TimeoutError}
   */
  sendReliable(
    to: Member,
    bytes: Uint8Array,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
  /** @deprecated Use `ping({ name, address })`. */
  ping(
    name: string,
    address: Address,
    options?: { readonly signal?: AbortSignal },
  ): Promise<number>;
  /**
   * Returns the round-trip time in milliseconds. @throws {NoResponseError} if there is no answer within `probeTimeoutMs`
   */
  ping(
    to: Pick<Member, 'name' | 'address'>,
    options?: { readonly signal?: AbortSignal },
  ): Promise<number>;
  /**
   * Membership events from now on. Up to 1024 are buffered; a slow reader gets one `dropped` event for those it missed.
   * Ends when the memberlist is closed.
   */
  events(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<MemberEvent>;
  /** Call it when the delegate has new messages to gossip. Allowed at any time, also during a call of a delegate. */
  wakeGossip(): void;
  /**
   * Reports CPU time that the delegate spent on an IP's messages after its methods returned. It is charged to that IP's
   * budget, see `limits.cpuPercentPerAddress`.
   */
  countWork(ip: string, ms: number): void;
  /** Stops immediately, and closes the transport. */
  close(): Promise<void>;
}

/**
 * Starts a member, alone in its cluster until {@link Memberlist.join}. When it rejects, the transport is not closed.
 * @throws {GossipConfigError | MetaTooLongError}
 */
export async function createMemberlist(options: MemberlistOptions): Promise<Memberlist> {
  const { name, transport, pool, onEvent } = options;
  checkGossipConfig(options.config);
  // Copied so that the configs of all simulated members share one hidden class. On Node 20, the result of
  // `{ ...preset, label }` has its own, which makes every read of a setting slow.
  const config = { ...options.config };
  checkIdentity(name, transport);
  const closer = new Closer('a memberlist');
  let gauges: GossipGauges | undefined;
  const registerer = options.metrics ?? noMetrics;
  const metrics = {
    ...createGossipMetrics(registerer, () => gauges, closer.signal),
    ...(config.zoneRouting && { zoneRouting: zoneRoutingMetrics(registerer) }),
  };
  const { clock, timers, random } = options.runtime;
  const log = options.runtime.log.child({ component: 'memberlist' });
  const runtime = { clock, timers, random, log };
  const limitedLog = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  const core = new GossipCore({
    name,
    address: transport.advertised,
    ip: transport.advertisedIp,
    config,
    maxPacketBytes: transport.maxPacketBytes,
    random: random.fork('memberlist'),
    log: limitedLog,
    metrics,
    delegates: options,
    heardAt: (from) => transport.heardAt?.(from),
    pool,
  });
  gauges = core;
  const parts = { name, core, config, runtime, transport, metrics, limitedLog, onEvent, closer };
  const driver = new Driver(parts);
  try {
    await driver.start();
  } catch (error) {
    await closer.close();
    throw error;
  }
  return new OpenMemberlist(options, core, driver);
}

class OpenMemberlist implements Memberlist {
  readonly #options: MemberlistOptions;
  readonly #core: GossipCore;
  readonly #driver: Driver;

  constructor(options: MemberlistOptions, core: GossipCore, driver: Driver) {
    this.#options = options;
    this.#core = core;
    this.#driver = driver;
  }

  get self(): Member {
    return this.#core.self;
  }

  get localNode(): Member {
    return this.self;
  }

  get healthScore(): number {
    return this.#core.healthScore;
  }

  get isReachable(): boolean {
    return this.#core.isReachable;
  }

  get memberCount(): number {
    return this.#core.live;
  }

  get closed(): AbortSignal {
    return this.#driver.closing;
  }

  get queuedBroadcasts(): number {
    return this.#core.queuedBroadcasts;
  }

  members(options?: { readonly all?: boolean }): readonly Member[] {
    warnUnknownOptions('members', options, { all: true }, this.#options.runtime.log);
    return this.#core.members(options);
  }

  member(name: string): Member | undefined {
    return this.#core.member(name);
  }

  async join(
    addresses: readonly string[],
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<number> {
    warnUnknownOptions('join', options, { signal: true }, this.#options.runtime.log);
    const { signal } = options;
    const failures: Error[] = [];
    const attempt = async <T>(work: () => Promise<T>): Promise<T | undefined> => {
      this.#assertOpen('a join');
      throwIfAborted(signal, 'a join');
      try {
        return await work();
      } catch (error) {
        throwIfAborted(signal, 'a join');
        assert(error instanceof Error, 'only errors are thrown');
        failures.push(error);
        return undefined;
      }
    };
    let joined = 0;
    for (const text of addresses) {
      for (const to of (await attempt(() => this.#resolve(text, signal))) ?? []) {
        await attempt(async () => {
          await this.#driver.exchanges.pushPull(to, { join: true, signal });
          joined += 1;
        });
      }
    }
    if (joined === 0 && failures.length > 0) throw new JoinError(failures);
    const [err] = failures;
    if (err !== undefined) {
      const { log } = this.#options.runtime;
      log.warn({ joined, failed: failures.length, err }, 'some addresses could not be joined');
    }
    return joined;
  }

  async leave(options: SpreadOptions): Promise<void> {
    warnUnknownOptions(
      'leave',
      options,
      { timeoutMs: true, signal: true },
      this.#options.runtime.log,
    );
    const what = 'leaving the cluster';
    this.#assertOpen(what);
    await this.#driver.complete<void>(what, (now, done) => this.#core.leave(now, done), options);
  }

  hasten(): void {
    this.#assertOpen('faster gossip');
    this.#driver.turn((now) => this.#core.hasten(now));
  }

  declareDead(name: string): void {
    this.#assertOpen('declaring a member dead');
    this.#driver.turn((now) => this.#core.declareDead(now, name));
  }

  async updateMeta(options: SpreadOptions): Promise<void> {
    warnUnknownOptions(
      'updateMeta',
      options,
      { timeoutMs: true, signal: true },
      this.#options.runtime.log,
    );
    const what = 'an update of the metadata';
    this.#assertOpen(what);
    await this.#driver.complete<void>(what, (now, done) => this.#core.update(now, done), options);
  }

  updateNode(options: SpreadOptions): Promise<void> {
    return this.updateMeta(options);
  }

  sendBestEffort(to: Member, bytes: Uint8Array): void {
    this.#assertOpen('sending a message');
    this.#driver.turn((now) => this.#core.sendUserMessage(now, to, bytes));
  }

  async sendReliable(
    to: Member,
    bytes: Uint8Array,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    warnUnknownOptions('sendReliable', options, { signal: true }, this.#options.runtime.log);
    const { signal } = options;
    this.#assertOpen('sending a message');
    await this.#driver.exchanges.sendUser(to.address, bytes, signal);
  }

  async ping(
    to: Pick<Member, 'name' | 'address'> | string,
    options: Partial<Address> & { readonly signal?: AbortSignal } = {},
    last?: { readonly signal?: AbortSignal },
  ): Promise<number> {
    // In the deprecated form, the second argument is the address.
    if (typeof to === 'string')
      return await this.ping({ name: to, address: options as Address }, last);
    warnUnknownOptions<object>('ping', options, { signal: true }, this.#options.runtime.log);
    this.#assertOpen('a ping');
    const roundTripMs = await this.#driver.complete<number | undefined>(
      'a ping',
      (now, done) => this.#core.ping(now, to, done),
      options,
    );
    if (roundTripMs !== undefined) return roundTripMs;
    throw new NoResponseError(to.name, this.#options.config.probeTimeoutMs);
  }

  events(options: { readonly signal?: AbortSignal } = {}): AsyncIterableIterator<MemberEvent> {
    warnUnknownOptions('events', options, { signal: true }, this.#options.runtime.log);
    return this.#driver.events(options.signal);
  }

  wakeGossip(): void {
    if (!this.#driver.closed) this.#driver.notifyBroadcasts();
  }

  countWork(ip: string, ms: number): void {
    this.#driver.countWork(ip, ms);
  }

  close(): Promise<void> {
    return this.#driver.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #resolve(text: string, signal: AbortSignal | undefined): Promise<readonly Address[]> {
    const { host, port } = parseJoinAddress(text, this.#options.config.defaultPort);
    if (parseIp(host) !== undefined) return [{ host, port }];
    const found = await this.#options.resolveHost(host, signal ? { signal } : {});
    if (found.length === 0) throw new JoinAddressError(text, 'the host has no address');
    return found.map((ip) => ({ host: ip, port }));
  }

  #assertOpen(what: string): void {
    if (this.#driver.closed) throw new MemberlistClosedError(what);
  }
}

function checkIdentity(name: string, transport: Transport): void {
  const errors: string[] = [];
  const { maxNameBytes } = DEFAULT_WIRE_LIMITS;
  const nameBytes = new TextEncoder().encode(name).length;
  if (nameBytes === 0 || nameBytes > maxNameBytes) {
    errors.push(`the name of the member has ${nameBytes} bytes: use 1 to ${maxNameBytes}`);
  }
  if (/\p{Surrogate}/u.test(name)) errors.push('the name of the member is not valid Unicode');
  const ipBytes = transport.advertisedIp.length;
  if (ipBytes !== 4 && ipBytes !== 16) {
    errors.push(`the transport advertises an IP of ${ipBytes} bytes: it must have 4 or 16`);
  }
  if (errors.length > 0) throw new GossipConfigError(errors);
}
