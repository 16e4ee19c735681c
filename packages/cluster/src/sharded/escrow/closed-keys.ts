/** Beyond this many, all keys count as closed until the last of these opens. */
export const MAX_CLOSED_KEYS = 20_000;
/** A key must not open before its window ends at the owner, whose clock may run slower. */
const CLOCK_RATE_MARGIN = 1.05;

/** The keys that this member may not spend its share of. Closing too many, or for too long, only costs speed. */
export class ClosedKeys {
  readonly #until = new Map<string, number>();
  #allUntil = 0;
  #lastUntil = 0;

  has(key: string, now: number): boolean {
    return now < this.#allUntil || now < (this.#until.get(key) ?? 0);
  }

  /** @param key undefined: all keys @param leftMs of the window, by the owner's clock */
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

  /** Frees the keys that were closed first, if they are open again. */
  sweep(now: number): void {
    for (const [key, until] of this.#until) {
      if (until > now) return;
      this.#until.delete(key);
    }
  }
}
