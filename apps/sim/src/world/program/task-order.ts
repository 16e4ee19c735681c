import type { HandoverOptions } from '@ml/ring';

/** As in `@ml/ring`. */
const DEFAULT_TIMEOUT_MS = 30_000;
/** A new owner may begin to wait this long before the old one hears that it has lost the key. */
const NEWS_MS = 1000;

/** One call of a task that has the option `handover`. */
export interface OrderedRun {
  /** The key of the ring, and the name of the handover. */
  readonly scope: string;
  readonly key: string;
  /** The gossip name of its member. */
  readonly member: string;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  knows(member: string): boolean;
  isOver(): boolean;
}

/** Sees the tasks with `handover` of all processes start. Samples would miss an overlap of a few milliseconds. */
export class TaskOrder {
  readonly #time: { readonly now: number };
  /** By scope and key: each run, with the time of its start or, later, of its abort. */
  readonly #runs = new Map<string, Map<OrderedRun, number>>();

  constructor(time: { readonly now: number }) {
    this.#time = time;
  }

  /** Returns the member whose task this one should have waited for, if there is one. */
  start(run: OrderedRun): string | undefined {
    const id = `${run.scope}\n${run.key}`;
    const runs = this.#runs.get(id) ?? new Map<OrderedRun, number>();
    for (const other of runs.keys()) if (other.isOver()) runs.delete(other);
    const overtaken = [...runs].find(
      ([other, since]) =>
        run.knows(other.member) && this.#time.now < since + run.timeoutMs - NEWS_MS,
    );
    const stamp = (): unknown => runs.set(run, this.#time.now);
    stamp();
    run.signal.addEventListener('abort', stamp);
    this.#runs.set(id, runs);
    return overtaken?.[0].member;
  }
}

/** For how long a task may drain before the next one starts. 0 without the option. */
export function drainLimitMs(handover: HandoverOptions | undefined): number {
  return handover === undefined ? 0 : (handover.timeoutMs ?? DEFAULT_TIMEOUT_MS);
}
