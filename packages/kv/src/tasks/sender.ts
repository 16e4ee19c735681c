import type { Member } from '@ml/gossip';
import type { Logger } from '@ml/runtime';
import type { SyncChannel } from '../sync/channel.ts';
import type { SyncParts } from '../sync/parts.ts';

const MAX_STREAMS = 64;

/** Sends the messages about tasks, in a packet if they fit and on a stream otherwise. Whoever asks repeats what gets lost. */
export class TaskSender {
  readonly #channel: SyncChannel;
  readonly #memberlist: SyncParts['memberlist'];
  readonly #log: Logger;
  #streams = 0;

  constructor(channel: SyncChannel, memberlist: SyncParts['memberlist'], log: Logger) {
    this.#channel = channel;
    this.#memberlist = memberlist;
    this.#log = log;
  }

  get maxPacketBytes(): number {
    return this.#channel.maxBytes;
  }

  /** Never rejects. */
  async send(to: Member, bytes: Uint8Array): Promise<void> {
    if (bytes.length <= this.maxPacketBytes) return this.#channel.send(to, bytes);
    if (this.#streams >= MAX_STREAMS) return;
    this.#streams += 1;
    try {
      await this.#memberlist()?.sendReliable(to, bytes);
    } catch (err) {
      this.#log.debug({ to: to.address, err }, 'a message about tasks was not sent');
    } finally {
      this.#streams -= 1;
    }
  }
}
