import { open } from './api.ts';

const RETRY_MS = 1000;

/** As `readStream`, with the admin token. An EventSource sends no headers, and a token in a URL would reach logs. */
export function readStreamWithToken(
  url: string,
  handlers: Readonly<Record<string, (data: string) => void>>,
  signal: AbortSignal,
): void {
  const onEvent = (type: string, data: string): void => handlers[type]?.(data);
  const ended = (): void => {
    if (signal.aborted) return;
    onEvent('error', '');
    setTimeout(() => readStreamWithToken(url, handlers, signal), RETRY_MS);
  };
  void readEvents(url, onEvent, signal).then(ended, ended);
}

/** The node writes each event as one line with its name and one with its data. */
async function readEvents(
  url: string,
  onEvent: (type: string, data: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const reader = (await open(url, signal)).body?.pipeThrough(new TextDecoderStream()).getReader();
  onEvent('open', '');
  let rest = '';
  for (let chunk = await reader?.read(); chunk?.done === false; chunk = await reader?.read()) {
    const events = (rest + chunk.value).split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events) {
      const [, type, data = ''] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
      if (type !== undefined) onEvent(type, data);
    }
  }
}
