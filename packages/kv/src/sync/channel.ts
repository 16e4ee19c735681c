import type { GossipConfig, Member } from '@ml/gossip';
import type { Logger } from '@ml/runtime';
import type { Sender } from '@ml/transport';
import { ProtobufReader } from '@ml/wire';
import { utf8Length } from '@ml/wire/internal';
import type { SyncParts } from './parts.ts';

/** What gossip adds to a message, apart from the label: its type, a checksum and encryption. */
const PACKET_OVERHEAD_BYTES = 48;
/**
 * The longest sync message that is sent as a packet. It leaves a margin below 64 KiB, which is about the limit both for
 * a part of a compound packet and for a UDP datagram.
 */
const MAX_PACKET_BYTES = 60_000;

type Handler = (packet: Uint8Array, from: Sender) => void;

export interface SyncChannelOptions {
  readonly runtime: { readonly log: Logger };
  readonly gossip: GossipConfig;
  readonly transport: { readonly maxPacketBytes: number };
}

/**
 * Sends and receives sync packets, the messages that only our own stores understand. The number of a packet's first
 * protobuf field tells its kind. K-80
 */
export class SyncChannel {
  /** The longest message that is sent as a packet. A longer message takes a stream, which costs a connection. */
  readonly maxBytes: number;
  readonly #parts: Pick<SyncParts, 'memberlist'>;
  readonly #log: Logger;
  readonly #handlers = new Map<number, Handler>();

  constructor(
    { gossip, transport, runtime }: SyncChannelOptions,
    parts: Pick<SyncParts, 'memberlist'>,
  ) {
    const { maxPacketBytes = transport.maxPacketBytes, label } = gossip;
    this.#log = runtime.log;
    this.#parts = parts;
    this.maxBytes =
      Math.min(maxPacketBytes, MAX_PACKET_BYTES) - PACKET_OVERHEAD_BYTES - utf8Length(label);
  }

  /**
   * Registers the handler for one kind of packet. The handler gets whole packets, including the leading marker byte,
   * and throws if a packet is malformed.
   */
  handle(firstField: number, handler: Handler): void {
    this.#handlers.set(firstField, handler);
  }

  /** Ignores the kinds that a later version has added. Throws if the packet is malformed. */
  receive(packet: Uint8Array, from: Sender): void {
    const reader = new ProtobufReader(packet.subarray(1));
    if (reader.next()) this.#handlers.get(reader.field)?.(packet, from);
  }

  /** The message can be lost. Does nothing on a member that is not running. */
  send(to: Member, message: Uint8Array): void {
    const memberlist = this.#parts.memberlist;
    if (memberlist?.closed.aborted !== false) return;
    if (message.length <= this.maxBytes) memberlist.sendBestEffort(to, message);
    else void this.stream(to, message);
  }

  /** As {@link send}, but always on a stream. Never rejects. */
  async stream(to: Member, message: Uint8Array): Promise<void> {
    try {
      await this.#parts.memberlist?.sendReliable(to, message);
    } catch (err) {
      this.#log.debug({ to: to.address, err }, 'a sync message was not sent');
    }
  }
}
