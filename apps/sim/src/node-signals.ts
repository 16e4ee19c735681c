import { constants } from 'node:os';

/**
 * The kernel drops a signal that process 1 of a container has no handler for, so there `ml-sim` ends by itself. Elsewhere
 * the default action is better: it also ends a process whose event loop is busy.
 */
export function endOnSignalsAsInit(): void {
  if (process.pid !== 1) return;
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    process.on(signal, () => {
      // A command that listens for the first Ctrl-C writes its partial report.
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
    });
  }
}
