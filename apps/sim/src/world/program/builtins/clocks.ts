import { realm } from '../node-realm.ts';
import type { SimProcess } from '../process.ts';
import type { Exports } from './host.ts';

// Taken now, because a test may install fake timers later.
const { Date: RealDate, Intl: RealIntl, AbortSignal: RealAbortSignal } = realm;
const MAX_FORMATS = 256;
const MAX_MOMENTS = 16;

/** A format with its latest results: the schedulers of all replicas ask it about the same few moments. */
interface SharedFormat {
  readonly real: Intl.DateTimeFormat;
  readonly parts: Map<number, readonly Intl.DateTimeFormatPart[]>;
}

/** Formats are slow to create and never change, so processes share them. */
const formats = new Map<string, SharedFormat>();

/** The globals that tell the time, on the clocks of a process. */
export function clocks(
  owner: SimProcess,
): Record<'Date' | 'Intl' | 'performance' | 'AbortSignal', unknown> {
  return {
    Date: dateClass(owner),
    Intl: overriding(RealIntl, { DateTimeFormat: formatClass(owner) }),
    performance: {
      timeOrigin: owner.unixMs(),
      now: () => owner.scheduler.now - owner.startedAt,
      mark() {},
      measure() {},
      clearMarks() {},
      clearMeasures() {},
      eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
    },
    AbortSignal: new Proxy(RealAbortSignal, {
      get: (real, key) =>
        key === 'timeout' ? (ms: number) => timeoutSignal(owner, ms) : Reflect.get(real, key),
    }),
  };
}

/** A copy of a namespace such as `Math`, with some members of its own. */
export function overriding(real: object, own: Exports): Exports {
  const members = Object.getOwnPropertyNames(real).map((key) => [key, Reflect.get(real, key)]);
  return { ...Object.fromEntries(members), ...own };
}

function dateClass({ unixMs }: SimProcess): unknown {
  function SimDate(...args: unknown[]): unknown {
    if (new.target === undefined) return new RealDate(unixMs()).toString();
    if (new.target === SimDate && args.length <= 1) {
      // The real constructor converts whatever it gets.
      return new RealDate(args.length === 0 ? unixMs() : (args[0] as number));
    }
    const target = new.target === SimDate ? RealDate : new.target;
    return Reflect.construct(RealDate, args.length > 0 ? args : [unixMs()], target);
  }
  const { prototype, parse, UTC } = RealDate;
  return Object.assign(SimDate, { prototype, parse, UTC, now: unixMs });
}

/** Without an argument, a real format would read the real clock. */
function formatClass({ unixMs, env }: SimProcess): unknown {
  function DateTimeFormat(locales?: string, options?: Intl.DateTimeFormatOptions): unknown {
    const key = JSON.stringify([env['TZ'], locales, options]);
    const shared = formats.get(key) ?? {
      real: new RealIntl.DateTimeFormat(locales, options),
      parts: new Map(),
    };
    if (formats.size >= MAX_FORMATS) formats.clear();
    formats.set(key, shared);
    const { real } = shared;
    return {
      __proto__: DateTimeFormat.prototype,
      format: (date: Date | number = unixMs()) => real.format(date),
      formatToParts: (date: Date | number = unixMs()) => partsOf(shared, Number(date)),
      formatRange: (from: Date, to: Date) => real.formatRange(from, to),
      formatRangeToParts: (from: Date, to: Date) => real.formatRangeToParts(from, to),
      resolvedOptions: () => real.resolvedOptions(),
    };
  }
  const { supportedLocalesOf } = RealIntl.DateTimeFormat;
  return Object.assign(DateTimeFormat, { supportedLocalesOf });
}

function partsOf({ real, parts }: SharedFormat, unixMs: number): Intl.DateTimeFormatPart[] {
  let known = parts.get(unixMs);
  if (known === undefined) {
    known = real.formatToParts(unixMs);
    if (parts.size >= MAX_MOMENTS) parts.clear();
    parts.set(unixMs, known);
  }
  return known.map(({ type, value }) => ({ type, value }));
}

function timeoutSignal(owner: SimProcess, ms: number): AbortSignal {
  const controller = new realm.AbortController();
  const message = 'The operation was aborted due to timeout';
  owner.timer(ms, () => controller.abort(new realm.DOMException(message, 'TimeoutError')));
  return controller.signal;
}
