/**
 * memberlist's gossip encryption. A frame is a version byte, a nonce, the AES-GCM ciphertext and its tag. A packet is
 * one frame after the label header. On a stream, a type byte and a length precede the frame. G-70 G-71
 */

import { WireError } from '@ml/wire';
import { concatBytes } from '@ml/wire/internal';
import { type LabelCheck, labelHeader, readLabel } from './label.ts';
import { MESSAGE_CODE } from './message.ts';

/** The version byte, the nonce and the tag. */
export const ENCRYPTION_OVERHEAD_BYTES = 29;
/** The type byte and the length of the frame. */
const STREAM_HEADER_BYTES = 5;
const MAX_STREAM_FRAME_BYTES = 20 * 1024 * 1024;
/** Members that speak protocol 1 send version 0, which pads its plaintext to whole blocks (PKCS #7). */
const PADDED = 0;
const UNPADDED = 1;
const BLOCK_BYTES = 16;
const VERSION: Uint8Array = Uint8Array.of(UNPADDED);

const KEY_ADVICE = 'every member must list the key that the others send with';

/** The AES keys of a member. They can change at any time. */
export interface Keyring {
  /** Whether this member encrypts what it sends. */
  readonly encrypts: boolean;
  /** Whether this member has any key to decrypt with. */
  readonly hasKeys: boolean;
  /** Whether this member accepts messages that are not encrypted. */
  readonly acceptsPlaintext: boolean;
  /** Whether the keyring has been given no keys, not even the word `plaintext`. Default false. */
  readonly isUnset?: boolean;
  /** Encrypts with the primary key. Returns the nonce, the ciphertext and the tag. */
  seal(plain: Uint8Array, aad: Uint8Array): readonly Uint8Array[];
  /** The reverse of {@link seal}, for its joined parts. Undefined if no key authenticates them. */
  open(sealed: Uint8Array, aad: Uint8Array): Uint8Array | undefined;
  /** Replaces the keys. @throws {GossipConfigError} and keeps the old ones */
  set(keys: string | readonly string[]): void;
}

/** Encrypts a packet, which begins with the header of `label`. */
export function sealPacket(packet: Uint8Array, label: string, keyring: Keyring): Uint8Array {
  if (!keyring.encrypts) return packet;
  const header = labelHeader(label);
  const sealed = keyring.seal(packet.subarray(header.length), labelOf(header));
  return concatBytes([header, VERSION, ...sealed]);
}

/** Returns the packet as it was before {@link sealPacket}. @throws WireError */
export function openPacket(packet: Uint8Array, check: LabelCheck, keyring: Keyring): Uint8Array {
  if (!keyring.hasKeys) return packet;
  const header = packet.subarray(0, readLabel(packet, packet.length, check) ?? 0);
  const frame = packet.subarray(header.length);
  const plain = openFrame(frame, authenticatedLabel(header, check), keyring);
  if (plain !== undefined) return header.length === 0 ? plain : concatBytes([header, plain]);
  if (keyring.acceptsPlaintext) return packet;
  throw new WireError(
    'wrong_key',
    `packet: no key decrypts it, so its sender has another key or none; ${KEY_ADVICE}`,
  );
}

/**
 * Whether a packet that does not decode could be an encrypted frame. This is only a guess, because a frame's version
 * byte (0 or 1) is also the type byte of a plain ping or indirect ping.
 */
export function looksEncrypted(packet: Uint8Array, { label }: LabelCheck): boolean {
  const frame = packet.subarray(labelHeader(label).length);
  return (
    frame.length >= ENCRYPTION_OVERHEAD_BYTES && (frame[0] === UNPADDED || frame[0] === PADDED)
  );
}

/** Encrypts one encoded message of a stream. @throws WireError if its receiver would drop it for its size */
export function sealStreamMessage(
  message: Uint8Array,
  label: string,
  keyring: Keyring | undefined,
): Uint8Array {
  if (!keyring?.encrypts) return message;
  const size = message.length + ENCRYPTION_OVERHEAD_BYTES;
  checkFrameSize(size);
  const header = new Uint8Array(STREAM_HEADER_BYTES);
  header[0] = MESSAGE_CODE.encrypt;
  new DataView(header.buffer).setUint32(1, size);
  const aad = concatBytes([header, labelOf(labelHeader(label))]);
  return concatBytes([header, VERSION, ...keyring.seal(message, aad)]);
}

/**
 * Decrypts the message at the start of `bytes`. Undefined if more bytes are needed.
 * @throws WireError
 */
export function openStreamMessage(
  bytes: Uint8Array,
  label: Uint8Array,
  keyring: Keyring | undefined,
): Uint8Array | undefined {
  if (!keyring?.hasKeys) {
    throw new WireError(
      'encrypted',
      "stream: it is encrypted, but this member has no keys; use network 'hashicorp' with the keys of the cluster",
    );
  }
  if (bytes.length < STREAM_HEADER_BYTES) return undefined;
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(1);
  checkFrameSize(size);
  const end = STREAM_HEADER_BYTES + size;
  if (bytes.length < end) return undefined;
  const aad = concatBytes([bytes.subarray(0, STREAM_HEADER_BYTES), label]);
  const plain = openFrame(bytes.subarray(STREAM_HEADER_BYTES, end), aad, keyring);
  if (plain !== undefined) return plain;
  throw new WireError('wrong_key', `stream: no key decrypts it; ${KEY_ADVICE}`);
}

/**
 * The label that the sender must have passed to AES-GCM as additional authenticated data: the one in the label header
 * that it sent, or ours if it sent no header.
 */
export function authenticatedLabel(header: Uint8Array, { label }: LabelCheck): Uint8Array {
  return labelOf(header.length > 0 ? header : labelHeader(label));
}

function labelOf(header: Uint8Array): Uint8Array {
  return header.length === 0 ? header : header.subarray(2);
}

function openFrame(frame: Uint8Array, aad: Uint8Array, keyring: Keyring): Uint8Array | undefined {
  const [version] = frame;
  if (frame.length < ENCRYPTION_OVERHEAD_BYTES) return undefined;
  if (version !== UNPADDED && version !== PADDED) return undefined;
  const plain = keyring.open(frame.subarray(1), aad);
  return plain !== undefined && version === PADDED ? withoutPadding(plain) : plain;
}

/**
 * Removes PKCS #7 padding, or returns undefined if it is invalid. It must be validated: the version byte is not
 * authenticated, so an unpadded message can be passed off as padded.
 */
function withoutPadding(padded: Uint8Array): Uint8Array | undefined {
  const count = padded.at(-1) ?? 0;
  if (count < 1 || count > BLOCK_BYTES || padded.length % BLOCK_BYTES !== 0) return undefined;
  const isValid = padded.subarray(-count).every((byte) => byte === count);
  return isValid ? padded.subarray(0, -count) : undefined;
}

function checkFrameSize(size: number): void {
  if (size <= MAX_STREAM_FRAME_BYTES) return;
  const text = `stream: an encrypted message has ${size} bytes, the limit is ${MAX_STREAM_FRAME_BYTES}`;
  throw new WireError('too_large', text);
}
