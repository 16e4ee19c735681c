import { addReader, type StreamEvent, type Subscription } from './stream-hub.ts';

/** Undefined if the browser has none, or it cannot start. This tab then has its own connections. */
let worker = startWorker();

/**
 * Calls the handlers with the data of server-sent events, until the signal aborts. The stream can start anew at any time,
 * which `open` reports. After an `error` it is opened again.
 */
export function readStream(
  source: Omit<Subscription, 'types'>,
  handlers: Readonly<Record<string, (data: string) => void>>,
  signal: AbortSignal,
): void {
  const subscription = { ...source, types: Object.keys(handlers) };
  let port: MessagePort | undefined;
  const stop = (): void => {
    if (port === undefined) return;
    port.onmessage = null;
    port.postMessage('stop');
    port = undefined;
  };
  const start = (): void => {
    stop();
    const { port1, port2 } = new MessageChannel();
    port = port1;
    port.onmessage = ({ data: event }: MessageEvent<StreamEvent>) =>
      handlers[event.type]?.(event.data);
    if (worker === undefined) addReader(subscription, port2);
    else worker.port.postMessage(subscription, [port2]);
  };
  start();
  signal.addEventListener('abort', stop);
  worker?.addEventListener('error', start, { signal });
  // The worker cannot tell that a tab is closed or frozen.
  addEventListener('pagehide', stop, { signal });
  addEventListener('pageshow', ({ persisted }) => persisted && start(), { signal });
  document.addEventListener('freeze', stop, { signal });
  document.addEventListener('resume', start, { signal });
}

function startWorker(): SharedWorker | undefined {
  try {
    const started = new SharedWorker(new URL('./stream-worker.ts', import.meta.url));
    started.addEventListener('error', () => {
      worker = undefined;
    });
    return started;
  } catch (_unavailable) {
    return undefined;
  }
}
