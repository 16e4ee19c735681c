import { MIN_QUEUE_BYTES } from '../memory/budget.ts';
import { detached, FRAME, HEAD_BYTES, isRoutine, typeOf, valueFrame, weightOf } from './frames.ts';

/** Writing pauses while this much is written and not acknowledged. */
const WINDOW_BYTES = 16 * 1024 * 1024;
/** In a queue beyond this size, a frame may stay for a long time, so it is copied out of its shared buffer. */
const BACKLOG_BYTES = 1024 * 1024;
/** Frames are written in batches of about this size. */
const BATCH_BYTES = 128 * 1024;
/** Losses on further topics are reported without a topic. */
const MAX_LOST_TOPICS = 100;

/** Replaces a withdrawn frame, so that the later frames keep their numbers. */
const NOTHING = valueFrame(FRAME.lost, []);

/**
 * The frames for one member, numbered from 0. Each is kept until it is acknowledged, so that it can be resent on another
 * connection. Where messages were dropped, the member gets a `lost` frame in their place.
 */
export class SendQueue {
  /** The frames that are not acknowledged. */
  #frames: Uint8Array[] = [];
  #acknowledged = 0;
  /** The number of the next frame to write. */
  #next = 0;
  /** Frames from this number on have never been written. */
  #firstUnwritten = 0;
  /** All frames from this number on are routine messages. */
  #firstRoutine = 0;
  #bytes = 0;
  #unsentBytes = 0;
  /** Dropped messages that the member has not been told of, by topic. */
  readonly #lost = new Map<string | undefined, number>();

  readonly #hasRoom: (bytes: number) => boolean;

  /** @param hasRoom whether the budget of all queues allows this one to grow beyond its own share */
  constructor(hasRoom: (bytes: number) => boolean = () => false) {
    this.#hasRoom = hasRoom;
  }

  /** How many frames the member has acknowledged. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Whether a written frame is not acknowledged yet, other than routine messages at the end. */
  get isAnswerDue(): boolean {
    return Math.min(this.#next, this.#firstRoutine) > this.#acknowledged;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  /** False if the queue is full. The member is then told of the loss if the frame is a message, which has a `topic`. */
  push(frame: Uint8Array, topic?: string): boolean {
    // A frame of any size is accepted if all earlier ones have been written.
    const isLong = this.#unsentBytes > 0 && this.#unsentBytes + weightOf(frame) > MIN_QUEUE_BYTES;
    if (isLong && !this.#hasRoom(weightOf(frame))) {
      if (topic !== undefined) this.#noteLoss(topic, 1);
      return false;
    }
    this.#reportLosses();
    this.#append(frame);
    return true;
  }

  /** Appends the next frames to write to `batch`. */
  take(batch: Uint8Array[]): void {
    if (this.#bytes - this.#unsentBytes >= WINDOW_BYTES) return;
    for (let bytes = 0; bytes < BATCH_BYTES; this.#next += 1) {
      const frame = this.#frames[this.#next - this.#acknowledged];
      if (frame === undefined || (bytes > 0 && frame.length > BATCH_BYTES)) break;
      batch.push(frame);
      bytes += frame.length;
      this.#unsentBytes -= weightOf(frame);
    }
    this.#firstUnwritten = Math.max(this.#firstUnwritten, this.#next);
  }

  /** The member has the first `count` frames. */
  acknowledge(count: number): void {
    const released = Math.min(count, this.#next) - this.#acknowledged;
    if (!(released > 0)) return;
    for (const frame of this.#frames.splice(0, released)) this.#bytes -= weightOf(frame);
    this.#acknowledged += released;
    this.#reportLosses();
  }

  /** Starts again at the first frame that is not acknowledged. */
  rewind(): void {
    this.#next = this.#acknowledged;
    this.#unsentBytes = this.#bytes;
  }

  /** Rewinds, and takes back all requests: their callers were told that they failed, and may have asked another member. */
  withdrawRequests(): void {
    this.#frames = this.#frames.map((frame) => (typeOf(frame) === FRAME.request ? NOTHING : frame));
    this.#bytes = this.#frames.reduce((bytes, frame) => bytes + weightOf(frame), 0);
    this.rewind();
  }

  /** Drops all frames. Returns how many of them were never written. */
  clear(): number {
    const unwritten = this.#frames.slice(this.#firstUnwritten - this.#acknowledged);
    this.#noteLoss(undefined, unwritten.filter((frame) => typeOf(frame) === FRAME.message).length);
    this.#acknowledged += this.#frames.length;
    this.#firstUnwritten = this.#acknowledged;
    this.#frames = [];
    this.#bytes = 0;
    this.rewind();
    return unwritten.filter((frame) => typeOf(frame) !== FRAME.lost).length;
  }

  /** Queues the report of what {@link clear} has dropped. */
  reopen(): void {
    this.#reportLosses();
  }

  #append(frame: Uint8Array): void {
    this.#frames.push(this.#bytes > BACKLOG_BYTES ? detached(frame) : frame);
    this.#bytes += weightOf(frame);
    this.#unsentBytes += weightOf(frame);
    if (isRoutine(typeOf(frame), frame[HEAD_BYTES])) return;
    this.#firstRoutine = this.#acknowledged + this.#frames.length;
  }

  #noteLoss(topic: string | undefined, count: number): void {
    const hasRoom = this.#lost.has(topic) || this.#lost.size < MAX_LOST_TOPICS;
    const key = hasRoom ? topic : undefined;
    this.#lost.set(key, (this.#lost.get(key) ?? 0) + count);
  }

  #reportLosses(): void {
    if (this.#lost.size === 0) return;
    for (const [topic, count] of this.#lost) this.#append(valueFrame(FRAME.lost, [count, topic]));
    this.#lost.clear();
  }
}
