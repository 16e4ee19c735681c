import type { Fleet } from '../../../world/program/fleet.ts';
import type { SupervisedReplica } from '../../../world/program/replica.ts';
import type { World } from '../../../world/program/world.ts';

/** After a fault between two members has ended, they have this long to merge. */
const MERGE_MS = 30_000;
/** A heartbeat from a wrong clock stays in the ring for up to this long, and a newcomer cannot tell its age. */
const FORGET_MS = 200_000;
/** Peers treat a member as busy for this long after a hang. */
const BUSY_MS = 16_000;
/** Silent connections are replaced, and their packets resent, within this time. */
const RESEND_MS = 3000;

/** A process of a replica, as of the last sample. */
export interface Observed extends Readonly<SupervisedReplica['process']> {
  readonly replica: SupervisedReplica;
  /** It runs at its normal speed. */
  isResponsive: boolean;
  /** Whether DNS has answered at any time since its start, or it has seeds that need none. */
  hasHadDns: boolean;
  /** The gossip names of the members that it lists. */
  members: ReadonlySet<string>;
  skewMs: number;
  /** Whether another process could ever dial it. */
  wasDialable: boolean;
}

interface Pair {
  /** From when the guarantees hold between the two, unless another fault comes first. */
  dueAt: number;
  /** Whether they have listed each other since the last fault between them. */
  hasMet: boolean;
  /** When their connections last went silent. */
  silencedAt?: number;
}

/** What has happened since the last sample. */
interface Changes {
  readonly hasClockStepped: boolean;
  readonly silences: World['network']['silences'];
}

/** Who can reach whom, by the simulation's own state and not by what members believe. It says which guarantees are due. */
export class Connectivity {
  /** Oldest first, with those that have ended. */
  readonly processes: Observed[] = [];
  readonly #world: World;
  readonly #fleet: Fleet;
  readonly #pairs = new Map<Observed, Map<Observed, Pair>>();
  #awake: readonly Observed[] = [];
  #blocked: readonly Observed[] = [];
  readonly #wokeAt = new Map<Observed, number>();
  /** Of each process that has ended, those that its last news could get to. */
  readonly #lastHearers = new Map<Observed, ReadonlySet<Observed>>();
  #silenceCount: number = 0;
  #calmAt: number = Number.NEGATIVE_INFINITY;
  #clockStepAt: number = Number.NEGATIVE_INFINITY;

  constructor(world: World, fleet: Fleet) {
    this.#world = world;
    this.#fleet = fleet;
  }

  /** Whether the last failure of a process or link, and the gossip about it, are over. Until then, gossip can miss a member. */
  get isCalm(): boolean {
    return this.#now > this.#calmAt;
  }

  /** Whether the ring may hold a heartbeat from a clock that has since been stepped. */
  get hasSteppedHeartbeats(): boolean {
    return this.#now <= this.#clockStepAt + FORGET_MS;
  }

