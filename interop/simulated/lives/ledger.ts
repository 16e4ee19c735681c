/**
 * The oracle: the list of all operations. It sees no timestamp and no internal state of a member.
 *
 * Each process and each file has a set of operations that it *knows*: those that it has acknowledged or shown, and those that
 * must have reached it. A read is judged by what its process knows. An operation that nobody knows any more may be lost.
 */

import { KEPT_TOMBSTONES } from './library.ts';

export type Knowledge = Set<Operation>;
/** What judging a read needs of its process's knowledge. */
export type Reader = Pick<Knowledge, 'has'> & { add(operation: Operation): unknown };

export interface Operation {
  /** Its position in the list. A `set` also writes this number. */
  readonly id: number;
  readonly type: 'set' | 'delete' | 'add' | 'reset';
  readonly key: string;
  /** Minus infinity for a default, which every other write replaces. */
  readonly atMs: number;
  /** The operations on this key that its process knew. */
  readonly before: ReadonlySet<Operation>;
  /** What an `add` adds, or the total that a `reset`, the delete of a counter, has seen. */
  readonly amount: number;
}

export const RULES = {
  absent: 'a read calls an acknowledged write absent',
  undeleted: 'a deleted value returns',
  stale: 'a replaced value returns',
  invented: 'a read shows what nobody wrote, or what was refused',
  counter: 'a counter differs from its acknowledged adds',
  error: 'a call fails a minute after the last fault',
  diverged: 'members differ a minute after the last fault',
  overlap: 'a task runs twice without a fault',
  idle: 'a key has no task a minute after the last fault',
  ephemeral: 'an ephemeral value outlives its time or its process',
  dropped: 'the delete of a counter drops an addition that it has not seen',
  late: 'a write takes over 5 s without a fault',
} as const;

/** The exceptions that the manual names. These cases are counted, and fail no seed. */
export const UNDECIDABLE = {
  unseen:
    'a write stays because the side that deleted its key never saw it, and has forgotten the delete',
  outnumbered: 'blocked pods outnumber the old ones, and no Service lists the ready pods',
  hungHolders: 'every holder hangs until it is declared dead, and the seeds hold no values',
  undialled:
    'restarted seeds wait 15 s, but every holder hangs, is cut off or gets an old DNS answer',
  stranded: 'an addition was only in a file while its counter was deleted, over five minutes ago',
} as const;

export interface Verdict {
  readonly rule: string;
  readonly detail: string;
}

/** With the default of five minutes, a life would have to last for hours. */
export const TOMBSTONE_TIMEOUT_MS = 20_000;
/** For how long members keep the amounts of every deleted counter. */
const RESET_TIMEOUT_MS = 300_000;
/** Timestamps advance by a millisecond for each write of a burst. */
const STAMP_SLACK_MS = 1000;

export class Ledger {
  readonly operations: Operation[] = [];
  /** The additions that no running process knew at some calm. */
  readonly stranded: Knowledge = new Set();
  /** When each tombstone of a plain value was written, also those of keys that the ledger does not follow. */
  readonly tombstonesAtMs: number[] = [];
  readonly #byKey = new Map<string, Operation[]>();
  /** Of two operations that are further apart than this, the later one wins even if its process did not know the other. */
  readonly #marginMs: number;

  constructor(skewMs: number) {
    this.#marginMs = 2 * skewMs + STAMP_SLACK_MS;
  }

