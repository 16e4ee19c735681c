import { expect, test } from 'vitest';
import { canonicalRing, ringHeartbeats } from '../../src/model/heartbeats.ts';
import { InstanceDesc, RingDesc } from '../../src/model/index.ts';
import { Tokens } from '../../src/model/tokens.ts';

const { of, omit, raise, select } = ringHeartbeats;
const BASE = InstanceDesc.of({ id: 'a', heartbeatUnixS: 10, tokens: Tokens.of([1, 2]) });
const ringWith = (...changes) =>
  RingDesc.of(changes.map((one) => new InstanceDesc({ ...BASE, ...one })));
const OTHER_FIELDS = {
  id: 'b',
  addr: 'b:1',
  stateCode: 1,
  tokens: Tokens.of([1, 3]),
  zone: 'z',
  registeredUnixS: 1,
  encodedId: '',
  readOnlyUpdatedUnixS: 1,
  readOnly: true,
  versions: new Map([[1n, 2n]]),
  unknownFields: Uint8Array.of(0x68, 1),
};

test('a heartbeat raises the timestamp of a matching entry, and never lowers it', () => {
  const [older, newer] = [10, 12].map((heartbeatUnixS) =>
    ringWith({ heartbeatUnixS, encodedId: '' }),
  );
  expect(raise(older, of(newer)).change.instances).toEqual(newer.instances);
  expect(raise(newer, of(older))).toEqual({ change: undefined, missing: [] });
  expect(canonicalRing(older)).toEqual(canonicalRing(newer));
});

test.each(Object.keys(BASE).filter((name) => name !== 'heartbeatUnixS'))(
  'a newer entry with another %s is missing',
  (name) => {
    const newer = ringWith({ [name]: OTHER_FIELDS[name], heartbeatUnixS: 12 });
    const { change, missing } = raise(ringWith({}), of(newer));
    expect([change, select(newer, new Set(missing)).size]).toEqual([undefined, 1]);
    expect(canonicalRing(newer)).not.toEqual(canonicalRing(ringWith({})));
  },
);

test('a tombstone has no heartbeat, and takes none', () => {
  const left = RingDesc.of([BASE.tombstone(11)]);
  expect(of(left)).toEqual([]);
  expect(raise(left, of(ringWith({ heartbeatUnixS: 12 }))).change).toBeUndefined();
  expect(canonicalRing(left)).not.toEqual(canonicalRing(RingDesc.of([BASE.tombstone(12)])));
});

test('vectors carry neither of two ids with one hash', () => {
  const [older, newer] = [10, 12].map((heartbeatUnixS) =>
    ringWith({ id: 'plumless', heartbeatUnixS }, { id: 'buckeroo', heartbeatUnixS }),
  );
  expect(raise(older, of(newer)).missing).toHaveLength(2);
  expect(canonicalRing(older)).not.toEqual(canonicalRing(newer));
});

test('omit() keeps a tombstone whose id has the hash of an omitted one', () => {
  const [left, live] = ringWith({ id: 'buckeroo' }, { id: 'plumless' }).instances;
  const ring = RingDesc.of([left.tombstone(11), live]);
  const ids = new Set(of(ring).map(({ id }) => id));
  expect(omit(ring, ids).mergeContent()).toEqual(['buckeroo']);
});