  update(): void {
    const { names, hasFixedSeeds, network } = this.#world;
    for (const replica of this.#fleet.all) if (replica.state !== 'down') this.#add(replica);
    const live = this.processes.filter(({ owner }) => owner.ending === undefined);
    const ended = this.processes.filter((one) => one.isResponsive && !live.includes(one));
    const stepped = live.filter(({ skewMs, replica }) => skewMs !== replica.skewMs);
    for (const one of this.processes) {
      one.isResponsive = live.includes(one) && !one.owner.blocked && !one.replica.isSlowed;
    }
    for (const one of live) {
      one.hasHadDns ||= names.fault !== 'down' || hasFixedSeeds;
      one.members = new Set(one.joins.memberlist?.members().map(({ name }) => name));
      one.skewMs = one.replica.skewMs;
      one.wasDialable ||= live.some((other) => other !== one && this.#canDial(other, one));
    }
    this.#awake = live.filter(({ owner }) => !owner.blocked);
    for (const one of this.#blocked)
      if (this.#awake.includes(one)) this.#wokeAt.set(one, this.#now);
    this.#blocked = live.filter(({ owner }) => owner.blocked);
    const silences = network.silences.slice(this.#silenceCount);
    this.#silenceCount = network.silences.length;
    for (const [at, a] of live.entries()) {
      for (const b of live.slice(0, at + 1)) {
        const hasClockStepped = stepped.includes(a) || stepped.includes(b);
        this.#updatePair(a, b, { hasClockStepped, silences });
      }
    }
    for (const gone of ended) {
      this.#lastHearers.set(gone, this.heardBy(gone));
      // A fault may have begun between the last sample and the end.
      const apart = live.filter(
        (other) =>
          !(other.isResponsive && this.#canDial(other, gone) && this.#canDial(gone, other)),
      );
      for (const other of apart) this.#pairs.get(other)?.delete(gone);
      if (gone.lifetime.end !== 'exit 0' || apart.length > 0) this.#disturb();
    }
  }

  /**
   * Whether both are responsive and can dial each other, and have had time to merge after any fault between them. For a
   * process that has ended, whether that held at its end.
   */
  areConnected(a: Observed, b: Observed): boolean {
    const { dueAt = Number.POSITIVE_INFINITY } = this.#pairs.get(a)?.get(b) ?? {};
    return dueAt <= Math.min(a.lifetime.endMs ?? this.#now, b.lifetime.endMs ?? this.#now);
  }

  /** Whether packets between the two may be waiting for a silent connection to be replaced. */
  isResending(a: Observed, b: Observed): boolean {
    const { silencedAt = Number.NEGATIVE_INFINITY } = this.#pairs.get(a)?.get(b) ?? {};
    return this.#now < silencedAt + RESEND_MS;
  }

  /** Whether the two still have a silent connection. Members notice one only when they use it, which can be much later. */
  hasSilentConnection(a: Observed, b: Observed): boolean {
    return a !== b && this.#world.network.hasSilentConnection(a.owner.name, b.owner.name);
  }

  /** The time since a process has started. */
  ageMs({ lifetime }: Observed): number {
    return this.#now - lifetime.startMs;
  }

  /** The processes whose news can get to this one, directly or through others. */
  heardBy(viewer: Observed): ReadonlySet<Observed> {
    const found = new Set([viewer]);
    for (const a of found) {
      for (const b of this.#awake) {
        if (!found.has(b) && (this.#canDial(a, b) || this.#canDial(b, a))) found.add(b);
      }
    }
    return found;
  }

  /** The time since a process has ended, if its last heartbeat has had a way to the viewer. Otherwise infinite. */
  sinceLastNewsMs(viewer: Observed, gone: Observed): number {
    const hearers = this.#lastHearers.get(gone);
    if (!hearers || hearers.isDisjointFrom(this.heardBy(viewer))) return Number.POSITIVE_INFINITY;
    // The viewer keeps that heartbeat, even if a later partition cuts it off from the member that has relayed it.
    this.#lastHearers.set(gone, hearers.union(new Set([viewer])));
    return this.#now - (gone.lifetime.endMs ?? 0);
  }

  /** Whether another process can dial this one. */
  isDialable(target: Observed): boolean {
    return this.#awake.some((one) => one !== target && this.#canDial(one, target));
  }

  /** Whether the link between two processes is broken in either direction. */
  isLinkBroken(a: Observed, b: Observed): boolean {
    return !(this.#canDial(a, b) && this.#canDial(b, a));
  }

  /** Whether no other process can dial this one, although it can dial all of them and they are responsive. */
  isUnreachable(target: Observed): boolean {
    // Peers of `joinCluster()` that have once dialled each other go on over the connections of either side.
    if (target.joins.cluster !== undefined && target.wasDialable) return false;
    // After a hang of either side, peers still reach the target for a while, on the connections that it has opened.
    for (const [one, at] of this.#wokeAt)
      if (this.#now <= at + (one === target ? BUSY_MS : 0)) return false;
    const others = this.#awake.filter((other) => other !== target);
    return (
      target.isResponsive &&
      others.length > 0 &&
      others.every(
        (one) => one.isResponsive && this.#canDial(target, one) && !this.#canDial(one, target),
      )
    );
  }

  get #now(): number {
    return this.#world.scheduler.now;
  }

  #disturb(): void {
    this.#calmAt = this.#now + MERGE_MS;
  }

  #canDial(from: Observed, to: Observed): boolean {
    return this.#world.network.linkState(from.owner.name, to.owner.name) === 'open';
  }

  #add(replica: SupervisedReplica): void {
    const { owner, lifetime, joins } = replica.process;
    if (this.processes.some((known) => known.owner === owner)) return;
    const { skewMs } = replica;
    const state = {
      isResponsive: false,
      hasHadDns: false,
      wasDialable: false,
      members: new Set<string>(),
      skewMs,
    };
    const added = { replica, owner, lifetime, joins, ...state };
    this.processes.push(added);
    this.#pairs.set(added, new Map());
  }

  #updatePair(a: Observed, b: Observed, { hasClockStepped, silences }: Changes): void {
    const pair: Pair = this.#pairs.get(a)?.get(b) ?? { dueAt: 0, hasMet: a === b };
    this.#pairs.get(a)?.set(b, pair);
    this.#pairs.get(b)?.set(a, pair);
    const isUp = a.isResponsive && b.isResponsive && this.#canDial(a, b) && this.#canDial(b, a);
    // Until the merge is over, either may still declare the other dead, and then needs DNS to find it.
    pair.hasMet =
      a === b || (isUp && pair.dueAt <= this.#now && (pair.hasMet || (lists(a, b) && lists(b, a))));
    if (!isUp) this.#disturb();
    const [one, other] = [a.owner.name, b.owner.name];
    if (silences.some((isSilent) => isSilent(one, other) || isSilent(other, one)))
      pair.silencedAt = this.#now;
    if (hasClockStepped) this.#clockStepAt = this.#now;
    const lacksDns = !pair.hasMet && this.#world.names.fault !== undefined;
    if (!isUp || lacksDns || hasClockStepped) pair.dueAt = this.#now + MERGE_MS;
  }
}

/** Whether the viewer takes the other for alive or suspect. */
export function lists(viewer: Observed, { joins }: Observed): boolean {
  return joins.memberlist !== undefined && viewer.members.has(joins.memberlist.self.name);
}
