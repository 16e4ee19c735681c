import type { Clock } from '@ml/runtime';
import { crc32, sameBytes } from '@ml/wire';

/** Members that start together also send their heartbeats together. */
const MAX_MESSAGES = 128;
const MAX_MESSAGE_BYTES = 8192;
/** Long enough for most retransmissions, and far shorter than a deleted key is remembered. */
const LIFETIME_MS = 2000;

/** The last gossip messages that changed the store. Each arrives about eight times, and only the first needs a merge. K-16 */
export class RecentMessages {
  readonly #clock: Clock;
  /** By checksum, oldest first. */
  readonly #messages = new Map<
    number,
    { readonly bytes: Uint8Array; readonly expiresAt: number }
  >();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(bytes: Uint8Array): void {
    if (bytes.length > MAX_MESSAGE_BYTES) return;
    const now = this.#clock.now();
    const messages = this.#messages;
    // The memory of the oldest is reused: an allocation costs as much as merging a heartbeat.
    let spare: ArrayBufferLike | undefined;
    for (const [key, oldest] of messages) {
      if (messages.size < MAX_MESSAGES && oldest.expiresAt > now) break;
      messages.delete(key);
      spare = oldest.bytes.buffer;
    }
    if (spare === undefined || spare.byteLength < bytes.length)
      spare = new ArrayBuffer(bytes.length);
    const copy = new Uint8Array(spare, 0, bytes.length);
    copy.set(bytes);
    messages.set(keyOf(bytes), { bytes: copy, expiresAt: now + LIFETIME_MS });
  }

  has(bytes: Uint8Array): boolean {
    if (bytes.length > MAX_MESSAGE_BYTES) return false;
    const found = this.#messages.get(keyOf(bytes));
    return (
      found !== undefined && this.#clock.now() < found.expiresAt && sameBytes(found.bytes, bytes)
    );
  }
}

/** Signed, because V8 boxes larger numbers. */
function keyOf(bytes: Uint8Array): number {
  return crc32(bytes) | 0;
}
