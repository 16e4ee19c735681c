import type { Runtime } from '@ml/runtime';
import { Backlog } from '../backlog.ts';

/**
 * How long a backlog may last before the queued connections are reset. Gossip brings about 15 packets a second, which
 * fill the kernel's queue of 1024 in a little over a minute.
 */
const SHED_INTERVAL_MS = 30_000;

/**
 * Watches the kernel's accept queue while this process is busy. If peers open a connection for each packet, that queue
 * may never drain. Once it is full, the kernel ignores new connections, so a dskit peer's dial hangs until its timeout
 * of 2 s. dskit sends only three packets at a time, so that also holds up its packets to other members. To prevent
 * this, the waiting connections are reset (load shedding) before the queue is full. T-54
 */
export class AcceptQueue {
  readonly #runtime: Runtime;
  readonly #backlog: Backlog;
  readonly #shed: () => void;
  readonly #sockets: () => number;
  #windowStartedAt = 0;
  #windowStartTurn = 0;
  #accepted = 0;
  #streams = 0;

  /**
   * @param shed resets all connections that wait
   * @param sockets how many sockets listen on the port
   */
  constructor(runtime: Runtime, shed: () => void, sockets: () => number) {
    this.#runtime = runtime;
    this.#backlog = new Backlog(runtime, 1);
    this.#shed = shed;
    this.#sockets = sockets;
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
      // Each socket gives at most one connection in a turn. While most sockets give none, their queues stay short.
      const turns = this.#backlog.fullTurns - this.#windowStartTurn;
      const isSaturated = 2 * this.#accepted >= turns * this.#sockets();
      // Resets the queue only if most of the recently accepted connections carried packets. If most were streams, the
      // backlog comes from a burst of joins, and drains by itself.
      if (isSaturated && 2 * this.#streams < this.#accepted) this.#shed();
    }
    this.#windowStartedAt = now;
    this.#windowStartTurn = this.#backlog.fullTurns;
    this.#accepted = 0;
    this.#streams = 0;
  }

  /**
   * Records that an accepted connection has turned out to be a stream. Streams are counted because resetting them costs
   * more: gossip repeats a lost packet, but a reset stream makes its exchange fail.
   */
  onStream(): void {
    this.#streams += 1;
  }
}
