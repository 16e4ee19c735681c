import { BoundedMap } from '@ml/runtime/internal';
import type { Value } from './value.ts';

/** A caller does not repeat a write after this long. It outlasts the removal of an owner that is blocked for good. */
export const REPEAT_LIMIT_MS = 45_000;
/** How long a record is kept if its caller never acknowledges it. The margin is for an attempt that is delayed. */
export const COMPLETION_MS: number = 2 * REPEAT_LIMIT_MS;
const MAX_CALLERS = 4096;

/** Identifies a write across its attempts. */
export interface Call {
  /** The id of a member. */
  readonly caller: string;
  /** Grows with each write. A caller has one open write for each key. */
  readonly sequence: number;
}

/**
 * A completion record, as in RIFL (Lee and others, SOSP 2015): the result of a write that has taken effect. Whichever member
 * owns the key later answers another attempt with it.
 */
export interface Completion extends Call {
  /** The value that a `take` has returned. Empty for other writes. */
  readonly result: Value;
  /** As `Clock.now`. */
  readonly expiresAt: number;
}

/** Knows which completion records a member holds, and which of them can go. */
export class Completions {
  /** For each caller, the sequence number up to which all its writes have ended. */
  readonly #acknowledged = new BoundedMap<string, number>(MAX_CALLERS);
  /** For each caller, the entries that may have a record of it. */
  readonly #ids = new Map<string, Set<string>>();

  get callers(): readonly string[] {
    return [...this.#ids.keys()];
  }

  acknowledge({ caller, sequence }: Call): void {
    this.#acknowledged.set(caller, sequence);
  }

  /** Whether nobody waits for this write. Its record may be gone, so a late attempt must not be carried out. */
  hasEnded({ caller, sequence }: Call): boolean {
    return sequence <= (this.#acknowledged.get(caller) ?? 0);
  }

  /** Returns those of an entry's records that are still needed, and remembers the entry for {@link takeIds}. */
  keep(id: string, records: readonly Completion[], now: number): readonly Completion[] | undefined {
    const needed = records.filter((record) => record.expiresAt > now && !this.hasEnded(record));
    for (const { caller } of needed)
      this.#ids.set(caller, (this.#ids.get(caller) ?? new Set<string>()).add(id));
    return needed.length > 0 ? needed : undefined;
  }

  /** The entries that may have a record of a caller. Pass their records to {@link keep} again. */
  takeIds(caller: string): Iterable<string> {
    const ids = this.#ids.get(caller) ?? [];
    this.#ids.delete(caller);
    return ids;
  }
}
