import { abortReason, type Logger, onAbort } from '@ml/runtime';
import { closeStream, type Stream } from '@ml/transport';
import type { StreamDecoder, StreamProgress } from './wire/index.ts';

/** A message, or why there is none. */
export type StreamResult = Exclude<StreamProgress, { readonly type: 'more' }>;

/** Reads one message. `push` gives a chunk to the decoder. */
export async function readMessage(
  stream: Stream,
  decoder: StreamDecoder,
  push: (chunk: Uint8Array) => StreamProgress,
): Promise<StreamResult> {
  const chunks = stream.source[Symbol.asyncIterator]();
  for (;;) {
    const chunk = await chunks.next();
    const progress = chunk.done === true ? decoder.end() : push(chunk.value);
    if (progress.type !== 'more') return progress;
  }
}

/** Closes the stream when the signal aborts before the work is done, and throws the reason of the signal. */
export async function cutOnAbort<T>(
  stream: Stream,
  options: { readonly signal: AbortSignal; readonly what: string; readonly log: Logger },
  work: () => Promise<T>,
): Promise<T> {
  const { signal, what, log } = options;
  using _link = onAbort(signal, () => void closeStream(stream, log));
  try {
    return await work();
  } catch (error) {
    throw signal.aborted ? abortReason(signal, what) : error;
  }
}
