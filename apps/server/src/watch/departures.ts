import { crashedUnixSOf, FORGOTTEN_ADDR, unreplacedUnixSOf } from '@ml/ring/internal';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { BoundedMap } from '@ml/runtime/internal';
import { type End, type Start, successorsOf } from './succession.ts';

/** An instance that is no longer in its ring. */
export interface Departure {
  readonly id: string;
  readonly zone: string;
  /** Its address in the ring. Empty if this node never saw it. */
  readonly addr: string;
  /** When its entry was removed. */
  readonly unixMs: number;
  /** Its last heartbeat, if it fell silent and others removed its entry. Undefined if it left gracefully. */
  readonly crashedUnixMs: number | undefined;
  /** Whether its tombstone says that it crashed. Only our own members write such tombstones. */
  readonly isMarkedCrash: boolean;
}

/** A change in the wait for a crashed instance that has not returned. */
export type Settlement =
  | { readonly type: 'forgotten'; readonly id: string }
  | { readonly type: 'replaced'; readonly id: string; readonly successor: string }
  /** A later leave has shown that its supposed successor was part of a restart. */
  | { readonly type: 'reopened'; readonly id: string };

interface Gone extends Departure, End {
  readonly heartbeatUnixS: number;
}

/** Names that are remembered in each of the lists. */
const MAX_REMEMBERED = 5000;
/** Until a start is this old, later leaves and crashes can change whom it has replaced. */
const FINAL_AFTER_MS = 3_600_000;

/**
 * The name of a StatefulSet's pod, as the set and the ordinal. A Deployment's suffix has five characters. The name of a
 * machine that ends in its IP, such as `ip-10-0-1-17`, has no ordinal.
 */
export const ORDINAL: RegExp = /^(?!.*(?:-\d{1,3}){4}$)(.*-)(0|[1-9]\d{0,3})$/;

/** The tombstone that says that an instance will not return. It must be newer than the one in `stored` to replace it. */
export function forgottenTombstone(id: string, stored: RingDesc, unixMs: number): InstanceDesc {
  const formerUnixS = stored.get(id)?.heartbeatUnixS ?? 0;
  const heartbeatUnixS = Math.max(Math.floor(unixMs / 1000), formerUnixS + 1);
  return InstanceDesc.of({ id, state: 'LEFT', addr: FORGOTTEN_ADDR, heartbeatUnixS });
}

/**
 * Remembers who has left a ring for longer than its tombstones do. An instance is missing until it returns or is
 * forgotten. One without an ordinal comes back under another name, so a new instance replaces it.
 */
export class Departures {
  /** The instances that are missing, or whose replacement is not final yet. */
  readonly #gone = new BoundedMap<string, Gone>(MAX_REMEMBERED);
  /** The new instances, also those that have gone again. */
  readonly #starts = new BoundedMap<string, Start>(MAX_REMEMBERED);
  /** Instances that were forgotten, or whose replacement is final, with their last heartbeats. */
  readonly #settled = new BoundedMap<string, number>(MAX_REMEMBERED);
  #replaced: ReadonlySet<string> = new Set();
  #missing: readonly Departure[] = [];
  #seen: RingDesc = RingDesc.empty;
  /** Most changes of a ring are heartbeats, which replace nobody. */
  #hasChanged: boolean = false;
  readonly #settlements: Settlement[] = [];

  /** The earliest first. */
  get missing(): readonly Departure[] {
    return this.#missing;
  }

  /** Whether an instance is known not to return. */
  isSettled(id: string): boolean {
    return this.#settled.has(id) || this.#replaced.has(id);
  }

  /** The settlements since the last call. */
  takeSettlements(): readonly Settlement[] {
    return this.#settlements.splice(0);
  }

