import type { Logger } from '@ml/runtime';
import type { Stream } from './transport.ts';

/**
 * A *lingering close* stops writing, but keeps the socket open and discards input until the peer closes too (see
 * `ClosableStream.close`). It ends early when the peer has been silent for this long.
 */
export const LINGER_IDLE_MS = 5000;
/** A lingering close ends after this time even if the peer keeps sending. */
export const LINGER_LIMIT_MS = 30_000;
/**
 * If a connection has recently sent at most this many bytes, it need not wait for the peer when it closes. That much
 * fits in TCP's initial congestion window, so the kernel has sent it at once and holds nothing that closing could drop.
 */
export const LINGER_ABOVE_BYTES: number = 8 * 1024;

/** Closes a stream, which may be broken already. Never rejects. */
export async function closeStream(stream: Stream, log: Logger): Promise<void> {
  try {
    await stream[Symbol.asyncDispose]();
  } catch (err) {
    log.debug({ err }, 'closing a stream failed');
  }
}
