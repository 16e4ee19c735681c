import type { Member } from '@ml/gossip';
import type { SyncChannel } from '../sync/channel.ts';

const MAX_STREAMS = 64;

/**
 * Sends the messages about tasks, in a packet if they fit and on a stream otherwise. Messages can be lost, so the
 * asking member repeats its questions.
 */
export class TaskSender {
  readonly #channel: SyncChannel;
  #streams = 0;

  constructor(channel: SyncChannel) {
    this.#channel = channel;
  }

  get maxPacketBytes(): number {
    return this.#channel.maxBytes;
  }

  /** Never rejects. */
  async send(to: Member, bytes: Uint8Array): Promise<void> {
    if (bytes.length <= this.maxPacketBytes) return this.#channel.send(to, bytes);
    if (this.#streams >= MAX_STREAMS) return;
    this.#streams += 1;
    await this.#channel.stream(to, bytes);
    this.#streams -= 1;
  }
}
