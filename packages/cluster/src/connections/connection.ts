import type { Runtime } from '@ml/runtime';
import { closeStream } from '@ml/transport/internal';
import type { Health } from '../liveness/health.ts';
import { afterPoll } from '../liveness/timers.ts';
import type { Dialled } from './dial.ts';
import { bytesFrame, FRAME, joinFrames, valueFrame, weightOf } from './frames.ts';
import type { SendQueue } from './send-queue.ts';

/**
 * A connection is *overdue* when an acknowledgement has been outstanding for this long. This includes the time for
 * which the receiver delays acknowledgements.
 */
const OVERDUE_MS = 1400;
/**
 * How often a connection is checked. When a check has no answer until the next one, it is closed: firewalls forget
 * connections, and then nothing arrives and nothing fails.
 */
export const CHECK_INTERVAL_MS = 30_000;
/** The interval of checks if nothing was sent since the last one. Large clusters have many such idle connections. */
const IDLE_CHECK_INTERVAL_MS = 4 * CHECK_INTERVAL_MS;
/** The bytes that may be written to the socket without waiting for earlier writes, while event-loop turns are long. */
const BUSY_WRITING_BYTES = 1024 * 1024;

const CHECK = bytesFrame(FRAME.check, new Uint8Array(0));

export interface ConnectionOptions {
  readonly dialled: Dialled;
  readonly queue: SendQueue;
  /** Identifies the numbering of `queue`. */
  readonly session: number;
  readonly runtime: Runtime;
  readonly health: Health;
  /** The id of the member. */
  readonly to: string;
  /** Called when the connection has become overdue, or the other side has closed it. */
  readonly onTrouble: () => void;
}

/** One connection to a member: writes the queue and gossip packets, and reads acknowledgements. */
export class Connection implements Disposable {
  /** The member that relays it, if one does. */
  readonly via: string | undefined;
  readonly #options: ConnectionOptions;
  /** Frames that have no number, and so no acknowledgement. They overtake the queue. */
  #unnumbered: Uint8Array[] = [];
  #unnumberedBytes = 0;
  /** The bytes of the batches that are being written. */
  #writingBytes = 0;
  #isScheduled: boolean = false;
  #isOpen: boolean = true;
  #isOverdue: boolean = false;
  /** Since when an acknowledgement has been outstanding. */
  #owedSince: number | undefined;
  #overdueTimer: Disposable | undefined;
  #checkedAt: number;
  #isCheckAnswered: boolean = true;
  /** Whether something was sent since the last check. */
  #isUsed: boolean = false;

  constructor(options: ConnectionOptions) {
    const { dialled, queue, session, runtime } = options;
    this.#options = options;
    this.via = dialled.via;
    this.#checkedAt = runtime.clock.now();
    queue.rewind();
    this.sendUnnumbered(valueFrame(FRAME.resume, [session, queue.acknowledged]));
    void this.#read();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Open and not overdue. */
  get isHealthy(): boolean {
    return this.#isOpen && !this.#isOverdue;
  }

  /** The bytes that would be written before a frame that is queued now. */
  get backlogBytes(): number {
    return this.#options.queue.unsentBytes + this.#unnumberedBytes + this.#writingBytes;
  }

  sendUnnumbered(frame: Uint8Array): void {
    this.#unnumbered.push(frame);
    this.#unnumberedBytes += weightOf(frame);
    this.flush();
  }

  /**
   * Writes what is queued, in a microtask, so that all messages of one synchronous run of the program share a write.
   */
  flush(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    void Promise.resolve().then(() => {
      this.#isScheduled = false;
      this.#write();
    });
  }

  /** Asks for an answer, so that a broken link becomes overdue although no message is sent. */
  check(): void {
    // A failed write also fails the read loop, which handles it.
    this.#options.dialled.stream.write(CHECK).catch(() => {});
    this.#expectAnswer();
  }

  /** Makes the link dial another connection, which replaces this one if the member answers there first. */
  markOverdue(): void {
    this.#isOverdue = true;
    this.#options.onTrouble();
  }

  /** To be called every {@link CHECK_INTERVAL_MS}. */
  checkRegularly(now: number): void {
    if (!this.#isCheckAnswered) this.#fail();
    else if (this.#isUsed || now - this.#checkedAt >= IDLE_CHECK_INTERVAL_MS) {
      this.#isCheckAnswered = false;
      this.#isUsed = false;
      this.#checkedAt = now;
      this.check();
    }
  }

  [Symbol.dispose](): void {
    if (!this.#isOpen) return;
    const { dialled, runtime } = this.#options;
    this.#isOpen = false;
    this.#overdueTimer?.[Symbol.dispose]();
    void closeStream(dialled.stream, runtime.log);
  }

  #write(): void {
    const { dialled, queue, health } = this.#options;
    // Node reports a TLS write at the end of the turn. Waiting for that saves system calls, but can cost a whole turn.
    const maxWritingBytes = health.hasLongTurns() ? BUSY_WRITING_BYTES : 0;
    if (!this.#isOpen || this.#writingBytes > maxWritingBytes || this.backlogBytes === 0) return;
    const batch = this.#unnumbered;
    this.#unnumbered = [];
    this.#unnumberedBytes = 0;
    queue.take(batch);
    if (batch.length === 0) return;
    const bytes = joinFrames(batch);
    this.#writingBytes += bytes.length;
    this.#isUsed = true;
    dialled.stream.write(bytes).then(
      () => {
        this.#writingBytes -= bytes.length;
        this.#write();
      },
      // A failed write also fails the read loop, which handles it.
      () => {},
    );
    if (queue.isAnswerDue) this.#expectAnswer();
  }

  /** Never rejects. */
  async #read(): Promise<void> {
    const { dialled, queue, health, to, runtime } = this.#options;
    try {
      for (;;) {
        const welcome = await dialled.welcomes.next();
        if (welcome.done === true || !this.#isOpen) break;
        const [, count] = welcome.value;
        if (Number.isSafeInteger(count)) queue.acknowledge(Number(count));
        health.onHeard(to, runtime.clock.now());
        this.#isCheckAnswered = true;
        this.#isOverdue = false;
        this.#owedSince = undefined;
        if (queue.isAnswerDue) this.#expectAnswer();
        this.#write();
      }
    } catch (_broken) {
      // A broken connection is handled like a closed one.
    }
    this.#fail();
  }

  #expectAnswer(): void {
    if (this.#owedSince !== undefined) return;
    this.#owedSince = this.#options.runtime.clock.now();
    if (this.#overdueTimer === undefined) this.#watch();
  }

  #watch(): void {
    const { runtime, health, to } = this.#options;
    this.#overdueTimer = undefined;
    if (this.#owedSince === undefined) return;
    const limitMs = OVERDUE_MS + health.extraAckMs(to, runtime.clock.now());
    const leftMs = Math.ceil(this.#owedSince + limitMs - runtime.clock.now());
    if (leftMs > 0) {
      this.#overdueTimer = afterPoll(runtime.timers, Math.min(leftMs, OVERDUE_MS), () =>
        this.#watch(),
      );
      return;
    }
    health.onLate(to);
    this.markOverdue();
  }

  #fail(): void {
    if (!this.#isOpen) return;
    this[Symbol.dispose]();
    this.#options.onTrouble();
  }
}
