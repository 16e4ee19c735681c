import { checkOptions } from '@ml/runtime/internal';
import { WireError, type WireReason } from '@ml/wire';
import { checkMessage, memberFault, wireError } from './check.ts';
import { readCompressed } from './compress.ts';
import { authenticatedLabel, type Keyring, openStreamMessage } from './encryption.ts';
import { type LabelCheck, readLabel } from './label.ts';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from './limits.ts';
import { MESSAGE_CODE, type PushPullRecord, type StreamMessage } from './message.ts';
import { readAck, readPing } from './message-reader.ts';
import { MsgpackReader } from './msgpack-reader.ts';
import { type PushPullHeader, readHeader, readRecord } from './push-pull.ts';
import { ValueScanner } from './scanner.ts';
import { readError, readUserLength } from './stream.ts';

const FIRST_BUFFER_BYTES = 1024;
/**
 * If this many bytes are there, the next value is probably complete, and is decoded without looking for its end first.
 */
const EAGER_BYTES = 256;
/** The most bytes of a ping, ack or error on a stream. */
const MAX_SMALL_BYTES = 1 << 20;

/** How to decode a stream. */
export interface StreamDecoderOptions extends LabelCheck {
  /** True for requests, which begin with the label of the cluster. False for answers, which never have one. */
  readonly expectLabel: boolean;
  /** Default {@link DEFAULT_WIRE_LIMITS}. */
  readonly limits?: WireLimits;
  /** Default: none, so encrypted messages are refused. */
  readonly keyring?: Keyring | undefined;
}

/** What has arrived on a stream so far. */
export type StreamProgress =
  /** The message is not complete yet. */
  | { readonly type: 'more' }
  /** The message is complete. Invalid records of a push/pull are left out; `faults` has one error for each of them. */
  | {
      readonly type: 'message';
      readonly message: StreamMessage;
      readonly faults: readonly WireError[];
    }
  /**
   * The message is invalid or incomplete. If `reply` is true, the receiver should send back an `error` message before
   * the stream is closed.
   */
  | { readonly type: 'failed'; readonly error: WireError; readonly reply: boolean };

const MORE: StreamProgress = { type: 'more' };

/**
 * Reads one message from a stream. The bytes can arrive in chunks of any size. The message is returned as soon as it is
 * complete, even if the stream stays open. Memory is allocated for bytes that have arrived, not for lengths that a sender
 * claims. Never throws.
 */
export class StreamDecoder {
  private readonly options: StreamDecoderOptions;
  private readonly limits: WireLimits;
  private buffer: Uint8Array = new Uint8Array(0);
  private length = 0;
  /** Position after the label header, undefined until that has arrived. */
  private start: number | undefined;
  private body: BodyReader | undefined;
  /** Looks for the end of a compress message. */
  private packed: ValueScanner | undefined;
  private reply = false;
  private progress: StreamProgress = MORE;

  constructor(options: StreamDecoderOptions) {
    checkOptions('StreamDecoder', options, {
      expectLabel: true,
      label: true,
      skipLabelCheck: true,
      limits: true,
      keyring: true,
    });
    this.options = options;
    this.limits = options.limits ?? DEFAULT_WIRE_LIMITS;
    if (!options.expectLabel) this.start = 0;
  }

  /** Adds the next bytes. They are copied. After a complete or invalid message, more bytes are ignored. */
  push(chunk: Uint8Array): StreamProgress {
    if (this.progress.type !== 'more') return this.progress;
    this.append(chunk);
    return this.attempt(() => this.advance());
  }

  /**
   * The sender has closed the stream. If the message is not complete, it is invalid: the reason is `closed` if nothing
   * has arrived, else `truncated`.
   */
  end(): StreamProgress {
    if (this.progress.type !== 'more') return this.progress;
    return this.attempt(() => {
      if (this.length === 0) throw new WireError('closed', 'stream: closed before its first byte');
      throw new WireError(
        'truncated',
        `stream: closed inside a message, after ${this.length} bytes`,
      );
    });
  }

  private attempt(step: () => StreamProgress): StreamProgress {
    try {
      this.progress = step();
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.progress = { type: 'failed', error, reply: this.reply };
    }
    if (this.progress.type !== 'more') this.buffer = new Uint8Array(0);
    return this.progress;
  }

