import { BoundedMap } from '@ml/runtime/internal';
import type { MemberEntry } from './member-table.ts';
import { isGone } from './precedence.ts';
import type { TimerRow, TimerTable } from './timer-table.ts';

/** An ack is recognised until this many later probes have gone unanswered. */
const MAX_OVERDUE = 16;
/**
 * After a late ack, its sender counts as busy during this many of our next probes of it. One would not be enough: a
 * probe can start before the late ack of the previous probe has arrived and renewed the count.
 */
const EXCUSED_PROBES = 4;
/**
 * For how long after a late answer a member is not declared dead. It covers four iterations of a busy member's event
 * loop at 3 s each. The suspicion timeout alone can be as short as 4 s, so one such iteration could delay the member's
 * refutation beyond it.
 */
const REPRIEVE_MS = 12_000;

/**
 * Tracks the members whose acks arrive over UDP, but after the probe's deadline. Their event loop is busy, so a ping on
 * a stream would be late too. Such a ping would also wait in the busy member's accept queue, and delay the joins and
 * reliable messages behind it. G-81
 */
export class LateAcks {
  readonly #overdue = new BoundedMap<number, MemberEntry>(MAX_OVERDUE);
  readonly #excusedProbes = new WeakMap<MemberEntry, number>();
  readonly #reprieves = new Map<string, TimerRow>();
  readonly #timers: TimerTable;

  constructor(timers: TimerTable) {
    this.#timers = timers;
  }

  /** Whether the named member answered late so recently that it must not be declared dead yet. */
  isReprieved(name: string): boolean {
    return this.#reprieves.has(name);
  }

  /** The probe with this number has ended without an ack. */
  expect(seqNo: number, entry: MemberEntry): void {
    this.#overdue.set(seqNo, entry);
  }

  /** Handles an ack that matches no pending ping, and so may be the late answer to a probe. */
  handle(now: number, seqNo: number): void {
    const entry = this.#overdue.get(seqNo);
    this.#overdue.delete(seqNo);
    if (entry === undefined || isGone(entry.state)) return;
    this.#excusedProbes.set(entry, EXCUSED_PROBES);
    this.reprieve(now, entry.identity.name);
  }

  /**
   * Protects a member that has answered late from being declared dead for a while. The answer is an ack or a
   * refutation. Refutations count because they are gossiped to everybody, whereas a late ack is seen only by the member
   * that sent the probe.
   */
  reprieve(now: number, name: string): void {
    this.#timers.cancel(this.#reprieves.get(name));
    const end = this.#timers.set(now + REPRIEVE_MS, () => this.#reprieves.delete(name));
    this.#reprieves.set(name, end);
  }

  /** Call it once for each probe. Returns whether the member has recently been late. */
  onProbe(entry: MemberEntry): boolean {
    const left = this.#excusedProbes.get(entry) ?? 0;
    if (left > 0) this.#excusedProbes.set(entry, left - 1);
    return left > 0;
  }
}
