import { type Runtime, sleep } from '@ml/runtime';
import { Backoff, onAbort } from '@ml/runtime/internal';

const BACKOFF = { minMs: 100, maxMs: 30_000, maxRetries: 0 };

export interface RetryOptions {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** Called with each error, except errors that only report the abort. It must not throw. */
  readonly report: (error: unknown) => void;
  /** The reason with which the signal of a call aborts when the call has thrown. Default: the error. */
  readonly reasonFor?: (error: unknown) => unknown;
}

/**
 * Calls a program's function until it returns or the signal aborts, with a backoff. Never rejects. Each call gets a
 * signal of its own. That signal aborts when the call throws, and when `signal` aborts, even if the call has already
 * returned.
 */
export async function retry(
  run: (signal: AbortSignal) => unknown,
  { runtime, signal, report, reasonFor = (error) => error }: RetryOptions,
): Promise<void> {
  let backoff: Backoff | undefined;
  while (!signal.aborted) {
    const attempt = new AbortController();
    const link = onAbort(signal, () => attempt.abort(signal.reason));
    const startedAt = runtime.clock.now();
    try {
      await run(attempt.signal);
      return;
    } catch (error) {
      if (!isAbort(error, signal)) report(error);
      link[Symbol.dispose]();
      attempt.abort(reasonFor(error));
    }
    if (signal.aborted) return;
    backoff ??= new Backoff(BACKOFF, runtime.random);
    if (runtime.clock.now() - startedAt > BACKOFF.maxMs) backoff.reset();
    // The sleep rejects only when the signal aborts, which ends the loop.
    await sleep(runtime, backoff.nextDelayMs(), { signal }).catch(() => undefined);
  }
}

function isAbort(error: unknown, { aborted, reason }: AbortSignal): boolean {
  return aborted && (error === reason || Object(error).name === 'AbortError');
}
