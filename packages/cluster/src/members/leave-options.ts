import { checkOptions, isRecord, type Logger } from '@ml/runtime';

/** As long as a request may take by default, so that no such caller is still waiting afterwards. */
const DEFAULT_TIMEOUT_MS = 5000;

/** Options of `Cluster.leave`. */
export interface LeaveOptions {
  /**
   * How long to wait for running handlers, for the handover of maps, counters and cached values, and for queued messages.
   * In milliseconds; 0: without limit. Default: not set, which means 5 s, and 20 s for the data handover, since this may
   * be the only copy.
   */
  readonly timeoutMs?: number | undefined;
}

/** The timeout of a leave. Never throws: a process that is shutting down should leave in any case. */
export function leaveLimitMs(options: LeaveOptions | undefined, log: Logger): number {
  // As a signal listener, `leave` gets the name of the signal.
  if (!isRecord(options)) return DEFAULT_TIMEOUT_MS;
  checkOptions<LeaveOptions>('leave', options, { timeoutMs: true });
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = options;
  if (typeof timeoutMs === 'number' && timeoutMs >= 0) return timeoutMs || Infinity;
  log.warn({ timeoutMs }, 'leave: timeoutMs must be a number from 0 up; using the default');
  return DEFAULT_TIMEOUT_MS;
}
