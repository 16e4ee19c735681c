// Messages of PostgreSQL's frontend/backend protocol 3.0: a type byte, a length that counts itself, and a body.

/** A whole message. */
export type Message = Buffer;

/** The codes that take the place of a protocol version in a connection's first packet. */
export const REQUEST_CODES = { cancel: 80_877_102, ssl: 80_877_103, gss: 80_877_104 } as const;

const HEADER_BYTES = 5;
/** PostgreSQL's own limits. */
const MAX_STARTUP_BYTES = 10_000;
const MAX_MESSAGE_BYTES = 2 ** 30;

/** Cuts a stream into messages. */
export class MessageReader {
  #chunks: Buffer[] = [];
  #bytes = 0;

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** The next whole message. A startup packet has no type byte. */
  next(kind: 'startup' | 'message' = 'message'): Message | 'invalid' | undefined {
    const at = kind === 'startup' ? 0 : 1;
    if (this.#bytes < at + 4) return undefined;
    const length = this.#head(at + 4).readUInt32BE(at);
    const [least, most] = kind === 'startup' ? [8, MAX_STARTUP_BYTES] : [4, MAX_MESSAGE_BYTES];
    if (length < least || length > most) return 'invalid';
    if (this.#bytes < at + length) return undefined;
    const head = this.#head(at + length);
    this.#bytes -= at + length;
    if (head.length === at + length) this.#chunks.shift();
    else this.#chunks[0] = head.subarray(at + length);
    return head.subarray(0, at + length);
  }

  /** The first chunk, joined with the others if it is shorter than `bytes`. */
  #head(bytes: number): Buffer {
    const [first] = this.#chunks;
    if (first !== undefined && first.length >= bytes) return first;
    const joined = Buffer.concat(this.#chunks);
    this.#chunks = [joined];
    return joined;
  }
}

export function typeOf(message: Message): string {
  return String.fromCharCode(message[0] ?? 0);
}

/** Strings get a terminating zero, and numbers take four bytes. */
export function message(type: string, ...parts: readonly (string | number | Buffer)[]): Message {
  const body = parts.map((part) => {
    if (typeof part === 'string') return Buffer.from(`${part}\0`);
    return typeof part === 'number' ? int32(part) : part;
  });
  const length = body.reduce((sum, part) => sum + part.length, 4);
  return Buffer.concat([Buffer.from(type), int32(length), ...body]);
}

/** The first `count` strings of a body, from `skip` bytes on, and the bytes after them. */
export function stringsOf(
  whole: Message,
  count: number,
  skip = 0,
): { readonly strings: readonly string[]; readonly rest: Buffer } {
  const strings: string[] = [];
  let at = HEADER_BYTES + skip;
  while (strings.length < count && at < whole.length) {
    const zero = whole.indexOf(0, at);
    const end = zero < 0 ? whole.length : zero;
    strings.push(whole.toString('utf8', at, end));
    at = end + 1;
  }
  return { strings, rest: whole.subarray(at) };
}

/** The fields of an ErrorResponse or a NoticeResponse by their letter: `C` is the SQLSTATE, and `M` the message. */
export function fieldsOf(whole: Message): Readonly<Record<string, string>> {
  const { strings } = stringsOf(whole, Number.POSITIVE_INFINITY);
  return Object.fromEntries(strings.map((field) => [field.slice(0, 1), field.slice(1)]));
}

/** The columns of a DataRow in text format. NULL is the empty string. */
export function columnsOf(row: Message): readonly string[] {
  const columns: string[] = [];
  for (let at = HEADER_BYTES + 2; at < row.length;) {
    const length = Math.max(row.readInt32BE(at), 0);
    columns.push(row.toString('utf8', at + 4, at + 4 + length));
    at += 4 + length;
  }
  return columns;
}

export function errorResponse(code: string, text: string, severity = 'ERROR'): Message {
  return message('E', `S${severity}`, `V${severity}`, `C${code}`, `M${text}`, '');
}

/** `I`: idle. `T`: in a transaction. `E`: in a failed transaction. */
export function readyForQuery(status: string): Message {
  return message('Z', Buffer.from(status));
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
