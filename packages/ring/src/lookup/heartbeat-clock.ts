import type { Clock } from '@ml/runtime';

/** A heartbeat timeout has room for this share of lag, so it need not delay the detection of a crash. */
const TOLERATED_SHARE = 1 / 4;
/** A replica that is further behind says nothing about who is healthy, and lookups should fail. */
const MAX_HOLD_MS = 60_000;

/**
 * The wall clock by which heartbeats age. It is held back while this process is behind the store, or heartbeats that wait
 * unread would make their instances look unhealthy. R-90
 */
export class HeartbeatClock implements Clock {
  readonly #clock: Clock;
  readonly #behindMs: () => number;
  readonly #toleratedMs: number;
  #readAtUnixMs = 0;
  #unixMs = 0;

  constructor(clock: Clock, behindMs: () => number, heartbeatTimeoutMs: number) {
    this.#clock = clock;
    this.#behindMs = behindMs;
    this.#toleratedMs = heartbeatTimeoutMs * TOLERATED_SHARE;
  }

  now(): number {
    return this.#clock.now();
  }

  unixMs(): number {
    const nowUnixMs = this.#clock.unixMs();
    if (nowUnixMs !== this.#readAtUnixMs) this.#advance(nowUnixMs);
    return this.#unixMs;
  }

  #advance(nowUnixMs: number): void {
    const holdMs = Math.min(MAX_HOLD_MS, Math.ceil(this.#behindMs() - this.#toleratedMs));
    this.#readAtUnixMs = nowUnixMs;
    // It goes back only with the wall clock, or a crashed instance would become healthy again when a spike begins.
    this.#unixMs = Math.min(nowUnixMs, Math.max(this.#unixMs, nowUnixMs - holdMs));
  }
}
