import { assertNever } from '@ml/runtime/internal';
import { WireError } from '@ml/wire';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from './limits.ts';
import { MESSAGE_CODE, type PacketMessage } from './message.ts';
import {
  readAck,
  readAlive,
  readDead,
  readIndirectPing,
  readNack,
  readPing,
  readSuspect,
} from './message-reader.ts';
import {
  encodeAccusation,
  encodeAck,
  encodeAlive,
  encodeIndirectPing,
  encodeNack,
  encodePing,
} from './message-writer.ts';
import { MsgpackReader } from './msgpack-reader.ts';

/**
 * Encodes one message: its type byte, then the same bytes that a Go member writes. The result may be part of a larger
 * buffer, but nothing changes it later.
 */
export function encodeMessage(message: PacketMessage): Uint8Array {
  switch (message.type) {
    case 'ping':
      return encodePing(message);
    case 'indirectPing':
      return encodeIndirectPing(message);
    case 'ack':
      return encodeAck(message);
    case 'nack':
      return encodeNack(message);
    case 'suspect':
      return encodeAccusation(MESSAGE_CODE.suspect, message);
    case 'dead':
      return encodeAccusation(MESSAGE_CODE.dead, message);
    case 'alive':
      return encodeAlive(message);
    case 'user': {
      const bytes = new Uint8Array(1 + message.payload.length);
      bytes[0] = MESSAGE_CODE.user;
      bytes.set(message.payload, 1);
      return bytes;
    }
    default:
      return assertNever(message);
  }
}

/**
 * Decodes the message between `start` and `end`. The first byte is its type. A user message fills all of the range; in
 * other messages, bytes after the end are ignored. This checks the encoding only. {@link decodePacket} also calls
 * {@link checkMessage}.
 *
 * A `payload` is a view of `bytes`: copy it if you keep it. All other fields are copies.
 * @throws WireError
 */
export function decodeMessage(
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
  limits: WireLimits = DEFAULT_WIRE_LIMITS,
): PacketMessage {
  if (start >= end) throw new WireError('empty', 'packet: a message is empty');
  const code = bytes[start] as number;
  if (code === MESSAGE_CODE.user) return { type: 'user', payload: bytes.subarray(start + 1, end) };
  const reader = new MsgpackReader(bytes, start + 1, end);
  switch (code) {
    case MESSAGE_CODE.ping:
      return readPing(reader, limits);
    case MESSAGE_CODE.indirectPing:
      return readIndirectPing(reader, limits);
    case MESSAGE_CODE.ack:
      return readAck(reader);
    case MESSAGE_CODE.nack:
      return readNack(reader);
    case MESSAGE_CODE.suspect:
      return readSuspect(reader, limits);
    case MESSAGE_CODE.dead:
      return readDead(reader, limits);
    case MESSAGE_CODE.alive:
      return readAlive(reader, limits);
    default:
      throw new WireError('unknown_type', `packet: unknown message type ${code}`);
  }
}
