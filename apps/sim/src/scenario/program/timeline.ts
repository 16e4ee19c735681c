import { MlError } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { described } from '../../faults/describe.ts';
import { entryName, FaultWarnings } from '../../faults/fault-warnings.ts';
import type { FaultRecord } from '../../faults/faults.ts';
import type { TimelineEntry } from '../../faults/timeline.ts';
import { isLasting } from '../../faults/verbs.ts';
import type { Step, Steps } from './steps.ts';

interface Due {
  readonly atMs: number;
  readonly run: () => void;
  /** Whether it can begin before the program has run. A deploy cannot: its default depends on how the program joins. */
  readonly canLead?: boolean;
}

/** Carries out the timeline of a program's scenario. Its owner advances time, and calls {@link runDue} at {@link nextMs}. */
export class ProgramTimeline {
  /** The notes of the timeline. The simulation records everything else. */
  readonly notes: FaultRecord[] = [];
  readonly #steps: Steps;
  readonly #now: () => number;
  /** The latest first. */
  readonly #due: Due[];
  /** An element for each thing that must end before the cluster has healed. */
  readonly #open = new Set<{ readonly entry: TimelineEntry; readonly isOver?: Step['isOver'] }>();
  /** Those of them that are work, such as a deploy. */
  readonly #working = new Set<object>();
  readonly #warnings = new FaultWarnings();
  #lastChangeMs: number | undefined;
  #failure: unknown;

  constructor(timeline: readonly TimelineEntry[], steps: Steps, now: () => number) {
    this.#steps = steps;
    this.#now = now;
    const all = timeline.flatMap((entry, index) =>
      Array.from({ length: entry.times ?? 1 }, (_, turn) => ({
        atMs: entry.at + turn * (entry.every ?? 0),
        run: () => this.#begin(entry, index),
        canLead: isLasting(entry) || entry.note !== undefined,
      })),
    );
    this.#due = all.sort((a, b) => a.atMs - b.atMs).reverse();
  }

  get nextMs(): number {
    return this.#due.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** When a fault last began or ended; 0 when there was none. */
  get lastChangeMs(): number {
    return this.#lastChangeMs ?? 0;
  }

  /** Why there has been no heal; undefined if there has. */
  get unhealed(): string | undefined {
    if (this.#lastChangeMs === undefined) return 'the timeline has no fault';
    const open = [...this.#open].find(({ isOver }) => !isOver?.());
    return open && `"${described(open.entry)}" lasted until the end of the run`;
  }

  /** The entries that have begun, and whose work or `for` has not ended. */
  get unfinished(): readonly TimelineEntry[] {
    return [...this.#open]
      .filter(
        (each) => this.#working.has(each) || (each.entry.for !== undefined && !each.isOver?.()),
      )
      .map(({ entry }) => entry);
  }

  /** The first error of an entry; undefined when there was none. */
  get failure(): unknown {
    return this.#failure;
  }

  /** What was not injected as written. Call it when the run is over. */
  finish(): FaultWarnings {
    this.#steps.finish();
    return this.#warnings;
  }

  /** Begins the lasting faults of 0s. Call it before time passes, or the first replica's top level escapes them. */
  runLeading(): void {
    while (this.nextMs === 0 && this.#due.at(-1)?.canLead) this.#due.pop()?.run();
  }

  /** Begins and ends everything that is due by `atMs`. */
  runDue(atMs: number): void {
    while (this.nextMs <= atMs) this.#due.pop()?.run();
  }

  #begin(entry: TimelineEntry, index: number): void {
    const fromMs = this.#now();
    if (entry.note !== undefined) {
      this.notes.push({
        label: described(entry),
        fromMs,
        toMs: fromMs + (entry.for ?? 0),
        nodes: [],
      });
      return;
    }
    const track = (work: () => unknown): void =>
      void this.#track(entry, entryName(index, fromMs, entry), work);
    track(() => {
      const warn = this.#warnings.about(index, fromMs, entry);
      const { work, undo, lasts, isOver } = this.#steps.begin(entry, warn);
      const lastingMs = entry.for ?? (entry.restart && 0);
      const inForce = { entry, isOver };
      if (lasts === true || lastingMs !== undefined) this.#open.add(inForce);
      if (lastingMs === undefined) return work;
      const atMs = fromMs + lastingMs;
      const run = (): void => {
        this.#open.delete(inForce);
        track(() => undo?.());
      };
      this.#due.splice(this.#due.findLastIndex((due) => due.atMs >= atMs) + 1, 0, { atMs, run });
      return work;
    });
  }

  async #track(entry: TimelineEntry, name: string, work: () => unknown): Promise<void> {
    const underWay = { entry };
    this.#open.add(underWay);
    this.#working.add(underWay);
    this.#lastChangeMs = this.#now();
    try {
      await work();
    } catch (error) {
      const isUsage = MlError.is(error, 'ML_SIM_USAGE');
      this.#failure ??= isUsage
        ? new SimUsageError(`${name} cannot happen: ${error.message}`, { cause: error })
        : error;
    }
    this.#open.delete(underWay);
    this.#working.delete(underWay);
    this.#lastChangeMs = this.#now();
  }
}
