/**
 * The bytes of dskit's TCP-only transport. Each packet and each stream is a connection of its own, and the first byte
 * says which. A packet follows with the length of the sender's address (one byte), the address, the payload, the MD5 of
 * the payload, and the end of the connection. On a stream the gossip layer writes what it likes. T-1
 */

/** First byte of a packet connection. */
export const PACKET_TYPE = 1;
/** First byte of a stream connection. */
export const STREAM_TYPE = 2;
/** First byte of a stream for messages. dskit does not have it. T-49 */
export const MESSAGES_TYPE = 3;
/** First byte of a persistent connection for packets. dskit does not have it. T-53 */
export const PERSISTENT_TYPE = 4;

const DIGEST_BYTES = 16;

/** The parts of a packet. */
export interface PacketFrame {
  /** The sender's address, one character a byte. Empty if unknown. Peers may write anything there. */
  readonly sender: string;
  readonly payload: Uint8Array;
  /** MD5 of the payload. Reading does not check it. */
  readonly digest: Uint8Array;
}

/** All bytes of a packet connection. The sender is ASCII, at most 255 characters. */
export function encodePacket({ sender, payload, digest }: PacketFrame): Uint8Array {
  if (sender.length > 255) {
    throw new RangeError(`the sender address has ${sender.length} characters, more than 255`);
  }
  const payloadAt = 2 + sender.length;
  const bytes = new Uint8Array(payloadAt + payload.length + digest.length);
  bytes[0] = PACKET_TYPE;
  bytes[1] = sender.length;
  for (let at = 0; at < sender.length; at++) bytes[2 + at] = sender.charCodeAt(at);
  bytes.set(payload, payloadAt);
  bytes.set(digest, payloadAt + payload.length);
  return bytes;
}

/**
 * Reads what follows the first byte of a packet connection. Undefined if bytes are missing. The payload and the digest
 * are views of the input.
 */
export function decodePacket(bytes: Uint8Array): PacketFrame | undefined {
  const payloadAt = 1 + (bytes[0] ?? 0);
  const digestAt = bytes.length - DIGEST_BYTES;
  if (digestAt < payloadAt) return undefined;
  return {
    sender: Reflect.apply(String.fromCharCode, undefined, bytes.subarray(1, payloadAt)),
    payload: bytes.subarray(payloadAt, digestAt),
    digest: bytes.subarray(digestAt),
  };
}
