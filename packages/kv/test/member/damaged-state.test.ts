import { expect, onTestFinished, test, vi } from 'vitest';
import { joinPairs } from '../../src/codecs/full-state.ts';
import { KvDelegate } from '../../src/member/delegate.ts';
import { fromHex } from '../support/bytes.ts';
import { PORT, put, seen, TestCluster } from '../support/cluster.ts';

test.each([
  ['is cut off', (state) => state.subarray(0, -1)],
  ['has a pair that is no protobuf', () => joinPairs([fromHex('ffffffff')])],
])('a state that %s is no join, and a whole one ends the wait', async (_, damage) => {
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
  const newcomer = await cluster.start({ config: { join: [`${seed.ip}:${PORT}`] } });
  await cluster.runtime.runFor(10_000);
  expect(newcomer.kv.waitingFor).toMatch(/the member at 10.0.0.1:\d+ cannot be decoded/);

  damaging.mockRestore();
  await cluster.runtime.runFor(6000);
  expect(newcomer.kv.waitingFor).toBeUndefined();
  expect(seen(newcomer, 'key', 'a')).toBe(1);
});
