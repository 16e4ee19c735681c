import { checkOptions } from '@ml/runtime/internal';
import { toBytes } from '@ml/wire/internal';
import { BroadcastQueue } from '../core/broadcast-queue.ts';

const MIB = 1024 * 1024;
const MAX_MESSAGE_BYTES = MIB;
const MAX_QUEUED = 4096;
const MAX_QUEUED_BYTES = 32 * MIB;

/** Options of a broadcast. */
export interface BroadcastOptions {
  /**
   * The broadcast replaces a queued one with this name, which is then not sent again. The name is local, and is not
   * sent to other members. As `NamedBroadcast` in memberlist. Default: it replaces none.
   */
  readonly name?: string | undefined;
}

/** The application's messages that wait to be gossiped, within limits. As `TransmitLimitedQueue` in memberlist. G-76 */
export class Broadcaster {
  readonly queue: BroadcastQueue;
  /** The lengths of the queued messages that have a name. */
  readonly #named = new Map<string, number>();
  #queuedBytes = 0;

  constructor(options: { readonly retransmitFactor: number; readonly members: () => number }) {
    this.queue = new BroadcastQueue(options);
  }

  /** @throws {TypeError} @throws {RangeError} when the message is too long or the queue is full */
  add(message: Uint8Array | string, options: BroadcastOptions = {}): void {
    checkOptions('broadcast', options, { name: true });
    const { name } = { ...options };
    if (name !== undefined && typeof name !== 'string') {
      throw new TypeError(`broadcast: name is of type ${typeof name}; use a string`);
    }
    const given = toBytes(message, 'broadcast: the message');
    const { length } = given;
    this.#checkRoom(length, name === undefined ? undefined : this.#named.get(name));
    this.queue.queue({
      // Copies the bytes, because they are sent later and several times. Also, a received message that is relayed is a
      // view of its whole packet.
      bytes: new Uint8Array(given),
      ...(name !== undefined && { name }),
      finished: () => {
        this.#queuedBytes -= length;
        if (name !== undefined) this.#named.delete(name);
      },
    });
    this.#queuedBytes += length;
    if (name !== undefined) this.#named.set(name, length);
  }

  #checkRoom(bytes: number, replacedBytes: number | undefined): void {
    if (bytes > MAX_MESSAGE_BYTES) {
      throw new RangeError(
        `broadcast: the message has ${bytes} bytes, and the limit is ${MAX_MESSAGE_BYTES}; use sendReliable()`,
      );
    }
    const hasPlace = replacedBytes !== undefined || this.queue.size < MAX_QUEUED;
    if (hasPlace && this.#queuedBytes - (replacedBytes ?? 0) + bytes <= MAX_QUEUED_BYTES) return;
    throw new RangeError(
      `broadcast: the queue is full with ${this.queue.size} messages of ${this.#queuedBytes} bytes; broadcast less often, or replace messages by name`,
    );
  }
}
