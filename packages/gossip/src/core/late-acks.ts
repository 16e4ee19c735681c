import { BoundedMap } from '@ml/runtime/internal';
import type { MemberEntry } from './member-table.ts';
import { isGone } from './precedence.ts';
import type { TimerRow, TimerTable } from './timer-table.ts';

/** An ack is recognised until this many later probes have gone unanswered. */
const MAX_OVERDUE = 16;
/** A late ack counts for this many probes of its sender. Several, since the next can start before its own ack arrives. */
const EXCUSED_PROBES = 4;
/** Four turns of 3 s. A suspicion can be as short as 4 s, which a refutation misses if it slips by one turn. */
const REPRIEVE_MS = 12_000;

/**
 * Knows the members whose acks arrive over UDP, but after the probe's deadline. Their event loop is busy, so a ping on a
 * stream would be late too. It would also take a turn of its own there, ahead of joins and reliable messages. G-81
 */
export class LateAcks {
  readonly #overdue = new BoundedMap<number, MemberEntry>(MAX_OVERDUE);
  readonly #excusedProbes = new WeakMap<MemberEntry, number>();
  readonly #reprieves = new Map<string, TimerRow>();
  readonly #timers: TimerTable;

  constructor(timers: TimerTable) {
    this.#timers = timers;
  }

  /** Whether this member's last late answer is too recent to declare it dead. */
  isReprieved(name: string): boolean {
    return this.#reprieves.has(name);
  }

  /** The probe with this number has ended without an ack. */
  expect(seqNo: number, entry: MemberEntry): void {
    this.#overdue.set(seqNo, entry);
  }

  /** Takes an ack for which no ping waits. */
  handle(now: number, seqNo: number): void {
    const entry = this.#overdue.get(seqNo);
    this.#overdue.delete(seqNo);
    if (entry === undefined || isGone(entry.state)) return;
    this.#excusedProbes.set(entry, EXCUSED_PROBES);
    this.reprieve(now, entry.identity.name);
  }

  /** The member has answered late: a probe, or an accusation. All members see the latter, however rarely they probe it. */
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
