import type { Runtime, Timer } from '@ml/runtime';
import type { Stream } from '@ml/transport';
import { encodeValue } from '../encoding/payload.ts';
import { FRAME, isRoutine, partsOf, type ReceivedFrame, valueFrame, weightOf } from './frames.ts';

/** An acknowledgement follows after this delay or this many bytes, so that one covers many frames. */
const ACK_DELAY_MS = 500;
const ACK_BYTES = 256 * 1024;

/** Stands for an unknown number of lost messages. */
const MAYBE_LOST: ReceivedFrame = { type: FRAME.lost, body: encodeValue([0], new Uint8Array()) };

/** What has arrived from one member, over all its connections. */
export interface Receipt {
  /** Identifies the sender's numbering. Undefined before its first connection. */
  session: number | undefined;
  count: number;
}

export interface ReceiverOptions {
  readonly stream: Stream;
  readonly runtime: Runtime;
  /** The id of this member. */
  readonly self: string;
  readonly receipt: Receipt;
  /** Called when the sender chooses this connection. It may have sent handshakes on several. */
  readonly onChosen: () => void;
  readonly onFrame: (frame: ReceivedFrame) => void;
}

/** Takes the frames of one connection after its handshake: drops duplicates, and acknowledges. */
export class Receiver implements Disposable {
  readonly #options: ReceiverOptions;
  #session: number | undefined;
  /** The number of the next frame on this connection. */
  #next = 0;
  #unansweredBytes = 0;
  #answerTimer: Timer | undefined;
  #isAnswering: boolean = false;

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  /** @throws when the frame is malformed */
  take(frame: ReceivedFrame): void {
    const { receipt, onFrame } = this.#options;
    switch (frame.type) {
      case FRAME.packet:
        onFrame(frame);
        return;
      case FRAME.check:
        this.#answer();
        return;
      case FRAME.resume: {
        const [session, next] = partsOf(frame.body);
        this.#resume(Number(session), Number(next));
        return;
      }
      default:
    }
    this.#next += 1;
    this.#unansweredBytes += weightOf(frame.body);
    const isNew = this.#session === receipt.session && this.#next > receipt.count;
    if (isNew) receipt.count = this.#next;
    if (this.#unansweredBytes >= ACK_BYTES) this.#answer();
    else if (!isRoutine(frame.type, frame.body[0])) this.answerSoon();
    if (isNew) onFrame(frame);
  }

  /** Shows the sender that the connection works, even in the middle of a large frame. */
  answerSoon(): void {
    this.#answerTimer ??= this.#options.runtime.timers.after(ACK_DELAY_MS, () => {
      this.#answerTimer = undefined;
      this.#answer();
    });
  }

  [Symbol.dispose](): void {
    this.#answerTimer?.[Symbol.dispose]();
  }

  #resume(session: number, next: number): void {
    const { receipt, onChosen, onFrame } = this.#options;
    onChosen();
    this.#session = session;
    this.#next = next;
    if (receipt.session === session) return;
    if (receipt.session !== undefined) onFrame(MAYBE_LOST);
    receipt.session = session;
    receipt.count = next;
  }

  #answer(): void {
    const { stream, self } = this.#options;
    // One at a time: a sender that does not read must not fill our memory.
    if (this.#isAnswering) {
      this.answerSoon();
      return;
    }
    this.#isAnswering = true;
    this.#unansweredBytes = 0;
    const done = (): void => {
      this.#isAnswering = false;
      // Acknowledge again at once, because a fast sender fills its queue in less than `ACK_DELAY_MS`.
      if (this.#unansweredBytes >= ACK_BYTES) this.#answer();
    };
    stream.write(welcomeFrame(self, this.#next)).then(done, done);
  }
}

/** A `welcome` frame, with this member's id and the number of frames that have arrived. */
export function welcomeFrame(self: string, count = 0): Uint8Array {
  return valueFrame(FRAME.welcome, [self, count]);
}
