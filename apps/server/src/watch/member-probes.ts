import type { Runtime } from '@ml/runtime';
import { withoutSuffix } from '../member/member-name.ts';
import { isProducts } from '../member/shared-settings.ts';
import type { HttpEndpoint } from '../products/product.ts';
import type { PortOf } from './http-ports.ts';
import type { Member } from './member-snapshots.ts';
import {
  type Answer,
  type AskReady,
  isFromProduct,
  judged,
  PROBE_MS,
  type Probe,
  REFUSED,
  type Reply,
  readyUrl,
} from './ready-probe.ts';

/** Members that are asked. With {@link PROBE_MS}, that bounds the rate. */
const MAX_MEMBERS = 2000;
/** A dead member may only be frozen or partitioned, so it is asked for this long. Later another pod may have its IP. */
const DEAD_MS = 900_000;
/** Gossip readmits a dead member within a few push/pulls. If it does not, another process is answering. */
const READMISSION_MS = 90_000;
/** No process that shuts down gossips for this long after it has closed its port. */
const SHUTDOWN_MS = 60_000;

/** The answer for a member whose host has other members too, unless its own port is known. One must not answer for another. */
export const SHARES_HOST = 'another member has its IP';

/** Sends a gossip ping. Rejects if it gets no answer. */
type Ping = (member: Member) => Promise<unknown>;

interface Entry {
  probe: Probe;
  /** Its own HTTP port. It is kept when the pod leaves the ring that named it. */
  port: number | undefined;
  /** Since when a pod that has answered does so no longer, in whichever way. */
  silentUnixMs?: number | undefined;
  hasLeft: boolean;
  isAsking: boolean;
  /** When it was last a live member. */
  aliveUnixMs: number;
  /** It is dead for good, and its address is no longer the cluster's. */
  isRetired: boolean;
}

/** Asks `/ready` of the product's gossip members, at the IPs that gossip has for them. */
export class MemberProbes {
  http: HttpEndpoint;
  readonly #runtime: Runtime;
  readonly #askReady: AskReady;
  readonly #ping: Ping;
  #entries = new Map<string, Entry>();
  #nextRoundMs = 0;
  #changes = 0;
  /** A firewall rejects this node's requests, so it will never see a new process listen. */
  #isRejected: boolean = false;

  constructor(http: HttpEndpoint, runtime: Runtime, askReady: AskReady, ping: Ping) {
    this.http = http;
    this.#runtime = runtime;
    this.#askReady = askReady;
    this.#ping = ping;
  }

  /** How often an answer has changed. */
  get changes(): number {
    return this.#changes;
  }

