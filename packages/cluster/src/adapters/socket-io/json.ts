import { Buffer } from 'node:buffer';
import { isRecord } from '@ml/runtime/internal';

/** A value as JSON, followed by the binary data that it holds. */
export type Packed = string | readonly [json: string, ...attachments: Uint8Array[]];

/** The key of the object that stands for an attachment. */
const ATTACHMENT = '\0attachment';

/** Serialises as Socket.IO's parser does: bytes stay bytes, and `JSON.stringify` decides about all else. @throws as that */
export function pack(value: object): Packed {
  if (!hasBytes(value)) return JSON.stringify(value);
  const attachments: Uint8Array[] = [];
  return [JSON.stringify(detach(value, attachments)), ...attachments];
}

export function unpack(packed: Packed): unknown {
  if (typeof packed === 'string') return JSON.parse(packed);
  const [json, ...attachments] = packed;
  return JSON.parse(json, (_key, value: unknown) =>
    isRecord(value) && ATTACHMENT in value ? attachments[Number(value[ATTACHMENT])] : value,
  );
}

export function isPacked(value: unknown): value is Packed {
  return typeof (Array.isArray(value) ? value[0] : value) === 'string';
}

/** Attachments share memory with the payload, which its program may reuse. */
export function copied(packed: Packed): Packed {
  if (typeof packed === 'string') return packed;
  const [json, ...attachments] = packed;
  return [json, ...attachments.map((bytes) => Buffer.from(bytes))];
}

/** About how many bytes it takes in memory. */
export function sizeOf(packed: Packed): number {
  return typeof packed === 'string'
    ? packed.length
    : packed.reduce((sum, part) => sum + part.length, 0);
}

function hasBytes(given: unknown): boolean {
  const value = serialised(given);
  if (typeof value !== 'object' || value === null) return false;
  return isBytes(value) || (Array.isArray(value) ? value : Object.values(value)).some(hasBytes);
}

function detach(given: unknown, attachments: Uint8Array[]): unknown {
  if (!hasBytes(given)) return given;
  const value = serialised(given) as object;
  if (isBytes(value)) {
    const bytes = ArrayBuffer.isView(value)
      ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
      : new Uint8Array(value);
    return { [ATTACHMENT]: attachments.push(bytes) - 1 };
  }
  if (Array.isArray(value)) return Array.from(value, (item) => detach(item, attachments));
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, detach(item, attachments)]),
  );
}

function serialised(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('toJSON' in value) || isBytes(value))
    return value;
  return typeof value.toJSON === 'function' ? value.toJSON() : value;
}

function isBytes(value: object): value is ArrayBuffer | ArrayBufferView {
  return ArrayBuffer.isView(value) || value instanceof ArrayBuffer;
}
