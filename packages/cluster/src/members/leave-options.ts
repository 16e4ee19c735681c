import { optionRules } from '@ml/runtime/internal';
import { checkStopOptions } from '../arguments.ts';

/** Equal to the default timeout of a request, so that no caller with that default is still waiting after a leave. */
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
