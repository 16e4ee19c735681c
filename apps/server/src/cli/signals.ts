import type { Logger } from '@ml/runtime';

/** Reports a shutdown signal. Disposing it removes the signal handlers. */
export interface StopSignal extends Disposable {
  readonly signal: AbortSignal;
}

/** What a process does for the signals that do not end it. */
export interface SignalHandlers {
  /** For SIGQUIT. */
  readonly dump?: () => void;
  /** For SIGHUP. Default: it ends the process as SIGTERM does, so that nothing stays when a terminal is closed. */
  readonly reload?: () => void;
}

/**
 * Handles signals. The first SIGINT or SIGTERM aborts the signal, the second one exits immediately with exit code
 * 1. Other signals leave the process running. S-5
 */
export function stopSignal(log: Logger, { dump = () => {}, reload }: SignalHandlers): StopSignal {
  const controller = new AbortController();
  const stop = (name: NodeJS.Signals): void => {
    if (controller.signal.aborted) {
      log.error({ signal: name }, 'asked to stop a second time: ending at once');
      process.exit(1);
    }
    log.info({ signal: name }, '=== received signal, leaving ===');
    controller.abort();
  };
  process.on('SIGINT', stop);
  process.on('SIGTERM', stop);
  process.on('SIGQUIT', dump);
  const hangUp = reload ?? stop;
  process.on('SIGHUP', hangUp);
  return {
    signal: controller.signal,
    [Symbol.dispose]() {
      process.off('SIGINT', stop);
      process.off('SIGTERM', stop);
      process.off('SIGQUIT', dump);
      process.off('SIGHUP', hangUp);
    },
  };
}
