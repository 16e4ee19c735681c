import { expect, test } from 'vitest';
import { joinRing, Write } from '../src/index.ts';
import { Tokens } from '../src/model/index.ts';
import { key, startUnixS, world } from './support/lifecyclers.ts';

/** An observer, and a function that brings it a heartbeat after some time and says whether the instance is then healthy. */
async function observe(at = world()) {
  const kv = { runtime: at.runtime, identity: { id: 'o', addr: 'o:1' }, client: () => at.kv };
  const { ring } = await at.settle(joinRing({ kv, name: 'test', key, mode: 'observer' }));
  return async (afterMs, stampS) => {
    await at.runtime.runFor(afterMs);
    at.put({
      id: 'b',
      state: 'ACTIVE',
      tokens: Tokens.of([1]),
      heartbeatUnixS: startUnixS + stampS,
    });
    await at.runtime.runFor(1);
    return ring.getAllHealthy(Write).instances.length > 0;
  };
}

test.each([0, -600])(
  'heartbeats that a partition has held up revive no instance whose clock is off by %i s, R-38',
  async (skewS) => {
    const isHealthyAfter = await observe();
    await isHealthyAfter(0, skewS);
    expect(await isHealthyAfter(2000, skewS + 2)).toBe(true);
    expect([await isHealthyAfter(30_000, skewS + 4), await isHealthyAfter(10, skewS + 6)]).toEqual([
      false,
      false,
    ]);
  },
);

test('an instance whose heartbeats fall behind for good is healthy from the second one on', async () => {
  const isHealthyAfter = await observe();
  await isHealthyAfter(0, 0);
  expect([await isHealthyAfter(30_000, 2), await isHealthyAfter(2000, 4)]).toEqual([false, true]);
});

test('a second delayed heartbeat counts for half the timeout, and a third for all of it', async () => {
  const healthAfterSix = async (stampsS) => {
    const isHealthyAfter = await observe();
    await isHealthyAfter(0, 0);
    await isHealthyAfter(30_000, 2);
    for (const stampS of stampsS) await isHealthyAfter(2000, stampS);
    return await isHealthyAfter(6000, stampsS.at(-1));
  };
  expect([await healthAfterSix([4]), await healthAfterSix([4, 6])]).toEqual([false, true]);
});

test('two delayed heartbeats that arrive further apart than the timeout revive no instance', async () => {
  const isHealthyAfter = await observe();
  await isHealthyAfter(0, 0);
  expect([await isHealthyAfter(30_000, 2), await isHealthyAfter(25_000, 4)]).toEqual([
    false,
    false,
  ]);
});

test('a further heartbeat does not shorten the time for which the last one counts', async () => {
  const at = world();
  const isHealthyAfter = await observe(at);
  at.put({ id: 'other', state: 'PENDING', heartbeatUnixS: startUnixS });
  await isHealthyAfter(0, 900);
  await at.settle(at.kv.cas(key, (ring) => ring?.delete('b')));
  // Until the clock has caught up with them, stamps advance by only a second for each write.
  expect([await isHealthyAfter(60_000, 930), await isHealthyAfter(400, 931)]).toEqual([true, true]);
});