  /** The answers of the members that were alive last. One that has left counts as refusing. */
  get lastAnswers(): readonly (Answer | undefined)[] {
    const reached = [...this.#entries.values()].filter(({ probe }) => probe.wasReached);
    const lastUnixMs = Math.max(...reached.map(({ aliveUnixMs }) => aliveUnixMs));
    return reached
      .filter(({ aliveUnixMs }) => aliveUnixMs === lastUnixMs)
      .map(({ probe, hasLeft }) => (hasLeft ? REFUSED : probe.answer));
  }

  /** Undefined for a member that is not asked. */
  of(name: string): Probe | undefined {
    const entry = this.#entries.get(name);
    return entry?.isRetired === false ? entry.probe : undefined;
  }

  /** Since when a member that has answered is silent. It is kept when the member is no longer asked. */
  silentSince(name: string): number | undefined {
    return this.#entries.get(name)?.silentUnixMs;
  }

  /**
   * Asks new members at once, and all of them every {@link PROBE_MS}.
   * @param members all that are known, the dead included.
   * @param ports called only if a member is to be asked.
   */
  poll(members: readonly Member[], ports?: () => PortOf): void {
    const { clock } = this.#runtime;
    const isRound = clock.now() >= this.#nextRoundMs;
    const isNew = (one: Member): boolean => !this.#entries.has(one.name) && isProducts(one);
    if (!isRound && (this.#entries.size >= MAX_MEMBERS || !members.filter(isLive).some(isNew)))
      return;
    if (isRound) this.#nextRoundMs = clock.now() + PROBE_MS;
    const all = members.filter(isProducts);
    const live = all.filter(isLive);
    const byHost = Map.groupBy(live, ({ address }) => address.host);
    const before = this.#entries;
    const reached = live.some(isNew) ? reachedPods(before) : undefined;
    const unixMs = clock.unixMs();
    const portOf = ports?.();
    const ownPort = ({ name, address }: Member): number | undefined =>
      portOf?.(withoutSuffix(name), address.host) ?? before.get(name)?.port;
    this.#entries = new Map();
    const dead = all.filter((one) => !isLive(one) && before.has(one.name));
    for (const member of [...live, ...dead].slice(0, MAX_MEMBERS)) {
      const { name, address } = member;
      const pod = withoutSuffix(name);
      const entry = before.get(name) ?? {
        probe: {
          answer: undefined,
          sinceUnixMs: unixMs,
          wasReached: reached?.has(pod) === true,
          hasServed: this.#isRejected,
        },
        port: undefined,
        hasLeft: false,
        isAsking: false,
        aliveUnixMs: unixMs,
        isRetired: false,
      };
      this.#entries.set(name, entry);
      const there = byHost.get(address.host) ?? [];
      if (isLive(member)) entry.aliveUnixMs = unixMs;
      entry.hasLeft = member.state === 'left';
      entry.isRetired =
        !isLive(member) && (entry.isRetired || there.length > 0 || isGone(member, entry, unixMs));
      if (entry.isRetired || entry.isAsking || (!isRound && before.has(name))) continue;
      entry.port = ownPort(member);
      const others = there.filter((other) => withoutSuffix(other.name) !== pod);
      if (others.some((other) => entry.port === undefined || entry.port === ownPort(other)))
        entry.probe = { answer: SHARES_HOST, sinceUnixMs: unixMs, wasReached: false };
      else void this.#ask(entry, member);
    }
  }

  /** Never rejects. One lost packet or one pause must not be an outage, so a pod that falls silent is asked twice. */
  async #ask(entry: Entry, member: Member): Promise<void> {
    const url = readyUrl(this.http, member.address.host, entry.port);
    const before = entry.probe;
    entry.isAsking = true;
    const ask = async (): Promise<Reply> => judged(await this.#askReady(url), before.wasReached);
    let reply = await ask();
    const isPinged = isLive(member) && needsPing(member, before, reply.answer);
    const pinging = isPinged ? Promise.allSettled([this.#ping(member)]) : undefined;
    if (typeof reply.answer === 'string' && typeof before.answer !== 'string') reply = await ask();
    entry.isAsking = false;
    const { answer, body } = reply;
    if (answer !== before.answer) {
      if (typeof answer === 'number') {
        this.#isRejected = false;
        entry.silentUnixMs = undefined;
      } else if (before.hasServed) entry.silentUnixMs ??= this.#runtime.clock.unixMs();
      this.#update(entry, {
        answer,
        body,
        sinceUnixMs: this.#runtime.clock.unixMs(),
        wasReached: before.wasReached || isFromProduct(answer),
        hasServed: before.hasServed || isFromProduct(answer),
        ping: isPinged && typeof answer === 'string' ? pingWhileWaiting(before) : undefined,
      });
    } else if (body !== before.body) this.#update(entry, { body });
    const { sinceUnixMs } = entry.probe;
    if (pinging === undefined || typeof answer !== 'string') return;
    const [{ status }] = await pinging;
    if (entry.probe.sinceUnixMs === sinceUnixMs)
      this.#recordPing(entry, status === 'fulfilled' ? 'answered' : 'missed');
  }

  #recordPing(entry: Entry, ping: Probe['ping']): void {
    const { answer, sinceUnixMs, ping: before } = entry.probe;
    const unixMs = this.#runtime.clock.unixMs();
    const wasRunning = answer === REFUSED && before === 'answered';
    // Behind a firewall that rejects, this is the only sign of a crash. Earlier heartbeats no longer speak against it.
    if (ping !== before) this.#update(entry, wasRunning ? { ping, sinceUnixMs: unixMs } : { ping });
    else if (wasRunning && unixMs - sinceUnixMs > SHUTDOWN_MS) this.#isRejected = true;
  }

  #update(entry: Entry, change: Partial<Probe>): void {
    entry.probe = { ...entry.probe, ...change };
    this.#changes++;
  }
}

/** While a firewall drops requests, the ping is repeated if it was missed, or if gossip has come to suspect the pod. */
function needsPing({ state }: Member, before: Probe, answer: Answer): boolean {
  if (answer === REFUSED) return before.hasServed === true;
  if (typeof answer !== 'string' || !before.wasReached) return false;
  return answer !== before.answer || before.ping !== 'answered' || state === 'suspect';
}

function pingWhileWaiting({ ping }: Probe): Probe['ping'] {
  return ping === 'missed' ? ping : 'pending';
}

function isLive({ state }: Member): boolean {
  return state === 'alive' || state === 'suspect';
}

/** A process that restarts is a new member. */
function reachedPods(entries: ReadonlyMap<string, Entry>): ReadonlySet<string> {
  return new Set(
    [...entries].flatMap(([name, { probe }]) => (probe.wasReached ? withoutSuffix(name) : [])),
  );
}

function isGone({ state }: Member, { probe, aliveUnixMs }: Entry, unixMs: number): boolean {
  if (state === 'left' || !probe.wasReached || probe.answer === REFUSED) return true;
  return typeof probe.answer === 'number'
    ? unixMs - Math.max(aliveUnixMs, probe.sinceUnixMs) > READMISSION_MS
    : unixMs - aliveUnixMs > DEAD_MS;
}