  private append(chunk: Uint8Array): void {
    const needed = this.length + chunk.length;
    if (needed > this.buffer.length) {
      const grown = Math.min(this.buffer.length * 2, this.body?.end ?? Number.POSITIVE_INFINITY);
      const size = Math.max(FIRST_BUFFER_BYTES, needed, grown);
      const larger = new Uint8Array(size);
      larger.set(this.buffer.subarray(0, this.length));
      this.buffer = larger;
    }
    this.buffer.set(chunk, this.length);
    this.length = needed;
  }

  private advance(): StreamProgress {
    const { buffer, length } = this;
    this.start ??= readLabel(buffer, length, this.options);
    const { start } = this;
    if (start === undefined || start >= length) return MORE;
    const code = buffer[start] as number;
    if (code === MESSAGE_CODE.encrypt) return this.decrypt(start);
    if (this.options.keyring?.acceptsPlaintext === false) {
      this.reply = true;
      const text =
        'stream: it is not encrypted, but this member has keys; give all members the keys';
      throw new WireError('not_encrypted', text);
    }
    if (code === MESSAGE_CODE.compress) return this.unpack(buffer, start + 1, length);
    this.body ??= new BodyReader(code, start + 1, this.limits);
    return this.body.advance(buffer, length);
  }

  /** Waits for the whole encrypted message, and reads the message in it. */
  private decrypt(start: number): StreamProgress {
    const { buffer, length, options } = this;
    this.reply = true;
    const label = authenticatedLabel(buffer.subarray(0, start), options);
    const plain = openStreamMessage(buffer.subarray(start, length), label, options.keyring);
    if (plain === undefined) return MORE;
    if (plain[0] !== MESSAGE_CODE.compress) return this.whole(plain, 'encrypted');
    const progress = this.unpack(plain, 1, plain.length);
    if (progress.type !== 'more') return progress;
    throw new WireError('truncated', 'stream: the encrypted message ends inside a value');
  }

  /** Waits for the whole compress message, and reads the message in it. */
  private unpack(bytes: Uint8Array, start: number, end: number): StreamProgress {
    const { limits } = this;
    this.reply = true;
    this.packed ??= new ValueScanner(start, start + limits.maxCompressedBytes);
    if (!this.packed.advance(bytes, end)) return MORE;
    const reader = new MsgpackReader(bytes, start, this.packed.position);
    return this.whole(readCompressed(reader, limits.maxStreamBytes), 'compressed');
  }

  /** Reads a message that was wrapped in another, and so is all there. */
  private whole(plain: Uint8Array, wrapper: 'compressed' | 'encrypted'): StreamProgress {
    if (plain.length === 0) throw new WireError('empty', `stream: the ${wrapper} message is empty`);
    this.reply = false;
    const body = new BodyReader(plain[0] as number, 1, this.limits);
    const progress = body.advance(plain, plain.length);
    if (progress.type !== 'more') return progress;
    const text = `stream: the ${wrapper} message ends inside a value, after ${plain.length} bytes`;
    throw new WireError('truncated', text);
  }
}

/** Reads the part of a message after its type byte. The buffer may be longer at each call. */
class BodyReader {
  /** Where the message ends, once that is known. */
  end: number | undefined;
  private readonly code: number;
  private readonly limits: WireLimits;
  /** The message must end here or earlier. */
  private readonly limit: number;
  private position: number;
  /** Looks for the end of the value at `position`, if that has not arrived yet. */
  private scanner: ValueScanner | undefined;
  private header: PushPullHeader | undefined;
  private userBytes: number | undefined;
  private readonly records: PushPullRecord[] = [];
  private recordsLeft = 0;
  private readonly faults: WireError[] = [];
  private readonly faultOf = new Map<WireReason, WireError>();

  constructor(code: number, position: number, limits: WireLimits) {
    const small =
      code === MESSAGE_CODE.ping || code === MESSAGE_CODE.ack || code === MESSAGE_CODE.error;
    if (!small && code !== MESSAGE_CODE.pushPull && code !== MESSAGE_CODE.user) {
      throw new WireError('unknown_type', `stream: it cannot have a message of type ${code}`);
    }
    this.code = code;
    this.position = position;
    this.limits = limits;
    this.limit = position + (small ? MAX_SMALL_BYTES : limits.maxStreamBytes);
  }

