import type { Address } from '@ml/transport';
import {
  buildPackets,
  COMPOUND_HEADER_OVERHEAD,
  COMPOUND_PART_OVERHEAD,
  type CompoundParts,
  encodeMessage,
  labelOverhead,
  type PacketMessage,
  type Ping,
  USER_PART_OVERHEAD,
} from '../wire/index.ts';
import type { CoreContext, Self } from './context.ts';
import { type Identity, understands } from './identity.ts';

const NONE: readonly Uint8Array[] = [];

/** Builds packets, and fills them up with broadcasts. G-15 */
export class Outbox {
  readonly #context: CoreContext;
  readonly #maxBytes: number;
  /**
   * The packets of broadcasts that were sent last. In a round, several members often get the same ones. Compressing them
   * again would cost most of the time.
   */
  #last: { parts: CompoundParts; checksum: boolean; packets: readonly Uint8Array[] } | undefined;

  constructor(context: CoreContext) {
    this.#context = context;
    this.#maxBytes =
      context.maxPacketBytes - COMPOUND_HEADER_OVERHEAD - labelOverhead(context.config.label);
  }

  /** Sends a message, and with it as many broadcasts as fit into the packet. */
  sendWithBroadcasts(to: Address, message: PacketMessage): void {
    const bytes = encodeMessage(message);
    const { messages, payloads } = this.#takeBroadcasts(this.#maxBytes - bytes.length);
    this.send(to, { messages: [bytes, ...messages], payloads }, { checksum: false });
  }

  /** Sends a packet of broadcasts. False if there are none. */
  sendBroadcasts(to: Identity): boolean {
    const parts = this.#takeBroadcasts(this.#maxBytes);
    const hasLong = this.#sendLongBroadcasts(to.address);
    if (parts.messages.length + parts.payloads.length === 0) return hasLong;
    const checksum = understands(to, 'checksum');
    if (this.#last?.checksum !== checksum || !isSame(this.#last.parts, parts)) {
      this.#last = { parts, checksum, packets: this.#build(parts, checksum) };
    }
    this.#emit(to.address, this.#last.packets);
    return true;
  }

  send(to: Address, parts: CompoundParts, { checksum }: { readonly checksum: boolean }): void {
    this.#emit(to, this.#build(parts, checksum));
  }

  #build({ messages, payloads }: CompoundParts, crc: boolean): readonly Uint8Array[] {
    const { label, compression, compressionAlgorithm: algorithm } = this.#context.config;
    return buildPackets(messages, { label, compress: compression, algorithm, crc }, payloads);
  }

  #emit(to: Address, packets: readonly Uint8Array[]): void {
    for (const bytes of packets) this.#context.emit({ type: 'packet', to, bytes });
  }

  /** Application messages that fit in no packet go over streams. False if there are none. G-73 */
  #sendLongBroadcasts(to: Address): boolean {
    const { delegates, ask, emit } = this.#context;
    const { delegate } = delegates;
    if (delegate?.longBroadcasts === undefined) return false;
    const packetBytes = this.#maxBytes - COMPOUND_PART_OVERHEAD - USER_PART_OVERHEAD;
    const payloads = ask(
      'longBroadcasts',
      NONE,
      () => delegate.longBroadcasts?.(packetBytes) ?? NONE,
    );
    for (const payload of payloads) emit({ type: 'streamMessage', to, payload });
    return payloads.length > 0;
  }

  /** Messages about members, then those of the application if there is room left. */
  #takeBroadcasts(maxBytes: number): CompoundParts {
    const { broadcasts, delegates, ask } = this.#context;
    const messages = broadcasts.take(COMPOUND_PART_OVERHEAD, maxBytes);
    const { delegate } = delegates;
    let room = maxBytes;
    for (const message of messages) room -= COMPOUND_PART_OVERHEAD + message.length;
    const overhead = COMPOUND_PART_OVERHEAD + USER_PART_OVERHEAD;
    if (delegate === undefined || room <= overhead) return { messages, payloads: NONE };
    const payloads = ask('broadcasts', NONE, () => delegate.broadcasts(overhead, room));
    return { messages, payloads };
  }
}

/** Whether both are made of the same messages. */
function isSame(a: CompoundParts, b: CompoundParts): boolean {
  const isEqual = (one: readonly Uint8Array[], other: readonly Uint8Array[]): boolean =>
    one.length === other.length && one.every((bytes, at) => bytes === other[at]);
  return isEqual(a.messages, b.messages) && isEqual(a.payloads, b.payloads);
}

/** A ping from this member to the one of that name. */
export function pingFrom(self: Self, seqNo: number, node: string): Ping {
  return {
    type: 'ping',
    seqNo,
    node,
    sourceAddr: self.ip,
    sourcePort: self.address.port,
    sourceNode: self.name,
  };
}
