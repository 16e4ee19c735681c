import { expect, onTestFinished, test, vi } from 'vitest';
import { joinPairs } from '../../src/codecs/full-state.ts';
import { KvDelegate } from '../../src/member/receiving/delegate.ts';
import { isSyncMessage } from '../../src/sync/messages.ts';
import { fromHex } from '../support/bytes.ts';
import { PORT, put, seen, TestCluster } from '../support/cluster.ts';

const cutOff = (state) => state.subarray(0, -1);

/** Starts a newcomer whose seed has a value. Until `mend()`, each state passes through `damage`. */
async function joinWith(damage) {
  const cluster = new TestCluster();
  onTestFinished(() => cluster.close());
  const [seed] = await cluster.startMany(1);
  await put(cluster, seed, 'key', 'a', 1);
  await cluster.runtime.runFor(60_000);
  const { mergeRemoteState } = KvDelegate.prototype;
  const damaging = vi.spyOn(KvDelegate.prototype, 'mergeRemoteState').mockImplementation(function (
    state,
    ...more
  ) {
    mergeRemoteState.call(this, damage(state), ...more);
  });
  const mend = () => damaging.mockRestore();
  onTestFinished(mend);
  const newcomer = await cluster.start({ config: { join: [`${seed.ip}:${PORT}`] } });
  await cluster.runtime.runFor(11_000);
  return { cluster, seed, newcomer, mend };
}

test.each([
  ['is cut off', cutOff],
  ['has a pair that is no protobuf', () => joinPairs([fromHex('ffffffff')])],
])('a state that %s is no join, and a whole one ends the wait', async (_, damage) => {
  const { cluster, newcomer, mend } = await joinWith(damage);
  expect(newcomer.kv.waitingFor).toMatch(/the member at 10.0.0.1:\d+ cannot be decoded/);

  mend();
  await cluster.runtime.runFor(6000);
  expect(newcomer.kv.waitingFor).toBeUndefined();
  expect(seen(newcomer, 'key', 'a')).toBe(1);
});

test('a whole state ends the wait also if the newcomer has not asked for it', async () => {
  const { cluster, seed, newcomer, mend } = await joinWith(cutOff);
  mend();
  await cluster.settle(seed.kv.memberlist.join([`${newcomer.ip}:${PORT}`]));
  await cluster.runtime.runFor(100);
  expect(newcomer.kv.waitingFor).toBeUndefined();
});

test('a write that waits for its replicas is no whole state', async () => {
  const { cluster, seed, newcomer, mend } = await joinWith((state) =>
    isSyncMessage(state) ? state : cutOff(state),
  );
  await cluster.settle(seed.kv.values().set('k', 1, { waitForReplicas: true }));
  await cluster.runtime.runFor(6000);
  expect(newcomer.kv.waitingFor).toMatch(/cannot be decoded/);

  mend();
  await cluster.runtime.runFor(6000);
  expect(newcomer.kv.waitingFor).toBeUndefined();
  expect(seen(newcomer, 'key', 'a')).toBe(1);
});

test('a key of a Go member that is not UTF-8 keeps no newcomer waiting', async () => {
  const notUtf8 = joinPairs([fromHex('0a02c328')]);
  const { newcomer } = await joinWith((state) => Uint8Array.of(...notUtf8, ...state));
  expect(newcomer.kv.waitingFor).toBeUndefined();
  expect(seen(newcomer, 'key', 'a')).toBe(1);
});
