import type { Clock } from '@ml/runtime';
import { sameBytes } from '@ml/wire';

const MAX_MESSAGES = 32;
const MAX_MESSAGE_BYTES = 8192;
/** Long enough for most retransmissions, and far shorter than a deleted key is remembered. */
const LIFETIME_MS = 2000;

/** The last gossip messages that changed the store. Each arrives about eight times, and only the first needs a merge. K-16 */
export class RecentMessages {
  readonly #clock: Clock;
  /** Newest first. */
  readonly #messages: { readonly bytes: Uint8Array; readonly expiresAt: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(bytes: Uint8Array): void {
    if (bytes.length > MAX_MESSAGE_BYTES) return;
    const now = this.#clock.now();
    const messages = this.#messages;
    // The memory of the oldest is reused: an allocation costs as much as merging a heartbeat.
    const spare = messages.length >= MAX_MESSAGES ? messages.pop()?.bytes.buffer : undefined;
    const fits = spare !== undefined && spare.byteLength >= bytes.length;
    const copy = new Uint8Array(fits ? spare : new ArrayBuffer(bytes.length), 0, bytes.length);
    copy.set(bytes);
    messages.unshift({ bytes: copy, expiresAt: now + LIFETIME_MS });
    while ((messages.at(-1)?.expiresAt ?? now) < now) messages.pop();
  }

  has(bytes: Uint8Array): boolean {
    const found = this.#messages.find((message) => sameBytes(message.bytes, bytes));
    return found !== undefined && this.#clock.now() < found.expiresAt;
  }
}
