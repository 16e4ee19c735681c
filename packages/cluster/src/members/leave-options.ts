import { optionRules } from '@ml/runtime/internal';
import { checkStopOptions } from '../arguments.ts';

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

/** @throws {ClusterOptionsError} */
export function checkLeaveOptions(given: LeaveOptions | undefined): LeaveOptions {
  return checkStopOptions('leave', given, { timeoutMs: optionRules.nonNegative });
}

export function leaveLimitMs({ timeoutMs = DEFAULT_TIMEOUT_MS }: LeaveOptions): number {
  return timeoutMs || Infinity;
}
