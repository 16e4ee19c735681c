import { type Frame, INDEX_BYTES, MAX_BODY_BYTES } from './frames.ts';

/**
 * A packet older than this is not resent, because its content may be stale. That matters most for an observer, a member
 * that only watches a cluster: it must not bring old data back into the cluster. K-65
 */
const MAX_AGE_MS = 3000;
const MAX_PACKETS = 4096;

/** The last packets that a connection has sent: at most 3 s, 4096 packets and 1 MiB of them. */
export class ResendBuffer {
  /** The number of packets so far. */
  count = 0;
  readonly #packets: { readonly bytes: Uint8Array; readonly sentAt: number }[] = [];
  #bytes = 0;

  add(now: number, bytes: Uint8Array): void {
    this.count += 1;
    this.#packets.push({ bytes, sentAt: now });
    this.#bytes += INDEX_BYTES + bytes.length;
    this.#prune(now);
  }

  recentCount(now: number): number {
    this.#prune(now);
    return this.#packets.length;
  }

  recentBytes(now: number): number {
    this.#prune(now);
    return this.#bytes;
  }

  frames(now: number): readonly Frame[] {
    this.#prune(now);
    const first = this.count - this.#packets.length;
    return this.#packets.map(({ bytes }, at) => ({ type: 'resent', index: first + at, bytes }));
  }

  #prune(now: number): void {
    const packets = this.#packets;
    for (let oldest = packets[0]; oldest !== undefined; oldest = packets[0]) {
      const isFull = packets.length > MAX_PACKETS || this.#bytes > MAX_BODY_BYTES;
      if (!isFull && now - oldest.sentAt <= MAX_AGE_MS) return;
      packets.shift();
      this.#bytes -= INDEX_BYTES + oldest.bytes.length;
    }
  }
}
