import { authorization } from './authorization.ts';

/** An EventSource that sends the admin token. The browser's sends no headers, and a token in a URL would reach logs. */
export class TokenSource extends EventTarget {
  readonly #closed = new AbortController();

  constructor(url: string, token: string) {
    super();
    const ended = (): void => this.#emit('error');
    void this.#read(url, token).then(ended, ended);
  }

  close(): void {
    this.#closed.abort();
  }

  /** The node writes each event as one line with its name and one with its data. */
  async #read(url: string, token: string): Promise<void> {
    const init = { headers: authorization(token), signal: this.#closed.signal };
    const { ok, body } = await fetch(url, init);
    if (!ok || body === null) return;
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    this.#emit('open');
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const events = (rest + chunk.value).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) {
        const [, type, data] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
        if (type !== undefined) this.#emit(type, data);
      }
    }
  }

  #emit(type: string, data = ''): void {
    if (!this.#closed.signal.aborted) this.dispatchEvent(new MessageEvent(type, { data }));
  }
}
