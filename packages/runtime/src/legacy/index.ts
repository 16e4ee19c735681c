import { type TimeoutOptions, timeoutSignal } from '../abort.ts';
import type { OptionRules } from '../option-rules.ts';
import { checkOptions, namesOf, type OptionNames } from '../options.ts';
import { isRecord } from '../record.ts';
import type { Runtime } from '../runtime.ts';

export {
  /** @deprecated Use `log.child`. */
  stampedLogger,
} from '../log.ts';

/** @deprecated Use {@link timeoutSignal}. */
export async function withTimeout<T>(
  runtime: Pick<Runtime, 'timers'>,
  options: TimeoutOptions,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = timeoutSignal(runtime, options);
  try {
    return await work(limit.signal);
  } finally {
    limit[Symbol.dispose]();
  }
}

/** @deprecated Remove the call: virtual time waits for promise continuations after every event. */
export function noteAsync(): void {}

/** @deprecated Compare with the result of `decodeUtf8` of `@ml/wire`. */
export function isAsciiOf(text: string, bytes: Uint8Array, start: number, end: number): boolean {
  return (
    text.length === end - start &&
    end <= bytes.length &&
    bytes.subarray(start, end).every((byte, at) => byte < 0x80 && byte === text.charCodeAt(at))
  );
}

/** @deprecated Use `fnv1a` of `@ml/wire`, which gives other values. */
export function hashOfRange(bytes: Uint8Array, start: number, end: number): number {
  const hash = bytes
    .subarray(start, end)
    .reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), end - start);
  return hash ^ (hash >>> 16);
}

/** @deprecated Use {@link checkOptions} with `{ refuse: TypeError }`. */
export function refuseUnknownOptions<T extends object>(
  where: string,
  options: T | undefined,
  known: NoInfer<OptionNames<T>>,
): void {
  checkOptions<object>(where, options, namesOf(known), { refuse: TypeError });
}

/** The first fault of the options, if any. @deprecated Use {@link checkOptions}. */
export function validateOptions<T>(options: T, rules: NoInfer<OptionRules<T>>): string | undefined {
  if (!isRecord(options)) return 'options must be an object';
  const faults: string[] = [];
  checkOptions<object>('', options, rules, { warn: (_, message) => faults.push(message) });
  return faults[0]?.slice(': '.length);
}
