import { weightOf } from './frames.ts';

/** Long enough to replace a silent connection. An older packet is not resent, as its news may be stale. */
const MAX_AGE_MS = 5000;
const MAX_BYTES = 1024 * 1024;

/** The last gossip packets for a member, which its next connection sends. Gossip is idempotent, so duplicates do no harm. */
export class RecentPackets {
  readonly #packets: { readonly frame: Uint8Array; readonly at: number }[] = [];
  #bytes = 0;

  add(now: number, frame: Uint8Array): void {
    this.#packets.push({ frame, at: now });
    this.#bytes += weightOf(frame);
    this.#prune(now);
  }

  frames(now: number): readonly Uint8Array[] {
    this.#prune(now);
    return this.#packets.map(({ frame }) => frame);
  }

  #prune(now: number): void {
    for (let [oldest] = this.#packets; oldest !== undefined; [oldest] = this.#packets) {
      if (this.#bytes <= MAX_BYTES && now - oldest.at <= MAX_AGE_MS) return;
      this.#packets.shift();
      this.#bytes -= weightOf(oldest.frame);
    }
  }
}
