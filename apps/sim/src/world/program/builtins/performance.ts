import realPerfHooks from 'node:perf_hooks';
import realV8 from 'node:v8';
import { share } from '../node-patches.ts';
import type { Exports, Host } from './host.ts';
import { baseModule } from './refusal.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
}

const HEAP_BYTES = 2 ** 24;
const HEAP_LIMIT_BYTES = 2 ** 32;

/** `node:perf_hooks` in virtual time. Computation takes none, so the event loop never lags, and no collection is seen. */
export function perfHooksModule(host: Host): Exports {
  const { owner } = host;
  const now = (): number => owner.uptimeMs();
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
  const PerformanceMark = new Proxy(share(realPerfHooks.PerformanceMark), {
    construct: (real, [name, options], newTarget) =>
      Reflect.construct(
        real,
        [name, { ...options, startTime: options?.startTime ?? now() }],
        newTarget,
      ),
  });
  const createHistogram = (options?: realPerfHooks.CreateHistogramOptions): unknown => {
    const histogram = realPerfHooks.createHistogram(options);
    let lastMs: number | undefined;
    const recordDelta = (): void => {
      if (lastMs !== undefined) histogram.record(Math.max(1, Math.round((now() - lastMs) * 1e6)));
      lastMs = now();
    };
    return Object.assign(histogram, { recordDelta });
  };
  const monitorEventLoopDelay = (): unknown =>
    Object.assign(realPerfHooks.createHistogram(), { enable: () => true, disable: () => true });
  const { timerify, eventLoopUtilization } = performance;
  return {
    ...baseModule(host, 'perf_hooks'),
    ...{
      performance,
      PerformanceMark,
      PerformanceObserver,
      createHistogram,
      monitorEventLoopDelay,
    },
    ...('timerify' in realPerfHooks && { timerify, eventLoopUtilization }),
  };
}

/** `node:v8`, with a heap of constant size. */
export function v8Module(host: Host): Exports {
  const constant = (figures: object): object =>
    Object.fromEntries(
      Object.entries(figures).map(([name, value]) => {
        if (typeof value !== 'number') return [name, value];
        return [name, name === 'heap_size_limit' ? HEAP_LIMIT_BYTES : HEAP_BYTES];
      }),
    );
  return {
    ...baseModule(host, 'v8'),
    // These would act on the real process, and change no result of a program.
    ...{
      setFlagsFromString() {},
      setHeapSnapshotNearHeapLimit() {},
      takeCoverage() {},
      stopCoverage() {},
    },
    startupSnapshot: { isBuildingSnapshot: () => false },
    getHeapCodeStatistics: () => constant(realV8.getHeapCodeStatistics()),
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
