import { ProtobufWriter } from '@ml/wire';
import { expect, test } from 'vitest';
import { ElectedReplica, electedReplicaCodec } from '../../src/grafana.ts';

type Fields = readonly [replica: string, received: number, elected: number, deleted?: number];

function election([replica, received, elected, deleted = 0]: Fields): ElectedReplica {
  const writer = new ProtobufWriter().text(1, replica).int64(2, received).int64(3, deleted);
  return new ElectedReplica(writer.int64(4, elected).finish());
}

test.each<[string, Fields, Fields]>([
  ['a later sample of the same replica', ['a', 11, 1], ['a', 10, 5]],
  ['a deletion at the same sample', ['a', 10, 5, 20], ['a', 10, 5]],
  ['a sample after a deletion', ['a', 11, 5], ['a', 10, 5, 20]],
  ['a later election, even with an older sample', ['b', 9, 6], ['a', 10, 5]],
  ['a later sample at the same election time', ['b', 11, 5], ['a', 10, 5]],
])('%s wins in either order, K-62', (_, won, lost) => {
  const [winner, loser] = [election(won), election(lost)];
  expect(loser.merge(winner)).toEqual({ value: winner, change: winner });
  expect(winner.merge(loser)).toEqual({ value: winner, change: undefined });
  expect(winner.merge(election(won)).change).toBeUndefined();
  expect(winner.mergeContent()).not.toEqual(loser.mergeContent());
});

test('fields of a newer Mimir are passed on', () => {
  const message = new ProtobufWriter().text(1, 'a').int64(5, 3).text(9, 'new').finish();
  const read = electedReplicaCodec.decode(electedReplicaCodec.encode(new ElectedReplica(message)));
  expect(read).toMatchObject({ replica: 'a', electedChanges: 3, message: new Uint8Array(message) });
});
