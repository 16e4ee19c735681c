import type { Clock } from '@ml/runtime';
import { RecentBytes } from '@ml/wire/internal';

/**
 * How long a message is remembered. That covers most retransmissions. It is also far shorter than the time for which a
 * deleted key is remembered, so a key that is written again after its deletion is not mistaken for a duplicate.
 */
const LIFETIME_MS = 2000;

/**
 * The last gossip messages that the store has merged or made. Each message arrives 8 to 16 times, and only its first copy needs a
 * merge. K-16
 */
export class RecentMessages {
  readonly #clock: Clock;
  readonly #expiries = new RecentBytes<number>();
  #agesAt = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(bytes: Uint8Array): void {
    const now = this.#clock.now();
    if (now >= this.#agesAt) {
      this.#expiries.age();
      this.#agesAt = now + LIFETIME_MS;
    }
    this.#expiries.set(bytes, now + LIFETIME_MS);
  }

  has(bytes: Uint8Array): boolean {
    const expiresAt = this.#expiries.get(bytes);
    return expiresAt !== undefined && this.#clock.now() < expiresAt;
  }
}
