import { TokenSource } from './token-source.ts';

/** A browser has six HTTP/1.1 connections to a host for all its tabs, and requests need some of them. */
const MAX_STREAMS = 4;
/** How often a broken stream is opened again. If there are too many streams, they take turns at this interval. */
const RETRY_MS = 1000;

/** What a tab sends to start reading. Any later message ends that. */
export interface Subscription {
  readonly url: string;
  /** The admin token, if the stream needs it. */
  readonly token?: string | undefined;
  /** The names of the events. */
  readonly types: readonly string[];
}

/** What a tab receives. */
export interface StreamEvent {
  readonly type: string;
  readonly data: string;
}

interface Stream extends Subscription {
  readonly readers: Set<MessagePort>;
  source?: EventTarget & { close(): void };
}

/** By URL and token. The one that was opened longest ago comes first. */
const streams = new Map<string, Stream>();

setInterval(() => {
  const waiting = [...streams.values()].filter(({ source }) => source === undefined);
  for (const stream of waiting.slice(0, MAX_STREAMS / 2)) connect(stream);
}, RETRY_MS);

/** Sends server-sent events to a reader. All readers of a URL share one connection. */
export function addReader(subscription: Subscription, reader: MessagePort): void {
  const stream: Stream = streams.get(nameOf(subscription)) ?? {
    readers: new Set(),
    ...subscription,
  };
  stream.readers.add(reader);
  reader.onmessage = () => {
    reader.close();
    stream.readers.delete(reader);
    if (stream.readers.size > 0) return;
    disconnect(stream);
    streams.delete(nameOf(stream));
  };
  // A stream begins with the current state, which the new reader needs.
  connect(stream);
}

function connect(stream: Stream): void {
  disconnect(stream);
  const open = [...streams.values()].filter(({ source }) => source !== undefined);
  for (const oldest of open.slice(0, 1 - MAX_STREAMS)) disconnect(oldest);
  streams.delete(nameOf(stream));
  streams.set(nameOf(stream), stream);
  const { url, token } = stream;
  stream.source = token ? new TokenSource(url, token) : new EventSource(url);
  stream.source.addEventListener('error', () => disconnect(stream));
  for (const type of stream.types) {
    stream.source.addEventListener(type, (event) => {
      const data = event instanceof MessageEvent ? event.data : '';
      for (const reader of stream.readers) reader.postMessage({ type, data } satisfies StreamEvent);
    });
  }
}

function disconnect(stream: Stream): void {
  stream.source?.close();
  stream.source = undefined;
}

function nameOf({ url, token = '' }: Subscription): string {
  return `${url} ${token}`;
}
