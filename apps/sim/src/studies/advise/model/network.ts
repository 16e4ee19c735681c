import type { Conditions } from '../conditions.ts';

/** TCP's first retransmission of a SYN and of data. Each further one takes twice as long. */
const SYN_RETRY_MS = 1000;
const DATA_RETRY_MS = 200;
const MAX_RETRIES = 6;
/** dskit's defaults: -memberlist.packet-dial-timeout, max-concurrent-writes and acquire-writer-timeout. */
const DIAL_TIMEOUT_MS = 2000;
const WRITERS = 3;
const ACQUIRE_TIMEOUT_MS = 250;
/** Latencies vary by this share, as in the simulated cluster. */
const JITTER = 0.2;

/** A uniform number in [0, 1). */
export type Uniform = () => number;

/** Packets over TCP, which loss delays. In dskit each opens a connection, and a few writers share that work. */
export class ModelNetwork {
  /** Packets that found no free writer in time. */
  dropped: number = 0;
  readonly #conditions: Conditions;
  readonly #uniform: Uniform;
  /** When each writer of each member is free again. */
  readonly #freeAt: Float64Array;

  constructor(conditions: Conditions, uniform: Uniform) {
    this.#conditions = conditions;
    this.#uniform = uniform;
    this.#freeAt = new Float64Array(conditions.nodes * WRITERS);
  }

  /** When a packet arrives. Infinity if it is lost. */
  arrivalOf(from: number, to: number, now: number): number {
    const { zones, rttMs, zoneRttMs, grafana } = this.#conditions;
    const oneWayMs = (from % zones === to % zones ? rttMs : zoneRttMs) / 2;
    const sentAt = grafana ? this.#connectedAt(from, now, oneWayMs) : now;
    return sentAt + this.#vary(oneWayMs) + this.#retries(DATA_RETRY_MS);
  }

  /** When the connection for a packet is open. Infinity if it never is. */
  #connectedAt(member: number, now: number, oneWayMs: number): number {
    const connectMs = this.#retries(SYN_RETRY_MS) + this.#vary(2 * oneWayMs);
    const start = this.#acquireWriter(member, now, Math.min(connectMs, DIAL_TIMEOUT_MS));
    return connectMs > DIAL_TIMEOUT_MS ? Number.POSITIVE_INFINITY : start + connectMs;
  }

  /** When a writer starts on the packet. Infinity if none is free in time. */
  #acquireWriter(member: number, now: number, busyMs: number): number {
    const freeAt = this.#freeAt;
    let writer = member * WRITERS;
    for (let other = writer + 1; other < (member + 1) * WRITERS; other++) {
      if ((freeAt[other] ?? 0) < (freeAt[writer] ?? 0)) writer = other;
    }
    const start = Math.max(now, freeAt[writer] ?? 0);
    if (start - now > ACQUIRE_TIMEOUT_MS) {
      this.dropped++;
      return Number.POSITIVE_INFINITY;
    }
    freeAt[writer] = start + busyMs;
    return start;
  }

  #vary(ms: number): number {
    return ms * (1 - JITTER + 2 * JITTER * this.#uniform());
  }

  #retries(firstMs: number): number {
    const { loss } = this.#conditions;
    let delayMs = 0;
    for (let retry = 0; loss > 0 && retry < MAX_RETRIES && this.#uniform() < loss; retry++) {
      delayMs += firstMs * 2 ** retry;
    }
    return delayMs;
  }
}
