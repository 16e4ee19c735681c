import { timeoutSignal } from './abort.ts';
import { MlError } from './errors.ts';
import { checkOptions } from './options.ts';
import type { Runtime } from './runtime.ts';
import { sleep } from './sleep.ts';

/** How often {@link untilReady} looks. */
const POLL_MS = 100;
const DEFAULT_TIMEOUT_MS = 60_000;

/** How long to wait until something is ready. */
export interface ReadyOptions {
  /** Milliseconds until the wait ends with a {@link NotReadyInTimeError}; 0: never. Default 1 minute. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait with its reason. The signal of `AbortSignal.timeout()` ends it as {@link timeoutMs} does. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Something was not ready before the timeout. The message says what it was waiting for. Nothing was stopped: it may
 * become ready later.
 */
export class NotReadyInTimeError extends MlError<'ML_NOT_READY_IN_TIME'> {
  constructor(waitingFor: string, options?: ErrorOptions) {
    super('ML_NOT_READY_IN_TIME', `not ready when the time was up: ${waitingFor}`, options);
  }
}

/**
 * Resolves when `waitingFor` returns nothing; polls every 100 ms. Rejects if `waitingFor` throws.
 * @throws {NotReadyInTimeError}
 */
export async function untilReady(
  runtime: Pick<Runtime, 'timers'>,
  waitingFor: () => string | undefined | Promise<string | undefined>,
  options: ReadyOptions = {},
): Promise<void> {
  checkOptions('ready', options, { timeoutMs: true, signal: true });
  const { timeoutMs: limitMs = DEFAULT_TIMEOUT_MS, signal } = options;
  let missing: string | undefined;
  const wait = { limitMs, what: 'getting ready', signal, waitingFor: () => missing };
  using limit = timeoutSignal(runtime, wait);
  for (;;) {
    missing = await waitingFor();
    if (missing === undefined) return;
    try {
      await sleep(runtime, POLL_MS, { signal: limit.signal });
    } catch (cause) {
      const isTimeout = cause instanceof Error && cause.name === 'TimeoutError';
      throw isTimeout ? new NotReadyInTimeError(missing, { cause }) : cause;
    }
  }
}
