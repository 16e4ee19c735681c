import type { Runtime } from '@ml/runtime';
import { groupBy } from '../contract/group-by.ts';
import { withoutSuffix } from '../member/member-name.ts';
import { identityOf } from '../member/shared-settings.ts';
import type { HttpEndpoint } from '../products/product.ts';
import type { Member } from './member-snapshots.ts';
import {
  type Answer,
  type AskReady,
  HANGS,
  PROBE_MS,
  type Probe,
  REFUSED,
  readyUrl,
} from './ready-probe.ts';

/** Members that are asked. With {@link PROBE_MS}, that bounds the rate. */
const MAX_MEMBERS = 2000;
/** A dead member may only be frozen or partitioned, so it is asked for this long. Later another pod may have its IP. */
const DEAD_MS = 900_000;
/** Gossip readmits a dead member within a few push/pulls. If it does not, another process is answering. */
const READMISSION_MS = 90_000;

/** The answer for a member whose host has other members too. One must not answer for another. */
export const SHARES_HOST = 'another member has its IP';

/** Sends a gossip ping. Rejects if it gets no answer. */
type Ping = (member: Member) => Promise<unknown>;

interface Entry {
  probe: Probe;
  isAsking: boolean;
  /** When it was last a live member. */
  aliveUnixMs: number;
  /** It is dead for good, and its address is no longer the cluster's. */
  isRetired: boolean;
}

/** Asks `/ready` of the product's gossip members, at the IPs that gossip has for them. */
export class MemberProbes {
  readonly #http: HttpEndpoint;
  readonly #runtime: Runtime;
  readonly #askReady: AskReady;
  readonly #ping: Ping;
  #entries = new Map<string, Entry>();
  #nextRoundMs = 0;
  #changes = 0;

  constructor(http: HttpEndpoint, runtime: Runtime, askReady: AskReady, ping: Ping) {
    this.#http = http;
    this.#runtime = runtime;
    this.#askReady = askReady;
    this.#ping = ping;
  }

  /** How often an answer has changed. */
  get changes(): number {
    return this.#changes;
  }

  /** Undefined for a member that is not asked. */
  of(name: string): Probe | undefined {
    const entry = this.#entries.get(name);
    return entry?.isRetired === false ? entry.probe : undefined;
  }

  /**
   * Asks new members at once, and all of them every {@link PROBE_MS}.
   * @param members all that are known, the dead included.
   */
  poll(members: readonly Member[]): void {
    const { clock } = this.#runtime;
    const isRound = clock.now() >= this.#nextRoundMs;
    const isNew = (one: Member): boolean => !this.#entries.has(one.name) && isProducts(one);
    if (!isRound && (this.#entries.size >= MAX_MEMBERS || !members.filter(isLive).some(isNew)))
      return;
    if (isRound) this.#nextRoundMs = clock.now() + PROBE_MS;
    const all = members.filter(isProducts);
    const live = all.filter(isLive);
    const byHost = groupBy(live, ({ address }) => address.host);
    const before = this.#entries;
    const reached = live.some(isNew) ? reachedPods(before) : undefined;
    const unixMs = clock.unixMs();
    this.#entries = new Map();
    const dead = all.filter((one) => !isLive(one) && before.has(one.name));
    for (const member of [...live, ...dead].slice(0, MAX_MEMBERS)) {
      const { name, address } = member;
      const pod = withoutSuffix(name);
      const entry = before.get(name) ?? {
        probe: { answer: undefined, sinceUnixMs: unixMs, wasReached: reached?.has(pod) === true },
        isAsking: false,
        aliveUnixMs: unixMs,
        isRetired: false,
      };
      this.#entries.set(name, entry);
      const there = byHost.get(address.host) ?? [];
      if (isLive(member)) entry.aliveUnixMs = unixMs;
      entry.isRetired =
        !isLive(member) && (entry.isRetired || there.length > 0 || isGone(member, entry, unixMs));
      if (entry.isRetired || entry.isAsking || (!isRound && before.has(name))) continue;
      if (there.some((other) => withoutSuffix(other.name) !== pod))
        entry.probe = { answer: SHARES_HOST, sinceUnixMs: unixMs, wasReached: false };
      else void this.#ask(entry, member);
    }
  }

  /** Never rejects. One lost packet or one pause must not be an outage, so a pod that falls silent is asked twice. */
  async #ask(entry: Entry, member: Member): Promise<void> {
    const url = readyUrl(this.#http, member.address.host);
    const before = entry.probe;
    entry.isAsking = true;
    let answer = await this.#askReady(url);
    // A restarted pod gossips before it serves, so only a process that has served can clear itself by a ping.
    const hasServed = typeof before.answer === 'number' || before.ping === 'answered';
    const fellSilent = typeof answer === 'string' && answer !== before.answer;
    const pinging = hasServed && fellSilent ? Promise.allSettled([this.#ping(member)]) : undefined;
    if (fellSilent && typeof before.answer !== 'string') answer = await this.#askReady(url);
    entry.isAsking = false;
    if (answer === before.answer) return;
    this.#changes++;
    const probe: Probe = {
      answer,
      sinceUnixMs: this.#runtime.clock.unixMs(),
      wasReached: before.wasReached || isFromProduct(answer),
      ping: pinging && typeof answer === 'string' ? 'pending' : undefined,
    };
    entry.probe = probe;
    if (pinging === undefined || probe.ping === undefined) return;
    const [{ status }] = await pinging;
    if (entry.probe !== probe) return;
    this.#changes++;
    entry.probe = { ...probe, ping: status === 'fulfilled' ? 'answered' : 'missed' };
  }
}

/** A redirect or a 404 shows a wrong port or path. */
function isFromProduct(answer: Answer): boolean {
  return answer === 200 || answer === HANGS || Number(answer) >= 500;
}

function isProducts(member: Member): boolean {
  return identityOf(member) === undefined;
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
