import { ProtobufReader, ProtobufWriter } from '@ml/wire';
import type { InstanceFields } from './instance.ts';
import type { Tokens } from './tokens.ts';

/** The encoded form of each set of tokens. A ring is encoded again after each heartbeat, but its tokens rarely change. */
const packed = new WeakMap<Tokens, Uint8Array>();

/** Writes the message `ring.InstanceDesc` of ring.proto. R-4 */
export function writeInstance(writer: ProtobufWriter, instance: InstanceFields): void {
  writer
    .text(1, instance.addr)
    .int64(2, instance.heartbeatUnixS)
    .int64(3, instance.stateCode)
    .bytes(6, pack(instance.tokens))
    .text(7, instance.zone)
    .int64(8, instance.registeredUnixS)
    .text(9, instance.encodedId)
    .int64(10, instance.readOnlyUpdatedUnixS)
    .bool(11, instance.readOnly);
  for (const [component, version] of instance.versions) {
    writer.message(12, () => writer.uint64(1, component, true).uint64(2, version, true));
  }
  writer.raw(instance.unknownFields);
}

/** The content of a packed field with these tokens. */
function pack(tokens: Tokens): Uint8Array {
  let bytes = packed.get(tokens);
  if (bytes === undefined) {
    const field = new ProtobufReader(new ProtobufWriter().uint32s(1, tokens.values).finish());
    bytes = field.next() ? field.bytes() : new Uint8Array(0);
    packed.set(tokens, bytes);
  }
  return bytes;
}