  keys(prefix: string): string[] {
    return [...this.#byKey.keys()].filter((key) => key.startsWith(prefix));
  }

  of(key: string): readonly Operation[] {
    return this.#byKey.get(key) ?? [];
  }

  /** Call it before the operation starts, and add the result to `knows` when it is acknowledged. */
  begin(knows: Knowledge, type: Operation['type'], key: string, atMs: number, amount = 0) {
    const earlier = this.#byKey.get(key) ?? [];
    const before = new Set(type === 'add' ? [] : earlier.filter((one) => knows.has(one)));
    const operation = { id: this.operations.length, type, key, atMs, before, amount };
    this.operations.push(operation);
    this.#byKey.set(key, [...earlier, operation]);
    return operation;
  }

  /** An operation that was refused must never show. */
  refuse(operation: Operation): void {
    const others = this.#byKey.get(operation.key)?.filter((one) => one !== operation) ?? [];
    this.#byKey.set(operation.key, others);
  }

  /** Judges a read of a key that returned this number, or nothing. A write that the read shows becomes known. */
  judgeRead(
    knows: Reader,
    key: string,
    id: number | undefined,
    nowMs: number,
  ): Verdict | undefined {
    const all = this.#byKey.get(key) ?? [];
    const known = all.filter((one) => knows.has(one));
    const isLater = (one: Operation, other: Operation) => one.atMs - other.atMs > this.#marginMs;
    if (id === undefined) {
      const write = known.findLast(({ type }) => type === 'set');
      const mayHold = (one: Operation) =>
        one.type === 'delete' &&
        !known.some((next) => next.type === 'set' && (next.before.has(one) || isLater(next, one)));
      if (write === undefined || all.some(mayHold)) return undefined;
      return { rule: RULES.absent, detail: `${key}, ${textOf(write)}` };
    }
    const shown = all.find((one) => one.id === id);
    if (shown === undefined) return { rule: RULES.invented, detail: `${key} is ${id}` };
    knows.add(shown);
    const successor = known.findLast((one) => one.before.has(shown));
    const later = successor ?? known.findLast((one) => isLater(one, shown));
    if (later === undefined) return undefined;
    const detail = `${key}, ${textOf(shown)}, ${textOf(later)}`;
    // Only a delete that may be forgotten excuses the read, and only if no later write that the reader knows has outlived that delete.
    const excuses = (one: Operation) =>
      one.type === 'delete' &&
      (one.id > id || shown.atMs < 0) &&
      this.#mayBeForgotten(one, nowMs) &&
      !known.some((next) => next.type === 'set' && isLater(next, one));
    if (successor === undefined && all.some(excuses)) return { rule: UNDECIDABLE.unseen, detail };
    return { rule: later.type === 'delete' ? RULES.undeleted : RULES.stale, detail };
  }

  /** A total must include the known adds, and may include any others. */
  judgeCounter(knows: Reader, key: string, total: number): Verdict | undefined {
    let [least, most] = [0, 0];
    for (const add of this.#byKey.get(key) ?? []) {
      if (knows.has(add) || add.amount < 0) least += add.amount;
      if (knows.has(add) || add.amount > 0) most += add.amount;
    }
    if (total >= least && total <= most) return undefined;
    return { rule: RULES.counter, detail: `${key} is ${total}, not ${least} to ${most}` };
  }

  /** Judges a counter to which each addition has given a bit of its own, so that the total says which of them count. */
  judgeBits(knows: Reader, key: string, total: number, nowMs: number): Verdict | undefined {
    const hasBit = (sum: number, { amount }: Operation) => Math.floor(sum / amount) % 2 === 1;
    const adds = this.of(key).filter(({ type }) => type === 'add');
    const resets = this.of(key).filter(({ type }) => type === 'reset');
    const shown = adds.filter((add) => hasBit(total, add));
    if (shown.reduce((sum, { amount }) => sum + amount, 0) !== total)
      return { rule: RULES.counter, detail: `${key} is ${total}, which is no sum of its adds` };
    for (const add of adds) {
      const covering = resets.filter((reset) => hasBit(reset.amount, add));
      const detail = `${key}, ${[add, ...resets].map(textOf).join(', ')}`;
      if (shown.includes(add)) {
        knows.add(add);
        if (covering.some((reset) => knows.has(reset))) return { rule: RULES.undeleted, detail };
      } else if (knows.has(add) && covering.length === 0) {
        const isOld = resets.some(({ atMs }) => nowMs - atMs > RESET_TIMEOUT_MS);
        if (isOld && this.stranded.has(add)) return { rule: UNDECIDABLE.stranded, detail };
        return { rule: resets.length > 0 ? RULES.dropped : RULES.counter, detail };
      }
    }
    return undefined;
  }

  /** A member keeps a tombstone until it is old, and enough later ones have been written. */
  #mayBeForgotten({ atMs }: Operation, nowMs: number): boolean {
    const later = this.tombstonesAtMs.filter((one) => one >= atMs - this.#marginMs);
    return nowMs - atMs > TOMBSTONE_TIMEOUT_MS - this.#marginMs && later.length > KEPT_TOMBSTONES;
  }
}

function textOf({ type, id, atMs }: Operation): string {
  return `${type} #${id} at ${(atMs / 1000).toFixed(1)} s`;
}
