import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { sameBytes } from '@ml/wire/internal';
import type { Member, MemberState } from '../events.ts';
import { type Alive, NODE_STATE, type PushPull, type PushPullRecord } from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import { pushPullIntervalMs } from './formulas.ts';
import { identityOf, memberOf } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import type { Membership } from './membership.ts';
import { isGone, MAX_INCARNATION } from './precedence.ts';
import { ZoneRouter } from './zone-router.ts';

/**
 * With zone-aware routing, a *bridge* is a member that talks to other zones (see `ZoneRouter`). In each round of
 * push/pulls it has two peers: a bridge of another zone, and one more member. G-60
 */
const BRIDGE_PEERS = 2;

/** Why the state of another member was not merged. */
export interface MergeRefusal {
  readonly by: 'protocol_versions' | 'merge_delegate';
  readonly text: string;
}

interface MergeOptions {
  readonly join: boolean;
  readonly from: Address;
  /** Whether to leave out the sender's suspicions of other members. */
  readonly ignoresSuspects: boolean;
}

/** Exchanges full states with other members: once per interval, and when somebody joins. G-8, G-9 */
export class PushPuller {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #router: ZoneRouter;

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
    this.#router = new ZoneRouter(context);
  }

  start(now: number): void {
    const { config, random } = this.#context;
    const { pushPullIntervalMs: intervalMs, stagger } = config;
    if (intervalMs > 0) this.#schedule(now + (stagger ? random.int(intervalMs) : 0));
  }

  /**
   * The full state of this member. `join`: the push/pull was started to join a cluster. With `isGreeting`, the state
   * has only this member's own record instead of all members.
   */
  localState(join: boolean, userState?: Uint8Array, isGreeting = false): PushPull {
    const { members, delegates, ask } = this.#context;
    const { ownEntry } = this.#membership;
    const { delegate } = delegates;
    const none = new Uint8Array(0);
    return {
      type: 'pushPull',
      join,
      records: (isGreeting && ownEntry ? [ownEntry] : members.all()).map(recordOf),
      userState: userState ?? ask('localState', none, () => delegate?.localState(join) ?? none),
    };
  }

  /** Merges the full state of another member. Returns why not, undefined if it was merged. */
  merge(
    now: number,
    { records, userState }: PushPull,
    { join, from, ignoresSuspects }: MergeOptions,
  ): MergeRefusal | undefined {
    const { delegates, metrics, self, ask } = this.#context;
    const refusal = this.#refusal(records, join);
    if (refusal !== undefined) {
      metrics.rejected(refusal.by);
      return refusal;
    }
    if (join) this.#learnSuspectedHolders(now, records, from);
    for (const record of records) {
      const isOtherSuspect = record.state === NODE_STATE.suspect && record.name !== self.name;
      if (!(ignoresSuspects && isOtherSuspect)) this.#mergeRecord(now, record, from);
    }
    const { delegate } = delegates;
    if (delegate !== undefined && userState.length > 0) {
      ask('mergeRemoteState', undefined, () => delegate.mergeRemoteState(userState, join, from));
    }
    return undefined;
  }

  /**
   * The suspicion of an unknown member is normally ignored. But such a member may only hang, and if some members do
   * not hold the application's state, a newcomer must know of those that do. G-8
   */
  #learnSuspectedHolders(now: number, records: readonly PushPullRecord[], from: Address): void {
    const { members } = this.#context;
    const holds = (member: Member): boolean => isHolder(this.#context, member);
    const unknown = records.filter(
      ({ name, state }) => state === NODE_STATE.suspect && members.find(name) === undefined,
    );
    if (unknown.length === 0 || records.map(recordedMember).every(holds)) return;
    for (const record of unknown)
      if (holds(recordedMember(record))) this.#membership.learnAlive(now, aliveOf(record), from);
  }

  /**
   * Merges one member's record. A member that the peer lists as dead only becomes suspect here, so that it can still
   * refute. G-8
   */
  #mergeRecord(now: number, record: PushPullRecord, from: Address): void {
    const { self, metrics } = this.#context;
    const { name: node, incarnation } = record;
    const state = stateOf(record);
    if (state === undefined) {
      metrics.rejected('wrong_place');
    } else if (state === 'alive') {
      if (!this.#isAtCeiling(record)) this.#membership.learnAlive(now, aliveOf(record), from);
    } else if (node === self.name) {
      const by = formatAddress(from);
      this.#membership.defend(now, { claim: state, incarnation, by });
    } else if (state === 'left') {
      this.#membership.handleDead(now, { type: 'dead', node, from: node, incarnation });
    } else {
      const message = { type: 'suspect', node, from: self.name, incarnation } as const;
      this.#membership.handleSuspect(now, message, 'pushPull');
      if (state === 'dead') this.#membership.verifyIfBehind(now, node);
    }
  }

  /**
   * Whether a member has the largest incarnation both in our table and in the record. An alive message with that
   * incarnation overrides even a death (see `isNewer` in `precedence.ts`), so the caller ignores such a record.
   * Otherwise the full state of any peer that has not heard of the death yet would revive the dead member. G-35
   */
  #isAtCeiling({ name, incarnation }: PushPullRecord): boolean {
    if (incarnation !== MAX_INCARNATION) return false;
    return this.#context.members.find(name)?.incarnation === MAX_INCARNATION;
  }

  #refusal(records: readonly PushPullRecord[], join: boolean): MergeRefusal | undefined {
    const { delegates, members, self, ask } = this.#context;
    // A state without member records cannot join two clusters, and a greeting from a member with our own versions adds
    // no version to ours. Not checking those saves a pass over all members for each of a newcomer's seeds.
    const addsNoVersion =
      records.length <= 1 && records.every(({ versions }) => sameBytes(versions, self.versions));
    const mismatch = addsNoVersion ? undefined : versionMismatch(records, members.all());
    if (mismatch !== undefined) return { by: 'protocol_versions', text: mismatch };
    const { merge } = delegates;
    if (!join || merge === undefined) return undefined;
    const text = ask<string | undefined>('refuseMerge', 'the merge delegate failed', () =>
      merge.refuseMerge(records.map(recordedMember)),
    );
    return text === undefined ? undefined : { by: 'merge_delegate', text };
  }

  #schedule(from: number): void {
    this.#context.timers.set(from + this.#intervalMs, (now) => this.#onTick(now));
  }

  #onTick(now: number): void {
    const { config, members, isFailing } = this.#context;
    const { ownEntry } = this.#membership;
    const { allows, preferred } = this.#router.route();
    const count = Math.max(
      config.pushPullNodes,
      config.zoneRouting?.role === 'bridge' ? BRIDGE_PEERS : 1,
    );
    const first = preferred?.state === 'alive' ? [preferred] : [];
    const sample = (counts: (entry: MemberEntry) => boolean): readonly MemberEntry[] =>
      members.sample(
        count - first.length,
        (entry) => entry !== ownEntry && entry !== preferred && counts(entry) && allows(entry),
      );
    const alive = sample(({ state }) => state === 'alive');
    const fails = ({ identity }: MemberEntry): boolean => isFailing(identity.address);
    // Adds spare peers if packets to a chosen peer are failing. After many members have vanished, most random peers are
    // gone, so it could otherwise take minutes until a round picks one that answers. G-85
    const spare = alive.some(fails) ? sample((one) => !isGone(one.state) && !fails(one)) : [];
    const peers = [...new Set([...first, ...alive, ...spare])];
    this.#context.emit({ type: 'pushPull', to: peers.map(({ identity }) => identity.address) });
    if (peers.length > 0 && !peers.some((peer) => holdsState(this.#context, peer)))
      this.#substitute(now, now + this.#intervalMs, allows);
    this.#schedule(now);
  }

  /**
   * Called after a scheduled push/pull in which no peer could hold the application's state, as Go members cannot hold
   * plain values. Until the next scheduled one, this starts a push/pull with a member that can, once every configured
   * interval. That interval is not scaled with the size of the cluster, because few of its members may take part. G-93
   */
  #substitute(now: number, until: number, allows: (entry: MemberEntry) => boolean): void {
    const { config, members, timers, isFailing, emit } = this.#context;
    const [peer] = members.sample(
      1,
      (entry) =>
        entry !== this.#membership.ownEntry &&
        entry.state === 'alive' &&
        allows(entry) &&
        holdsState(this.#context, entry) &&
        !isFailing(entry.identity.address),
    );
    if (peer !== undefined) emit({ type: 'pushPull', to: [peer.identity.address] });
    const next = now + config.pushPullIntervalMs;
    if (next < until) timers.set(next, (at) => this.#substitute(at, until, allows));
  }

  get #intervalMs(): number {
    return pushPullIntervalMs(this.#context.config.pushPullIntervalMs, this.#context.members.size);
  }
}

/** As `Delegate.holdsState`. */
export function holdsState(context: CoreContext, entry: MemberEntry): boolean {
  return isHolder(context, memberOf(entry));
}

function isHolder({ delegates, ask }: CoreContext, member: Member): boolean {
  return ask('holdsState', true, () => delegates.delegate?.holdsState?.(member) ?? true);
}

function recordOf({ identity, state, incarnation }: MemberEntry): PushPullRecord {
  const { name, ip, address, meta, versions } = identity;
  const { port } = address;
  return { name, addr: ip, port, meta, versions, incarnation, state: NODE_STATE[state] };
}

/** Undefined if the number is not known. */
function stateOf({ state }: PushPullRecord): MemberState | undefined {
  return (['alive', 'suspect', 'dead', 'left'] as const)[state];
}

function aliveOf(record: PushPullRecord): Alive {
  const { name, addr, port, meta, versions, incarnation } = record;
  return { type: 'alive', node: name, addr, port, meta, versions, incarnation };
}

function recordedMember(record: PushPullRecord): Member {
  const state = stateOf(record) ?? 'dead';
  const { incarnation } = record;
  return memberOf({ identity: identityOf(aliveOf(record)), state, incarnation });
}

/** Positions in the six version bytes of a member. */
const PROTOCOLS = [
  { protocol: 'protocol', min: 0, max: 1, current: 2 },
  { protocol: 'delegate protocol', min: 3, max: 4, current: 5 },
] as const;

/**
 * Returns an error message if a member speaks a version that not all live members understand. Members that do not
 * understand each other must not become one cluster. G-6
 */
function versionMismatch(
  records: readonly PushPullRecord[],
  members: readonly MemberEntry[],
): string | undefined {
  const all = [...records, ...members.map(({ identity }) => identity)];
  const alive = [
    ...records.filter(({ state }) => state === NODE_STATE.alive),
    ...members.filter(({ state }) => state === 'alive').map(({ identity }) => identity),
  ];
  for (const { protocol, min, max, current } of PROTOCOLS) {
    let lowest = 0;
    let highest = 255;
    for (const { versions } of alive) {
      lowest = Math.max(lowest, versions[min] ?? 0);
      highest = Math.min(highest, versions[max] ?? 0);
    }
    for (const { name, versions } of all) {
      const version = versions[current] ?? 0;
      if (version >= lowest && version <= highest) continue;
      return `${JSON.stringify(name)} speaks ${protocol} version ${version}, but all live members understand only ${lowest} to ${highest}`;
    }
  }
  return undefined;
}