  advance(bytes: Uint8Array, end: number): StreamProgress {
    const message = this.read(bytes, end);
    return message === undefined ? MORE : { type: 'message', message, faults: this.faults };
  }

  private read(bytes: Uint8Array, end: number): StreamMessage | undefined {
    switch (this.code) {
      case MESSAGE_CODE.pushPull:
        return this.pushPull(bytes, end);
      case MESSAGE_CODE.user:
        return this.user(bytes, end);
      case MESSAGE_CODE.ping:
        return checked(this.value(bytes, end, readPing));
      case MESSAGE_CODE.ack:
        return this.value(bytes, end, readAck);
      default:
        return this.value(bytes, end, readError);
    }
  }

  private user(bytes: Uint8Array, end: number): StreamMessage | undefined {
    this.userBytes ??= this.value(bytes, end, readUserLength);
    if (this.userBytes === undefined) return undefined;
    const payload = this.raw(bytes, end, this.userBytes);
    return payload === undefined ? undefined : { type: 'user', payload };
  }

  private pushPull(bytes: Uint8Array, end: number): StreamMessage | undefined {
    if (this.header === undefined) {
      this.header = this.value(bytes, end, readHeader);
      if (this.header === undefined) return undefined;
      this.recordsLeft = this.header.nodes;
    }
    for (; this.recordsLeft > 0; this.recordsLeft -= 1) {
      const record = this.value(bytes, end, readRecord);
      if (record === undefined) return undefined;
      this.keep(record);
    }
    const userState = this.raw(bytes, end, this.header.userStateBytes);
    if (userState === undefined) return undefined;
    return { type: 'pushPull', join: this.header.join, records: this.records, userState };
  }

  private keep(record: PushPullRecord): void {
    const reason = memberFault(record.name, record, this.limits);
    if (reason === undefined) {
      this.records.push(record);
      return;
    }
    const fault = this.faultOf.get(reason) ?? wireError(reason, 'push/pull record');
    if (fault === undefined) return;
    this.faultOf.set(reason, fault);
    this.faults.push(fault);
  }

  /** Decodes the next value with `read`. Undefined if it is not complete yet. */
  private value<T>(
    bytes: Uint8Array,
    end: number,
    read: (reader: MsgpackReader, limits: WireLimits) => T,
  ): T | undefined {
    if (this.scanner === undefined && end - this.position >= EAGER_BYTES) {
      const reader = new MsgpackReader(bytes, this.position, end);
      try {
        const value = read(reader, this.limits);
        this.moveTo(reader.position);
        return value;
      } catch (error) {
        if (!(error instanceof WireError) || error.reason !== 'truncated') throw error;
      }
    }
    this.scanner ??= new ValueScanner(this.position, this.limit);
    if (!this.scanner.advance(bytes, end)) return undefined;
    const stop = this.scanner.position;
    this.scanner = undefined;
    const value = read(new MsgpackReader(bytes, this.position, stop), this.limits);
    this.moveTo(stop);
    return value;
  }

  /** Returns the next `length` bytes as a view. Undefined if they have not all arrived yet. */
  private raw(bytes: Uint8Array, end: number, length: number): Uint8Array | undefined {
    const stop = this.position + length;
    if (stop > this.limit) throw this.tooLarge(stop);
    this.end = stop;
    return stop > end ? undefined : bytes.subarray(this.position, stop);
  }

  private moveTo(position: number): void {
    if (position > this.limit) throw this.tooLarge(position);
    this.position = position;
  }

  private tooLarge(position: number): WireError {
    const text = `stream: the message ends at byte ${position} or later, the limit is ${this.limit}`;
    return new WireError('too_large', text);
  }
}

function checked<T extends StreamMessage>(message: T | undefined): T | undefined {
  if (message === undefined || message.type !== 'ping') return message;
  const fault = checkMessage(message);
  if (fault !== undefined) throw fault;
  return message;
}
