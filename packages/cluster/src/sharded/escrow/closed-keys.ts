/**
 * The most keys that are tracked one by one. Beyond it, every key counts as closed until the last of their windows
 * ends.
 */
export const MAX_CLOSED_KEYS = 20_000;
/**
 * Lengthens each closure, because the owner's clock may run slower than ours, and its window would then still be open.
 */
const CLOCK_RATE_MARGIN = 1.05;

/**
 * The *closed* keys: those so near their limit that this member must send each hit to the key's owner, instead of
 * allowing it from its own share. Closing too many keys, or for too long, costs round trips but never allows too many
 * hits.
 */
export class ClosedKeys {
  readonly #until = new Map<string, number>();
  #allUntil = 0;
  #lastUntil = 0;

  has(key: string, now: number): boolean {
    return now < this.#allUntil || now < (this.#until.get(key) ?? 0);
  }

  /**
   * Closes a key until its rate-limit window ends.
   * @param key undefined closes all keys
   * @param leftMs the time that is left of the window, by the owner's clock
   */
  close(key: string | undefined, leftMs: number, now: number): void {
    const until = now + leftMs * CLOCK_RATE_MARGIN;
    this.#lastUntil = Math.max(this.#lastUntil, until);
    if (this.#until.size >= MAX_CLOSED_KEYS) this.sweep(now);
    if (key === undefined || this.#until.size >= MAX_CLOSED_KEYS) {
      this.#allUntil = this.#lastUntil;
      this.#until.clear();
    } else if (until > (this.#until.get(key) ?? 0)) {
      // Keeps the map roughly in the order of expiry.
      this.#until.delete(key);
      this.#until.set(key, until);
    }
  }

  /** Removes the expired entries from the start of the map. It stops at the first key that is still closed. */
  sweep(now: number): void {
    for (const [key, until] of this.#until) {
      if (until > now) return;
      this.#until.delete(key);
    }
  }
}
