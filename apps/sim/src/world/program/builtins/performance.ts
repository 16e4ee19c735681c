import realPerfHooks from 'node:perf_hooks';
import realV8 from 'node:v8';
import type { SimProcess } from '../process.ts';
import type { Exports } from './host.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
}

const HEAP_BYTES = 2 ** 24;
const HEAP_LIMIT_BYTES = 2 ** 32;

/** `node:perf_hooks` in virtual time. Computation takes none, so the event loop never lags, and no collection is seen. */
export function perfHooksModule(owner: SimProcess): Exports {
  const now = (): number => owner.scheduler.now - owner.startedAt;
  const observers = new Map<object, (entry: Entry) => void>();
  let entries: Entry[] = [];
  const add = (entry: Entry): Entry => {
    entries.push(entry);
    for (const notify of observers.values()) notify(entry);
    return entry;
  };
  const timeOf = (mark: unknown, otherwise: number): number =>
    typeof mark === 'number'
      ? mark
      : (entries.findLast(({ name }) => name === mark)?.startTime ?? otherwise);
  const clear = (type: string) => (only?: string) => {
    entries = entries.filter(
      ({ name, entryType }) => entryType !== type || (only ?? name) !== name,
    );
  };
  const performance = {
    now,
    timeOrigin: owner.unixMs(),
    mark: (name: string) => add({ name, entryType: 'mark', startTime: now(), duration: 0 }),
    measure(name: string, from?: unknown, to?: unknown) {
      const { start = from, end = to } = Object(from);
      const startTime = timeOf(start, 0);
      return add({
        name,
        entryType: 'measure',
        startTime,
        duration: timeOf(end, now()) - startTime,
      });
    },
    ...listOf(() => entries),
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    markResourceTiming() {},
    timerify: (timed: unknown) => timed,
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
  };
  class PerformanceObserver {
    static readonly supportedEntryTypes = ['mark', 'measure'];
    readonly #callback: (list: unknown, observer: this) => void;

    constructor(callback: (list: unknown, observer: PerformanceObserver) => void) {
      this.#callback = callback;
    }

    observe({ type, entryTypes = [type] }: { type?: string; entryTypes?: unknown[] }): void {
      observers.set(this, (entry) => {
        const list = listOf(() => [entry]);
        if (entryTypes.includes(entry.entryType))
          owner.complete(0, () => this.#callback(list, this));
      });
    }

    disconnect(): void {
      observers.delete(this);
    }
  }
  const monitorEventLoopDelay = (): unknown =>
    Object.assign(realPerfHooks.createHistogram(), { enable: () => true, disable: () => true });
  return { ...realPerfHooks, performance, PerformanceObserver, monitorEventLoopDelay };
}

/** `node:v8`, with a heap of constant size. */
export function v8Module(): Exports {
  const constant = (figures: object): object =>
    Object.fromEntries(
      Object.entries(figures).map(([name, value]) => {
        if (typeof value !== 'number') return [name, value];
        return [name, name === 'heap_size_limit' ? HEAP_LIMIT_BYTES : HEAP_BYTES];
      }),
    );
  return {
    ...realV8,
    getHeapStatistics: () => constant(realV8.getHeapStatistics()),
    getHeapSpaceStatistics: () => realV8.getHeapSpaceStatistics().map(constant),
  };
}

function listOf(entries: () => readonly Entry[]) {
  return {
    getEntries: () => [...entries()],
    getEntriesByName: (wanted: string) => entries().filter(({ name }) => name === wanted),
    getEntriesByType: (wanted: string) => entries().filter(({ entryType }) => entryType === wanted),
  };
}
