import type { GossipConfig, Member, Memberlist } from '@ml/gossip';
import { ProtobufReader, utf8Length } from '@ml/wire';

/** What gossip adds to a message, apart from the label: its type, a checksum and encryption. */
const PACKET_OVERHEAD_BYTES = 48;
/** A longer user message cannot share a packet, or be a datagram. */
const MAX_PACKET_BYTES = 60_000;

export interface SyncChannelOptions {
  readonly gossip: GossipConfig;
  readonly transport: { readonly maxPacketBytes: number };
}

/** Sends and receives sync packets. The number of a packet's first protobuf field tells its kind. K-80 */
export class SyncChannel {
  /** The longest packet that {@link send} takes. */
  readonly maxBytes: number;
  readonly #memberlist: () => Memberlist | undefined;
  readonly #handlers = new Map<number, (packet: Uint8Array) => void>();

  constructor({ gossip, transport }: SyncChannelOptions, memberlist: () => Memberlist | undefined) {
    const { maxPacketBytes = transport.maxPacketBytes, label } = gossip;
    this.#memberlist = memberlist;
    this.maxBytes =
      Math.min(maxPacketBytes, MAX_PACKET_BYTES) - PACKET_OVERHEAD_BYTES - utf8Length(label);
  }

  /** The handler gets whole packets, with their mark, and throws if one is malformed. */
  handle(firstField: number, handler: (packet: Uint8Array) => void): void {
    this.#handlers.set(firstField, handler);
  }

  /** Ignores the kinds that a later version has added. Throws if the packet is malformed. */
  receive(packet: Uint8Array): void {
    const reader = new ProtobufReader(packet.subarray(1));
    if (reader.next()) this.#handlers.get(reader.field)?.(packet);
  }

  /** The packet can be lost. Does nothing on a member that is not running. */
  send(to: Member, packet: Uint8Array): void {
    const memberlist = this.#memberlist();
    if (memberlist?.closed.aborted === false) memberlist.sendBestEffort(to, packet);
  }
}
