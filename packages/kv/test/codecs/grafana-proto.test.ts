import { fileURLToPath } from 'node:url';
import { snappyEncode } from '@ml/wire';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { beaconsCodec, electedReplicaCodec } from '../../src/grafana.ts';

const schema = protobuf.loadSync(
  fileURLToPath(new URL('../../proto/grafana.proto', import.meta.url)),
);
const encode = (type: string, value: object) =>
  snappyEncode(schema.lookupType(type).encode(value).finish());

test('grafana.proto describes beacons', () => {
  const beacons = { 42: { publishedAt: 1, deletedAt: 2, publishedBy: 'a' } };
  expect([...beaconsCodec.decode(encode('PropagationDelayTrackerDesc', { beacons })).byId]).toEqual(
    [[42n, { publishedUnixMs: 1, deletedUnixMs: 2, publishedBy: 'a' }]],
  );
});

test('grafana.proto describes an elected replica', () => {
  const fields = { replica: 'a', receivedAt: 1, deletedAt: 2, electedAt: 3, electedChanges: 4 };
  expect(electedReplicaCodec.decode(encode('ReplicaDesc', fields))).toMatchObject({
    replica: 'a',
    receivedUnixMs: 1,
    deletedUnixMs: 2,
    electedUnixMs: 3,
    electedChanges: 4,
  });
});
