import { assert, type Random } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import { encodeUtf8, fnv1a } from '@ml/wire';
import type { MemberState } from '../events.ts';
import { type Identity, isSameAddress } from './identity.ts';
import { isGone } from './precedence.ts';

/** What this member knows about a member of the cluster, itself included. */
export interface MemberEntry {
  /** Change it only through {@link MemberTable.setIdentity}. */
  identity: Identity;
  state: MemberState;
  incarnation: number;
  /** Its place in the order of {@link MemberTable.after}: a hash of its name. */
  readonly place: number;
  /** When `state` last changed. */
  changedAt: number;
}

const NOBODY: readonly MemberEntry[] = [];

/** Whether `a` has a later place than `b`. */
function isAfter(a: MemberEntry, b: MemberEntry): boolean {
  return a.place === b.place ? a.identity.name > b.identity.name : a.place > b.place;
}

/**
 * All members that this member knows, in the order in which it probes them. Dead members and those that left stay until
 * {@link MemberTable.forgetGone}.
 */
export class MemberTable {
  readonly #random: Random;
  readonly #byName = new Map<string, MemberEntry>();
  /** By `ip:port`. A process shares its address with its predecessors. */
  readonly #byAddress = new Map<string, readonly MemberEntry[]>();
  readonly #counts: Record<MemberState, number> = { alive: 0, suspect: 0, dead: 0, left: 0 };
  #order: MemberEntry[] = [];
  /** Caches the last result of {@link after} that was called without a filter. It is valid until a member's state changes. */
  #lastAfter: { readonly entry: MemberEntry; readonly next: MemberEntry } | undefined;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Number of members, dead ones and those that left included. */
  get size(): number {
    return this.#order.length;
  }

  find(name: string): MemberEntry | undefined {
    return this.#byName.get(name);
  }

  /** The members in any state that have this `ip:port`. */
  withAddress(address: string): readonly MemberEntry[] {
    return this.#byAddress.get(address) ?? NOBODY;
  }

  setIdentity(entry: MemberEntry, identity: Identity): void {
    const hasMoved = !isSameAddress(identity.address, entry.identity.address);
    if (hasMoved) this.#unindex(entry);
    entry.identity = identity;
    if (hasMoved) this.#index(entry);
  }

  /** The member at a place of the probe order. */
  at(index: number): MemberEntry {
    const entry = this.#order[index];
    assert(entry !== undefined, 'the index is smaller than the number of members');
    return entry;
  }

  /** All members in probe order. */
  all(): readonly MemberEntry[] {
    return this.#order;
  }

  /** Number of members in this state. */
  count(state: MemberState): number {
    return this.#counts[state];
  }

  setState(entry: MemberEntry, state: MemberState, now: number): void {
    if (entry.state === state) return;
    this.#counts[entry.state] -= 1;
    this.#counts[state] += 1;
    this.#lastAfter = undefined;
    entry.state = state;
    entry.changedAt = now;
  }

  /** Number of members that are alive or suspect. */
  get live(): number {
    return this.count('alive') + this.count('suspect');
  }

  /**
   * The next member that is not gone, in an order on which all members agree: by a hash of their names. After the last
   * comes the first. If there is no other, it is `entry` itself. Only members that the filter `counts` accepts are
   * considered.
   */
  after(entry: MemberEntry, counts?: (other: MemberEntry) => boolean): MemberEntry {
    if (counts === undefined && this.#lastAfter?.entry === entry) return this.#lastAfter.next;
    let next: MemberEntry | undefined;
    let first: MemberEntry | undefined;
    for (const other of this.#order) {
      if (isGone(other.state) || counts?.(other) === false) continue;
      if (first === undefined || isAfter(first, other)) first = other;
      if (isAfter(other, entry) && (next === undefined || isAfter(next, other))) next = other;
    }
    next ??= first ?? entry;
    if (counts === undefined) this.#lastAfter = { entry, next };
    return next;
  }

  /**
   * Adds a member at a random place of the probe order. It starts as dead with incarnation 0, so that the alive message
   * which introduces it (incarnation 1 or more) is applied like any other update. G-4
   */
  insert(identity: Identity): MemberEntry {
    assert(!this.#byName.has(identity.name), 'a new member is not in the table');
    const entry: MemberEntry = {
      identity,
      state: 'dead',
      incarnation: 0,
      place: fnv1a(encodeUtf8(identity.name)),
      changedAt: Number.NEGATIVE_INFINITY,
    };
    this.#byName.set(identity.name, entry);
    this.#index(entry);
    this.#order.push(entry);
    this.#counts.dead += 1;
    if (this.size > 1) this.#swap(this.size - 1, this.#random.int(this.size - 1));
    return entry;
  }

  /**
   * Removes members that have been dead or left for longer than `afterMs`, but never `self`. Then shuffles the order.
   */
  forgetGone(now: number, afterMs: number, self: MemberEntry | undefined): void {
    this.#order = this.#order.filter((entry) => {
      const stays = entry === self || !isGone(entry.state) || now - entry.changedAt <= afterMs;
      if (stays) return true;
      this.#byName.delete(entry.identity.name);
      this.#unindex(entry);
      this.#counts[entry.state] -= 1;
      return false;
    });
    for (let i = this.size - 1; i > 0; i--) this.#swap(i, this.#random.int(i + 1));
  }

  /**
   * Returns `count` different members for which `accept` is true, chosen at random. Returns fewer only if there are no
   * more; memberlist can return fewer at any time. G-31
   */
  sample(count: number, accept: (entry: MemberEntry) => boolean): MemberEntry[] {
    const chosen: MemberEntry[] = [];
    const isCandidate = (entry: MemberEntry): boolean => !chosen.includes(entry) && accept(entry);
    // In a large cluster, a few random picks are usually enough, and it is not necessary to look at all members.
    const draws = this.size >= 3 * count ? 3 * this.size : 0;
    for (let i = 0; i < draws && chosen.length < count; i++) {
      const entry = this.at(this.#random.int(this.size));
      if (isCandidate(entry)) chosen.push(entry);
    }
    if (chosen.length === count) return chosen;
    const rest = this.#order.filter(isCandidate);
    return [...chosen, ...this.#random.shuffle(rest).slice(0, count - chosen.length)];
  }

  #index(entry: MemberEntry): void {
    const address = formatAddress(entry.identity.address);
    this.#byAddress.set(address, this.withAddress(address).concat(entry));
  }

  #unindex(entry: MemberEntry): void {
    const address = formatAddress(entry.identity.address);
    const others = this.withAddress(address).filter((one) => one !== entry);
    if (others.length > 0) this.#byAddress.set(address, others);
    else this.#byAddress.delete(address);
  }

  #swap(a: number, b: number): void {
    const entry = this.at(a);
    this.#order[a] = this.at(b);
    this.#order[b] = entry;
  }
}
