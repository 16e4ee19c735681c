import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { BoundedMap } from '@ml/runtime/internal';
import { canReplace, RESTART_MS, SURGE_MS } from './succession.ts';

/** An instance that is no longer in its ring. */
export interface Departure {
  readonly id: string;
  readonly zone: string;
  /** When its entry was removed. */
  readonly unixMs: number;
  /** Its last heartbeat, if it fell silent and others removed its entry. Undefined if it left gracefully. */
  readonly crashedUnixMs: number | undefined;
}

/** The end of the wait for a crashed instance that has not returned. */
export interface Settlement {
  readonly id: string;
  /** Undefined if an operator has forgotten the instance. */
  readonly successor: string | undefined;
}

interface Awaited extends Departure {
  /** An instance that registered at this time or later can replace it. */
  readonly successorsFromUnixMs: number;
}

/** A new instance that was taken for the late successor of one that was scaled down. */
interface Refill {
  readonly departure: Awaited;
  readonly successor: string;
  readonly startedUnixMs: number;
}

/** Names that are remembered in each of the lists. */
const MAX_REMEMBERED = 1000;
/** Instances that register within this time of each other were started together, so neither is the other's successor. */
const SAME_START_MS = 30_000;
/** The address in the tombstone of an instance that an operator has forgotten. Readers of a ring skip tombstones. */
const FORGOTTEN = 'forgotten';

/** The name of a StatefulSet's pod, as the set and the ordinal. A Deployment's suffix has five characters. */
export const ORDINAL: RegExp = /^(.*-)(0|[1-9]\d{0,3})$/;

/** The tombstone that says that an instance will not return. It must be newer than the one in `stored` to replace it. */
export function forgottenTombstone(id: string, stored: RingDesc, unixMs: number): InstanceDesc {
  const formerUnixS = stored.get(id)?.heartbeatUnixS ?? 0;
  const heartbeatUnixS = Math.max(Math.floor(unixMs / 1000), formerUnixS + 1);
  return InstanceDesc.of({ id, state: 'LEFT', addr: FORGOTTEN, heartbeatUnixS });
}

/**
 * Remembers who has left a ring for longer than its tombstones do. An instance is missing until it returns or is
 * forgotten. One without an ordinal comes back under another name, so a new instance replaces it.
 */
export class Departures {
  readonly #missing = new BoundedMap<string, Awaited>(MAX_REMEMBERED);
  /** When each new instance registered, until it replaces one. It may have gone again before the ring drops a crashed one. */
  readonly #newcomers = new BoundedMap<string, number>(MAX_REMEMBERED);
  /** Instances that were forgotten or replaced. */
  readonly #settled = new BoundedMap<string, Refill | undefined>(MAX_REMEMBERED);
  #seen: RingDesc = RingDesc.empty;
  /** Most changes of a ring are heartbeats, which replace nobody. */
  #hasChanged: boolean = false;
  readonly #settlements: Settlement[] = [];

  /** The earliest first. */
  get missing(): readonly Departure[] {
    return this.#earliestFirst();
  }

  /** Whether an instance is known not to return. */
  isSettled(id: string): boolean {
    return this.#settled.has(id);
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
    for (const [at, entry] of stored.instances.entries()) {
      if (before.instances[at] === entry) continue;
      const old = before.get(entry.id);
      if (!entry.isLeft) {
        if (old?.isLeft !== false) this.#arrive(entry, before.size === 0 ? 0 : unixMs);
        continue;
      }
      if (old === undefined)
        this.#depart(entry, Math.min(unixMs, entry.heartbeatUnixS * 1000), false);
      else if (!old.isLeft) this.#depart(old, unixMs, wasSilent(old.id));
      if (entry.addr === FORGOTTEN) this.#settle(entry.id);
    }
    // Without a tombstone: the key was deleted, or this node was cut off for longer than tombstones last.
    for (const [at, old] of before.instances.entries()) {
      if (stored.instances[at] !== old && !old.isLeft && !stored.has(old.id))
        this.#depart(old, unixMs, wasSilent(old.id));
    }
    if (this.#hasChanged) this.#replace();
  }

  #earliestFirst(): readonly Awaited[] {
    return [...this.#missing.values()].sort((a, b) => a.unixMs - b.unixMs);
  }

  #arrive({ id, registeredUnixS }: InstanceDesc, seenUnixMs: number): void {
    this.#hasChanged = true;
    const hasReturned = this.#missing.delete(id);
    this.#settled.delete(id);
    if (!hasReturned) this.#newcomers.set(id, registeredUnixS * 1000 || seenUnixMs);
  }

  #depart(instance: InstanceDesc, unixMs: number, wasSilent: boolean): void {
    const { id, zone, state, heartbeatUnixS, registeredUnixS } = instance;
    this.#hasChanged = true;
    if (this.#settled.has(id)) return;
    const lastSeenUnixMs = Math.min(unixMs, heartbeatUnixS * 1000);
    const crashedUnixMs = wasSilent && state !== 'LEAVING' ? lastSeenUnixMs : undefined;
    // Registrations have whole seconds, and the one of a successor can be in the second of the departure.
    const afterStart = Math.min(
      registeredUnixS * 1000 + SAME_START_MS,
      crashedUnixMs ?? unixMs - 999,
    );
    const successorsFromUnixMs = Math.max(lastSeenUnixMs - SURGE_MS, afterStart);
    this.#missing.set(id, { id, zone, unixMs, crashedUnixMs, successorsFromUnixMs });
    if (crashedUnixMs !== undefined) this.#undoRefills(crashedUnixMs);
  }

  /** A ring drops a crashed instance after minutes. Its successor may by then have been matched with an old scale-down. */
  #undoRefills(crashedUnixMs: number): void {
    for (const [id, refill] of this.#settled) {
      if (refill === undefined || refill.startedUnixMs <= crashedUnixMs) continue;
      this.#settled.delete(id);
      this.#missing.set(id, refill.departure);
      this.#newcomers.set(refill.successor, refill.startedUnixMs);
    }
  }

  #settle(id: string, successor?: string, refill?: Refill): void {
    if (this.#missing.get(id)?.crashedUnixMs !== undefined)
      this.#settlements.push({ id, successor });
    this.#missing.delete(id);
    this.#settled.set(id, refill);
  }

  #replace(): void {
    this.#hasChanged = false;
    // The latest first: an instance that restarts under a new name must not hide an earlier crash.
    for (const departure of this.#earliestFirst().toReversed()) {
      const { id, unixMs, crashedUnixMs, successorsFromUnixMs } = departure;
      if (ORDINAL.test(id)) continue;
      const [successor, startedUnixMs = 0] =
        [...this.#newcomers].find(
          ([name, startedUnixMs]) =>
            name !== id &&
            startedUnixMs >= successorsFromUnixMs &&
            (crashedUnixMs === undefined
              ? this.#seen.get(name)?.isLeft === false
              : canReplace({ name, startedUnixMs }, { name: id, lastSeenUnixMs: crashedUnixMs })),
        ) ?? [];
      if (successor === undefined) continue;
      this.#newcomers.delete(successor);
      const isRefill = crashedUnixMs === undefined && startedUnixMs - unixMs >= RESTART_MS;
      this.#settle(id, successor, isRefill ? { departure, successor, startedUnixMs } : undefined);
    }
  }
}
