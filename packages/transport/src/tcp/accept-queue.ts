import type { Runtime } from '@ml/runtime';
import { Backlog } from '../backlog.ts';

/**
 * How long a backlog may last before the queued connections are reset. Gossip brings about 15 packets a second, which
 * fill the kernel's queue of 1024 in a little over a minute.
 */
const SHED_INTERVAL_MS = 30_000;

/**
 * The kernel's accept queue of a busy process. If peers open a connection for each packet, the queue never drains. A
 * full queue drops SYNs, and each packet then blocks one of a dskit peer's three writers for 2 s. So the waiting
 * connections are reset (load shedding) before the queue is full. T-54
 */
export class AcceptQueue {
  readonly #runtime: Runtime;
  readonly #backlog: Backlog;
  readonly #shed: () => void;
  #windowStartedAt = 0;
  #accepted = 0;
  #streams = 0;

  /** @param shed resets all connections that wait */
  constructor(runtime: Runtime, shed: () => void) {
    this.#runtime = runtime;
    this.#backlog = new Backlog(runtime, 1);
    this.#shed = shed;
  }

  /** As {@link Backlog.since}. */
  get backlogSince(): number | undefined {
    return this.#backlog.since;
  }

  /** How long the newest accepted connection may have waited. */
  get waitedMs(): number {
    const now = this.#runtime.clock.now();
    return now - (this.backlogSince ?? now);
  }

  onAccept(): void {
    const now = this.#runtime.clock.now();
    this.#backlog.take();
    this.#accepted += 1;
    if (this.backlogSince !== undefined) {
      if (now - this.#windowStartedAt < SHED_INTERVAL_MS) return;
      // Sheds only if most connections are packets. A backlog of streams comes from a burst of joins, and drains by
      // itself.
      if (2 * this.#streams < this.#accepted) this.#shed();
    }
    this.#windowStartedAt = now;
    this.#accepted = 0;
    this.#streams = 0;
  }

  /**
   * Records that an accepted connection has turned out to be a stream. Unlike a connection for packets, a stream has no
   * fallback if it is reset.
   */
  onStream(): void {
    this.#streams += 1;
  }
}