  /**
   * Records the ring as the store has it, with its tombstones.
   * @param wasSilent whether the heartbeat of an instance had expired before this change
   */
  see(stored: RingDesc, unixMs: number, wasSilent: (id: string) => boolean): void {
    const before = this.#seen;
    if (stored === before) return;
    this.#seen = stored;
    const silentSince = ({ id, state, heartbeatUnixS }: InstanceDesc): number | undefined =>
      wasSilent(id) && state !== 'LEAVING' ? heartbeatUnixS : undefined;
    for (const [at, entry] of stored.instances.entries()) {
      if (before.instances[at] === entry) continue;
      const old = before.get(entry.id);
      if (!entry.isLeft) {
        const lastUnixS = this.#lastHeartbeatOf(entry.id);
        // A member that was frozen for longer than tombstones last brings old entries back.
        const isNew =
          lastUnixS === undefined ? old === undefined : entry.heartbeatUnixS > lastUnixS;
        if (isNew || old?.isLeft) this.#arrive(entry, before.size === 0 ? 0 : unixMs);
        else if (old === undefined) this.#hasChanged = true;
        continue;
      }
      if (old === undefined) {
        if (this.#lastHeartbeatOf(entry.id) === undefined) this.#arrive(entry, 0);
        this.#depart(entry, Math.min(unixMs, entry.heartbeatUnixS * 1000), entry);
      } else if (!old.isLeft) this.#depart(old, unixMs, entry, silentSince(old));
      if (entry.addr === FORGOTTEN_ADDR) this.#forget(entry.id);
      else this.#confirm(entry.id, unreplacedUnixSOf(entry) * 1000);
    }
    // Without a tombstone: the key was deleted, or this node was cut off for longer than tombstones last.
    for (const [at, old] of before.instances.entries()) {
      if (stored.instances[at] !== old && !old.isLeft && !stored.has(old.id))
        this.#depart(old, unixMs, undefined, silentSince(old));
    }
    if (this.#hasChanged) this.#match(unixMs);
  }

  /** Undefined unless the instance has gone. */
  #lastHeartbeatOf(id: string): number | undefined {
    return this.#gone.get(id)?.heartbeatUnixS ?? this.#settled.get(id);
  }

  #arrive({ id, registeredUnixS }: InstanceDesc, seenUnixMs: number): void {
    this.#hasChanged = true;
    this.#settled.delete(id);
    const hasReturned = this.#gone.delete(id);
    if (hasReturned) return;
    this.#starts.set(id, { name: id, startedUnixMs: registeredUnixS * 1000 || seenUnixMs });
  }

  #depart(
    instance: InstanceDesc,
    unixMs: number,
    tombstone: InstanceDesc | undefined,
    silentSinceUnixS?: number,
  ): void {
    const { id, zone, addr, registeredUnixS, heartbeatUnixS } = instance;
    this.#hasChanged = true;
    if (this.#lastHeartbeatOf(id) !== undefined) return;
    const markedUnixS = tombstone && crashedUnixSOf(tombstone);
    const crashedUnixS = markedUnixS ?? silentSinceUnixS;
    const crashedUnixMs =
      crashedUnixS === undefined ? undefined : Math.min(unixMs, crashedUnixS * 1000);
    this.#gone.set(id, {
      id,
      zone,
      addr,
      unixMs,
      crashedUnixMs,
      isMarkedCrash: markedUnixS !== undefined,
      heartbeatUnixS,
      name: id,
      startedUnixMs: this.#starts.get(id)?.startedUnixMs || registeredUnixS * 1000,
      // Registrations have whole seconds, and that of a successor can be in the second of a leave.
      endedUnixMs: crashedUnixMs ?? unixMs - 1000,
      isGraceful: crashedUnixMs === undefined,
    });
  }

  /** A node that has watched for longer knows which of the starts were only restarts. */
  #confirm(id: string, unreplacedUnixMs: number): void {
    const gone = this.#gone.get(id);
    if (gone === undefined || unreplacedUnixMs <= (gone.unreplacedUnixMs ?? 0)) return;
    this.#hasChanged = true;
    this.#gone.set(id, { ...gone, unreplacedUnixMs });
  }

  #forget(id: string): void {
    this.#hasChanged = true;
    if (this.#gone.get(id)?.isGraceful === false && !this.#replaced.has(id))
      this.#settlements.push({ type: 'forgotten', id });
    this.#settle(id);
  }

  #settle(id: string): void {
    this.#settled.set(id, this.#lastHeartbeatOf(id) ?? 0);
    this.#gone.delete(id);
  }

  #match(unixMs: number): void {
    this.#hasChanged = false;
    const gone = [...this.#gone.values()].sort((a, b) => a.unixMs - b.unixMs);
    const replaceable = gone.filter(({ id }) => !ORDINAL.test(id));
    const starts = [...this.#starts.values()];
    const successors = successorsOf(replaceable, starts);
    for (const departure of gone) {
      const { id, isGraceful } = departure;
      const next = successors.get(departure);
      if (!isGraceful && this.#replaced.has(id) === (next === undefined)) {
        this.#settlements.push(
          next ? { type: 'replaced', id, successor: next.name } : { type: 'reopened', id },
        );
      }
      // The earliest starts become final first, so the rest of a rollout keeps its pairs.
      if (next && unixMs - next.startedUnixMs > FINAL_AFTER_MS) {
        this.#settle(id);
        this.#starts.delete(next.name);
      }
    }
    // An instance that is silent in the ring may still need an old start as its successor.
    const neededFromUnixMs = this.#seen.instances.reduce(
      (earliest, one) => (one.isLeft ? earliest : Math.min(earliest, one.heartbeatUnixS * 1000)),
      unixMs - FINAL_AFTER_MS,
    );
    for (const { name, startedUnixMs } of starts)
      if (startedUnixMs < neededFromUnixMs) this.#starts.delete(name);
    this.#replaced = new Set([...successors.keys()].map(({ id }) => id));
    this.#missing = gone.filter(
      (one) => !successors.has(one) && this.#seen.get(one.id)?.isLeft !== false,
    );
  }
}
