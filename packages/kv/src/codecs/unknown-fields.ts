// protobufjs keeps the fields that a message type lacks in the property `$unknowns`, but version 7 drops them. They are
// also lost if the type comes from a second installed copy of version 8. In those cases these functions keep the
// fields, by walking a message and its bytes side by side.
import { ProtobufReader, ProtobufWriter } from '@ml/wire';
import protobuf, { type Field, type Type } from 'protobufjs';
import { isObject, messageTypeOf } from './message-fields.ts';

const LENGTH_DELIMITED = 2;
const GROUP_START = 3;
const MAP_KEY = 1;
const MAP_VALUE = 2;

/** A message with its type and its encoding. */
export interface Encoded {
  readonly type: Type;
  readonly message: object;
  readonly bytes: Uint8Array;
}

interface EncodedField {
  readonly number: number;
  /** The encoded field, including its tag. */
  readonly raw: Uint8Array;
  /** The message that the field holds. In a map, `key` is the field of the entry's key. */
  readonly nested?: (Encoded & { readonly key?: Uint8Array }) | undefined;
}

export function unknownsOf(message: { readonly $unknowns?: Uint8Array[] }): readonly Uint8Array[] {
  return message.$unknowns ?? [];
}

/** Sets `$unknowns` on a decoded message and on each message in it. */
export function attachUnknowns(decoded: Encoded): void {
  const unknowns: Uint8Array[] = [];
  for (const { number, raw, nested } of fieldsOf(decoded)) {
    if (nested !== undefined) attachUnknowns(nested);
    else if (decoded.type.fieldsById[number] === undefined) unknowns.push(raw);
  }
  if (unknowns.length > 0)
    Reflect.defineProperty(decoded.message, '$unknowns', { value: unknowns, configurable: true });
}

/** Returns the encoding with the `$unknowns` of the message and of each message in it. */
export function withUnknowns(encoded: Encoded): Uint8Array {
  const writer = new ProtobufWriter();
  for (const { number, raw, nested } of fieldsOf(encoded)) {
    if (nested?.key !== undefined) {
      const { key } = nested;
      writer.message(number, () => writer.raw(key).bytes(MAP_VALUE, withUnknowns(nested), true));
    } else if (nested !== undefined && wireTypeOf(raw) === GROUP_START) {
      const tagBytes = valueIn(raw).pos;
      writer.raw(raw.subarray(0, tagBytes)).raw(withUnknowns(nested)).raw(raw.subarray(-tagBytes));
    } else if (nested !== undefined) writer.bytes(number, withUnknowns(nested), true);
    // Copies only the fields that the type knows. If the type comes from a second copy of protobufjs 8, the encoding
    // already has the unknown fields, and they would otherwise appear twice, since they are appended below.
    else if (encoded.type.fieldsById[number] !== undefined) writer.raw(raw);
  }
  for (const raw of unknownsOf(encoded.message)) writer.raw(raw);
  return writer.finish();
}

function* fieldsOf({ type, message, bytes }: Encoded): Generator<EncodedField> {
  const counts = new Map<number, number>();
  for (const [number, raw] of split(bytes)) {
    const index = counts.get(number) ?? 0;
    counts.set(number, index + 1);
    const field = type.fieldsById[number];
    yield {
      number,
      raw,
      nested: field && nestedIn(field, Reflect.get(message, field.name), raw, index),
    };
  }
}

/** @param index how many fields with this number came before */
function nestedIn(
  field: Field,
  held: unknown,
  raw: Uint8Array,
  index: number,
): EncodedField['nested'] {
  const type = messageTypeOf(field);
  const bytes = type && messageIn(raw);
  if (type === undefined || bytes === undefined || !isObject(held)) return undefined;
  if (!('keyType' in field)) {
    const message: unknown = Array.isArray(held) ? held[index] : held;
    return isObject(message) ? { type, message, bytes } : undefined;
  }
  const entry = new Map(split(bytes));
  const [key = new Uint8Array(0), value] = [entry.get(MAP_KEY), entry.get(MAP_VALUE)];
  const message: unknown = Reflect.get(held, keyText(key, String(field.keyType)));
  return value && isObject(message)
    ? { type, message, bytes: valueIn(value).bytes(), key }
    : undefined;
}

/** The property that a decoded map has for a key. An entry may leave out a key that is 0, false or empty. */
function keyText(raw: Uint8Array, keyType: string): string {
  const reader = raw.length > 0 ? valueIn(raw) : protobuf.Reader.create(new Uint8Array(8));
  // A reader has a method for each scalar type.
  return String(Reflect.apply(Reflect.get(reader, keyType), reader, []));
}

/** A reader that is positioned after the field's tag. */
function valueIn(raw: Uint8Array): protobuf.Reader {
  return protobuf.Reader.create(raw).skip();
}

/** The message in a field either follows its length, or lies between the two equally long tags of a group. */
function messageIn(raw: Uint8Array): Uint8Array | undefined {
  const reader = valueIn(raw);
  if (wireTypeOf(raw) === GROUP_START) return raw.subarray(reader.pos, -reader.pos);
  return wireTypeOf(raw) === LENGTH_DELIMITED ? reader.bytes() : undefined;
}

function wireTypeOf(raw: Uint8Array): number {
  return (raw[0] ?? 0) & 7;
}

function* split(bytes: Uint8Array): Generator<[number: number, raw: Uint8Array]> {
  for (const reader = new ProtobufReader(bytes); reader.next();) yield [reader.field, reader.raw()];
}
