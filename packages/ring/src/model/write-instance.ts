import type { ProtobufWriter } from '@ml/wire';
import type { InstanceFields } from './instance.ts';

/** Writes the message `ring.InstanceDesc` of ring.proto. R-4 */
export function writeInstance(writer: ProtobufWriter, instance: InstanceFields): void {
  writer
    .text(1, instance.addr)
    .int64(2, instance.heartbeatUnixS)
    .int64(3, instance.stateCode)
    .uint32s(6, instance.tokens.values)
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
