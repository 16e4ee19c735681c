import { type TimeoutOptions, throwIfAborted, timeoutSignal } from '../abort.ts';
import { assert } from '../errors.ts';
import type { Random } from '../random.ts';
import type { ReadOptions } from '../readers.ts';
import type { Runtime } from '../runtime.ts';
import { sleep } from '../sleep.ts';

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

/** @deprecated See {@link Backoff}. */
export interface BackoffOptions {
  readonly minMs: number;
  readonly maxMs: number;
  /** 0: no limit. */
  readonly maxRetries: number;
}

/** Exponential backoff with jitter, as in dskit. @deprecated Use {@link sleep} in a loop, or a retry library. */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Random;
  #retries = 0;
  #factor = 1;

  constructor(options: BackoffOptions, random: Random) {
    const { minMs, maxMs, maxRetries } = options;
    assert(minMs >= 0 && maxMs >= 0, `a backoff cannot go from ${minMs} ms to ${maxMs} ms`);
    assert(Number.isInteger(maxRetries) && maxRetries >= 0, `maxRetries cannot be ${maxRetries}`);
    this.#options = options;
    this.#random = random;
  }

  get ongoing(): boolean {
    return this.#options.maxRetries === 0 || this.#retries < this.#options.maxRetries;
  }

  get retries(): number {
    return this.#retries;
  }

  nextDelayMs(): number {
    const { minMs, maxMs } = this.#options;
    const lowMs = Math.min(minMs * this.#factor, maxMs);
    const highMs = Math.min(2 * lowMs, maxMs);
    if (highMs > 0 && highMs < maxMs) this.#factor *= 2;
    this.#retries++;
    return lowMs + this.#random.float() * (highMs - lowMs);
  }

  async wait(runtime: Pick<Runtime, 'timers'>, options: ReadOptions = {}): Promise<void> {
    throwIfAborted(options.signal, 'waiting for the next attempt');
    const delayMs = this.nextDelayMs();
    if (this.ongoing) await sleep(runtime, delayMs, options);
  }

  reset(): void {
    this.#retries = 0;
    this.#factor = 1;
  }
}
