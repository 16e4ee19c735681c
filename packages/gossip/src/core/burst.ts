import { COMPOUND_PART_OVERHEAD, USER_PART_OVERHEAD } from '../wire/index.ts';
import type { BroadcastQueue } from './broadcast-queue.ts';

/**
 * The most packets and bytes that one gossip round sends to one member. Linux's default receive buffer of about 200 KB
 * holds the rounds of two senders, even if the receiver reads nothing meanwhile.
 */
const ROUND_PACKETS = 40;
const ROUND_BYTES = 64 * 1024;
/**
 * The most streams and stream bytes that one gossip round sends to one member. The last message may exceed the byte
 * limit.
 */
const ROUND_STREAMS = 8;
const ROUND_STREAM_BYTES = 10 * 1024 * 1024;
const OVERHEAD_BYTES = COMPOUND_PART_OVERHEAD + USER_PART_OVERHEAD;
/**
 * The most bytes of a burst on a transport with large packets, such as TCP. There, ordinary rounds need no bursts (see
 * `isBurst`), and only a closing member sends one. That burst must have room for the longest allowed broadcast, 1 MiB.
 */
const LAST_ROUND_BYTES = 1024 * 1024 + OVERHEAD_BYTES;

/**
 * A *burst* is a gossip round in which the application's messages do not fit in one packet. This holds the messages of
 * such a round. Each target of the round gets all of them. G-74
 */
export interface Burst {
  /** The messages of each packet. */
  readonly packets: readonly (readonly Uint8Array[])[];
  /** Messages that fit in no packet. G-73 */
  readonly long: readonly Uint8Array[];
}

/** Whether the queued messages and those about members need more than one packet of `packetBytes`. */
export function isBurst(
  queues: readonly BroadcastQueue[],
  membership: BroadcastQueue,
  packetBytes: number,
): boolean {
  // A packet of `ROUND_BYTES` or more carries at least as much as a burst would, so no burst is needed.
  if (packetBytes >= ROUND_BYTES || queues.every((queue) => queue.size === 0)) return false;
  const bytesOf = (queue: BroadcastQueue): number => queue.bytes + queue.size * OVERHEAD_BYTES;
  return queues.reduce((sum, queue) => sum + bytesOf(queue), bytesOf(membership)) > packetBytes;
}

/** Takes the messages of one round for `copies` members. Earlier queues go first. */
export function takeBurst(
  queues: readonly BroadcastQueue[],
  { packetBytes, copies }: { readonly packetBytes: number; readonly copies: number },
): Burst {
  const isLong = (length: number): boolean => length + OVERHEAD_BYTES > packetBytes;
  let freeBytes =
    packetBytes > ROUND_BYTES
      ? Math.min(packetBytes, LAST_ROUND_BYTES)
      : Math.min(ROUND_PACKETS * packetBytes, ROUND_BYTES);
  let freeStreams = ROUND_STREAMS;
  let freeStreamBytes = ROUND_STREAM_BYTES;
  const accepts = (length: number): boolean => {
    if (isLong(length)) {
      if (freeStreams === 0 || freeStreamBytes <= 0) return false;
      freeStreams -= 1;
      freeStreamBytes -= length;
    } else {
      if (length + OVERHEAD_BYTES > freeBytes) return false;
      freeBytes -= length + OVERHEAD_BYTES;
    }
    return true;
  };
  const messages = queues.flatMap((queue) => queue.takeForAll(copies, accepts));
  const short = messages.filter(({ length }) => !isLong(length));
  return {
    packets: pack(short, packetBytes),
    long: messages.filter(({ length }) => isLong(length)),
  };
}

/** First-fit bin packing. */
function pack(messages: readonly Uint8Array[], packetBytes: number): readonly Uint8Array[][] {
  const packets: { readonly messages: Uint8Array[]; freeBytes: number }[] = [];
  for (const message of messages) {
    const bytes = message.length + OVERHEAD_BYTES;
    let packet = packets.find(({ freeBytes }) => freeBytes >= bytes);
    if (packet === undefined) {
      packet = { messages: [], freeBytes: packetBytes };
      packets.push(packet);
    }
    packet.messages.push(message);
    packet.freeBytes -= bytes;
  }
  return packets.map((packet) => packet.messages);
}
