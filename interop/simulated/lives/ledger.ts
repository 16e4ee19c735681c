/**
 * The oracle: the list of all operations. It sees no timestamp and no internal state of a member.
 *
 * Each process and each file has a set of operations that it *knows*: those that it has acknowledged or shown, and those that
 * must have reached it. A read is judged by what its process knows. An operation that nobody knows any more may be lost.
 */

export type Knowledge = Set<Operation>;

export interface Operation {
  /** Its position in the list. A `set` also writes this number. */
  readonly id: number;
  readonly type: 'set' | 'delete' | 'add';
  readonly key: string;
  readonly atMs: number;
  /** The operations on this key that its process knew. */
  readonly before: ReadonlySet<Operation>;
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
} as const;

/** What no rule can decide. These cases are counted, and fail no seed. */
export const UNDECIDABLE = {
  unseen:
    'a write stays because the side that deleted its key never saw it, and has forgotten the delete',
  outnumbered: 'blocked pods outnumber the old ones, and no Service lists the ready pods',
  hungHolders: 'every holder hangs until it is declared dead, and the seeds hold no values',
} as const;

export interface Verdict {
  readonly rule: string;
  readonly detail: string;
}

/** With the default of five minutes, a life would have to last for hours. */
export const TOMBSTONE_TIMEOUT_MS = 20_000;
/** Timestamps advance by a millisecond for each write of a burst. */
const STAMP_SLACK_MS = 1000;

export class Ledger {
  readonly operations: Operation[] = [];
  readonly #byKey = new Map<string, Operation[]>();
  /** Of two operations that are further apart than this, the later one wins even if its process did not know the other. */
  readonly #marginMs: number;

  constructor(skewMs: number) {
    this.#marginMs = 2 * skewMs + STAMP_SLACK_MS;
  }

  keys(prefix: string): string[] {
    return [...this.#byKey.keys()].filter((key) => key.startsWith(prefix));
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
    knows: Knowledge,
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
      one.id > id &&
      nowMs - one.atMs > TOMBSTONE_TIMEOUT_MS - this.#marginMs &&
      !known.some((next) => next.type === 'set' && isLater(next, one));
    if (successor === undefined && all.some(excuses)) return { rule: UNDECIDABLE.unseen, detail };
    return { rule: later.type === 'delete' ? RULES.undeleted : RULES.stale, detail };
  }

  /** A total must include the known adds, and may include any others. */
  judgeCounter(knows: Knowledge, key: string, total: number): Verdict | undefined {
    let [least, most] = [0, 0];
    for (const add of this.#byKey.get(key) ?? []) {
      if (knows.has(add) || add.amount < 0) least += add.amount;
      if (knows.has(add) || add.amount > 0) most += add.amount;
    }
    if (total >= least && total <= most) return undefined;
    return { rule: RULES.counter, detail: `${key} is ${total}, not ${least} to ${most}` };
  }
}

function textOf({ type, id, atMs }: Operation): string {
  return `${type} #${id} at ${(atMs / 1000).toFixed(1)} s`;
}
