import type { Runtime, Timer } from '@ml/runtime';
import type { Stream } from '@ml/transport';
import { closeStream, formatAddress } from '@ml/transport/internal';
import { FrameReader, type ReceivedFrame } from './frames.ts';

/** The connection over which another member sends to this one. */
export class Incoming implements Disposable {
  readonly stream: Stream;
  readonly #runtime: Runtime;
  #limit: Timer | undefined;
  #isReleased: boolean = false;

  constructor(stream: Stream, runtime: Runtime) {
    this.stream = stream;
    this.#runtime = runtime;
  }

  /** Closes the connection after so many milliseconds. Replaces the limit before. Undefined: never. */
  closeAfter(ms: number | undefined): void {
    this.#limit?.[Symbol.dispose]();
    this.#limit =
      ms === undefined ? undefined : this.#runtime.timers.after(ms, () => this.#close());
  }

  /**
   * Reads frames until the connection is closed. Closes it when `onFrame` fails. Never rejects.
   * @param onChunk called after the frames of each chunk, with whether a part of another one has arrived
   */
  async read(
    onFrame: (frame: ReceivedFrame) => Promise<void> | undefined,
    onChunk?: (hasPart: boolean) => void,
  ): Promise<void> {
    const reader = new FrameReader();
    let buffered = 0;
    try {
      for await (const chunk of this.stream.source) {
        for (const frame of reader.push(chunk)) {
          const handled = onFrame(frame);
          if (handled !== undefined) await handled;
          if (this.#isReleased) return;
        }
        if (reader.buffered !== buffered) this.stream.hold?.(reader.buffered - buffered);
        buffered = reader.buffered;
        onChunk?.(buffered > 0);
      }
    } catch (err) {
      const fields = { remote: formatAddress(this.stream.remote), err };
      this.#runtime.log.debug(fields, 'a connection for messages broke');
    } finally {
      this[Symbol.dispose]();
    }
  }

  /** Stops reading, and leaves the connection open for somebody else. */
  release(): void {
    this.#isReleased = true;
  }

  [Symbol.dispose](): void {
    this.closeAfter(undefined);
    this.#close();
  }

  #close(): void {
    if (!this.#isReleased) void closeStream(this.stream, this.#runtime.log);
  }
}
