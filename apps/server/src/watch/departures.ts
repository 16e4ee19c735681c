import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { BoundedMap } from '@ml/runtime/internal';

/** An instance that has left its ring. */
export interface Departure {
  readonly id: string;
  readonly zone: string;
  readonly unixMs: number;
}

/** Names that are remembered in each of the lists. */
const MAX_REMEMBERED = 1000;
/** A Deployment starts a new pod up to this long before the old one stops. */
const SURGE_MS = 120_000;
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
  /** An instance that registered at `successorsFromUnixMs` or later can replace the missing one. */
  readonly #missing = new BoundedMap<string, Departure & { readonly successorsFromUnixMs: number }>(
    MAX_REMEMBERED,
  );
  /** When each new instance registered, until it replaces one. */
  readonly #newcomers = new BoundedMap<string, number>(MAX_REMEMBERED);
  /** Instances that were forgotten or replaced, and when. */
  readonly #settled = new BoundedMap<string, number>(MAX_REMEMBERED);
  #seen: RingDesc = RingDesc.empty;
  /** Most changes of a ring are heartbeats, which replace nobody. */
  #hasChanged: boolean = false;

  /** The earliest first. */
  get missing(): readonly Departure[] {
    return [...this.#missing.values()];
  }

  /** Whether an instance is known not to return. */
  isSettled(id: string): boolean {
    return this.#settled.has(id);
  }

  /** Records the ring as the store has it, with its tombstones. */
  see(stored: RingDesc, unixMs: number): void {
    const before = this.#seen;
    if (stored === before) return;
    this.#seen = stored;
    for (const [at, entry] of stored.instances.entries()) {
      if (before.instances[at] === entry) continue;
      const old = before.get(entry.id);
      if (!entry.isLeft) {
        if (old?.isLeft !== false) this.#arrive(entry, before.size === 0 ? 0 : unixMs);
      } else if (entry.addr === FORGOTTEN) this.#settle(entry.id, unixMs);
      else if (old === undefined)
        this.#depart(entry, Math.min(unixMs, entry.heartbeatUnixS * 1000));
      else if (!old.isLeft) this.#depart(old, unixMs);
    }
    // Without a tombstone: the key was deleted, or this node was cut off for longer than tombstones last.
    for (const [at, old] of before.instances.entries()) {
      if (stored.instances[at] !== old && !old.isLeft && !stored.has(old.id))
        this.#depart(old, unixMs);
    }
    if (this.#hasChanged) this.#replace(unixMs);
  }

  #arrive({ id, registeredUnixS }: InstanceDesc, seenUnixMs: number): void {
    this.#hasChanged = true;
    const hasReturned = this.#missing.delete(id);
    this.#settled.delete(id);
    if (!hasReturned) this.#newcomers.set(id, registeredUnixS * 1000 || seenUnixMs);
  }

  #depart({ id, zone, heartbeatUnixS, registeredUnixS }: InstanceDesc, unixMs: number): void {
    this.#hasChanged = true;
    this.#newcomers.delete(id);
    const lastSeenUnixMs = Math.min(unixMs, heartbeatUnixS * 1000);
    // Registrations have whole seconds, and the one of a successor can be in the second of the departure.
    const afterStart = Math.min(registeredUnixS * 1000 + SAME_START_MS, unixMs - 999);
    const successorsFromUnixMs = Math.max(lastSeenUnixMs - SURGE_MS, afterStart);
    if (!this.#settled.has(id)) this.#missing.set(id, { id, zone, unixMs, successorsFromUnixMs });
  }

  #settle(id: string, unixMs: number): void {
    this.#missing.delete(id);
    this.#settled.set(id, unixMs);
  }

  #replace(unixMs: number): void {
    this.#hasChanged = false;
    for (const { id, successorsFromUnixMs } of this.#missing.values()) {
      if (ORDINAL.test(id)) continue;
      const successor = [...this.#newcomers].find(([, at]) => at >= successorsFromUnixMs);
      if (successor === undefined) continue;
      this.#newcomers.delete(successor[0]);
      this.#settle(id, unixMs);
    }
  }
}
