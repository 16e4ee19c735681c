/** The sync message of the ordered handover of tasks. K-85 */

import { parseAddress } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { ProtobufReader, ProtobufWriter, WireError } from '@ml/wire';
import { utf8Length } from '@ml/wire/internal';
import { append, markedWriter, NO_BYTES } from '../sync/messages.ts';

/** The number of the message's first field, which tells it from other sync messages. */
export const HANDOVER_FIELD = 14;
/** An upper bound of what an item takes beside its texts and bytes. */
const ITEM_BYTES = 36;

/** A member that the receiver's member list may lack. */
export interface Peer {
  readonly name: string;
  /** `host:port` */
  readonly addr: string;
  readonly incarnation: number;
}

/** Asks a member whether it holds a key, that is, whether it runs or is about to run the key's task. */
export interface Question {
  /** Identifies the question. The answer repeats this number. */
  readonly ticket: number;
  readonly key: string;
  /** The key of a plain value; empty if the task has no checkpoint. */
  readonly checkpointKey: string;
  /** The timestamp of the asker's checkpoint plus 1, or 0 if it has none. */
  readonly checkpointVersion: number;
  /**
   * If positive, this is a different kind of question, which does not ask for permission to start the task. The asker's
   * process has been paused, and asks whether the receiver has started the key's task within the last `pausedMs`
   * milliseconds.
   */
  readonly pausedMs?: number;
}

export interface Answer {
  readonly ticket: number;
  readonly isHeld: boolean;
  /** An encoded pair with the checkpoint; empty unless the asker's is older. */
  readonly checkpoint: Uint8Array;
  /** Whether the answering member has started the key's task during the asker's pause. See {@link Question.pausedMs}. */
  readonly hasStoodIn: boolean;
}

export interface HandoverMessage {
  readonly from: Peer;
  /** Whether the sender has joined so recently that others may not know it. */
  readonly isNew: boolean;
  /** The new members that have recently asked the sender a question. */
  readonly newcomers: readonly Peer[];
  /**
   * Only in a message to a new member: the members that have just left. They may not have known the new member, and so
   * may not have told it of their leave.
   */
  readonly leavers: readonly Peer[];
  readonly questions: readonly Question[];
  readonly answers: readonly Answer[];
}

/**
 * Encodes a message in parts of at most `maxBytes`. A part is longer only if it has a long checkpoint or key, or many
 * newcomers.
 */
export function encodeHandoverMessage(message: HandoverMessage, maxBytes: number): Uint8Array[] {
  const header = encodeHeader(message);
  const items = [...message.questions, ...message.answers];
  if (items.length === 0) return [header];
  const roomBytes = maxBytes - header.length;
  const parts: ProtobufWriter[] = [];
  // All items that fit in no packet share one part, so that they need only one stream.
  let large: ProtobufWriter | undefined;
  let packet: ProtobufWriter | undefined;
  let usedBytes = 0;
  const begin = (): ProtobufWriter => {
    const writer = new ProtobufWriter(header);
    parts.push(writer);
    return writer;
  };
  for (const item of items) {
    const bytes = sizeOf(item);
    if (bytes > roomBytes) {
      large ??= begin();
      writeItem(large, item);
      continue;
    }
    if (packet === undefined || usedBytes + bytes > roomBytes) [packet, usedBytes] = [begin(), 0];
    usedBytes += bytes;
    writeItem(packet, item);
  }
  return parts.map((writer) => writer.finish());
}

/** @throws {WireError} */
export function decodeHandoverMessage(bytes: Uint8Array): HandoverMessage {
  const reader = new ProtobufReader(bytes.subarray(1));
  const next = <T>(read: (from: ProtobufReader) => T): T => reader.message(() => read(reader));
  const newcomers: Peer[] = [];
  const leavers: Peer[] = [];
  const questions: Question[] = [];
  const answers: Answer[] = [];
  let from: Peer | undefined;
  let isNew = false;
  while (reader.next()) {
    if (reader.field === HANDOVER_FIELD) from = next(readPeer);
    else if (reader.field === 1) isNew = reader.bool();
    else if (reader.field === 2) append(newcomers, next(readPeer));
    else if (reader.field === 3) append(questions, next(readQuestion));
    else if (reader.field === 4) append(answers, next(readAnswer));
    else if (reader.field === 5) append(leavers, next(readPeer));
    else reader.skip();
  }
  if (from === undefined) throw new WireError('truncated', 'a handover message has no sender');
  return { from, isNew, newcomers, leavers, questions, answers };
}

function encodeHeader({ from, isNew, newcomers, leavers }: HandoverMessage): Uint8Array {
  const writer = markedWriter();
  const writePeer = (field: number, { name, addr, incarnation }: Peer): unknown =>
    writer.message(field, () => writer.text(1, name).text(2, addr).int64(3, incarnation));
  writePeer(HANDOVER_FIELD, from);
  for (const peer of newcomers) writePeer(2, peer);
  for (const peer of leavers) writePeer(5, peer);
  return writer.bool(1, isNew).finish();
}

function sizeOf(item: Question | Answer): number {
  if (!('key' in item)) return ITEM_BYTES + item.checkpoint.length;
  return ITEM_BYTES + utf8Length(item.key) + utf8Length(item.checkpointKey);
}

function writeItem(writer: ProtobufWriter, item: Question | Answer): void {
  writer.message('key' in item ? 3 : 4, () => {
    writer.int64(1, item.ticket);
    if ('key' in item)
      writer
        .text(2, item.key)
        .text(3, item.checkpointKey)
        .int64(4, item.checkpointVersion)
        .int64(5, item.pausedMs ?? 0);
    else writer.bool(2, item.isHeld).bytes(3, item.checkpoint).bool(4, item.hasStoodIn);
  });
}

function readPeer(reader: ProtobufReader): Peer {
  let [name, addr, incarnation] = ['', '', 0];
  while (reader.next()) {
    if (reader.field === 1) name = reader.text();
    else if (reader.field === 2) addr = reader.text();
    else if (reader.field === 3) incarnation = reader.uint32();
    else reader.skip();
  }
  const address = parseAddress(addr);
  if (address === undefined || name === '')
    throw new WireError('truncated', 'a member in a handover message lacks its name or address');
  return { name, addr: formatAddress(address), incarnation };
}

function readQuestion(reader: ProtobufReader): Question {
  let [ticket, key, checkpointKey, checkpointVersion, pausedMs] = [0, '', '', 0, 0];
  while (reader.next()) {
    if (reader.field === 1) ticket = reader.int64();
    else if (reader.field === 2) key = reader.text();
    else if (reader.field === 3) checkpointKey = reader.text();
    else if (reader.field === 4) checkpointVersion = reader.int64();
    else if (reader.field === 5) pausedMs = reader.int64();
    else reader.skip();
  }
  return { ticket, key, checkpointKey, checkpointVersion, ...(pausedMs > 0 && { pausedMs }) };
}

function readAnswer(reader: ProtobufReader): Answer {
  let [ticket, isHeld, checkpoint, hasStoodIn] = [0, false, NO_BYTES, false];
  while (reader.next()) {
    if (reader.field === 1) ticket = reader.int64();
    else if (reader.field === 2) isHeld = reader.bool();
    else if (reader.field === 3) checkpoint = reader.bytes();
    else if (reader.field === 4) hasStoodIn = reader.bool();
    else reader.skip();
  }
  return { ticket, isHeld, checkpoint, hasStoodIn };
}
