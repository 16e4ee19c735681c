import { describe, expect, test } from 'vitest';
import { vectorCluster } from './support/vector-cluster.ts';

/** The period, the rounding of timestamps, and the delay of vectors. */
const CALM_AGE_MS = 2000 + 1000 + 2000;
const TIMEOUT_MS = 10_000;
const AS_GO = { syncMessages: false };

async function idle(count, given) {
  const cluster = vectorCluster();
  await cluster.grow(count, given);
  return await cluster.measure(60_000);
}

describe('an idle ring, K-81', () => {
  test.each([2, 3, 12])('of %i is quiet, and its heartbeats are in time', async (count) => {
    const { bytesPerS, ageMs } = await idle(count);
    expect(bytesPerS).toBeLessThan(700);
    expect(ageMs).toBeLessThanOrEqual(CALM_AGE_MS);
  });

  test.each([{}, { numTokens: 1 }, { numTokens: 1, heartbeatPeriodMs: 30_000 }])(
    'sends less than with broadcasts: %o',
    async (config) => {
      const broadcast = await idle(5, { ring: { config, heartbeats: 'broadcast' } });
      expect((await idle(5, { ring: { config } })).bytesPerS).toBeLessThan(broadcast.bytesPerS);
    },
  );

  test('broadcasts if its timeout has no room for a delay', async () => {
    const config = { heartbeatTimeoutMs: 5000 };
    expect(await idle(4, { ring: { config } })).toEqual(
      await idle(4, { ring: { config, heartbeats: 'broadcast' } }),
    );
  });

  test('stays quiet and in time among observers, plain stores and members without the codec', async () => {
    const { add, grow, measure, runtime } = vectorCluster();
    await grow(3);
    await add({ ring: { mode: 'observer' } });
    await add({ ring: false });
    await grow(9, { ring: false, store: { codecs: [] } });
    await runtime.runFor(60_000);
    const { bytesPerS, ageMs } = await measure(60_000);
    expect(bytesPerS).toBeLessThan(700);
    expect(ageMs).toBeLessThanOrEqual(CALM_AGE_MS);
  });

  test('stays quiet and healthy with clocks that are years apart', async () => {
    const { add, grow, measure } = vectorCluster();
    for (const clockSkewMs of [-1e11, 1e11 + 300, 700, -3_600_900, 90_100, 1300])
      await add({ clockSkewMs });
    await grow(2);
    const { bytesPerS, ageMs } = await measure(60_000);
    expect(bytesPerS).toBeLessThan(700);
    expect(ageMs).toBeLessThan(7000);
  });

  test.each([1, 8])('stays quiet while %i of 8 members lag a little', async (count) => {
    const { grow, block, measure, all } = vectorCluster();
    await grow(8);
    block(all.slice(0, count), 300, 1700);
    const { bytesPerS, ageMs } = await measure(60_000);
    expect(bytesPerS).toBeLessThan(700);
    expect(ageMs).toBeLessThan(7000);
  });

  test('stays healthy over UDP that loses a tenth of its packets', async () => {
    const { grow, measure } = vectorCluster(1, { mode: 'udp', link: { loss: 0.1 } });
    await grow(6);
    expect((await measure(120_000)).ageMs).toBeLessThan(TIMEOUT_MS);
  });

  test('broadcasts any other change at once', async () => {
    const { grow, all, runtime } = vectorCluster();
    await grow(9);
    await runtime.settle(all[0].ring.lifecycler.changeReadOnly(true));
    await runtime.runFor(50);
    expect(all.filter((one) => !one.entryOf('i0').readOnly)).toHaveLength(0);
  });

  test('fetches an entry whose broadcast a member has missed', async () => {
    const { grow, all, runtime } = vectorCluster();
    await grow(4, { store: { gossip: { pushPullIntervalMs: 0 } } });
    all[3].drops = ({ bytes }) => bytes.length > 400;
    await runtime.settle(all[0].ring.lifecycler.changeReadOnly(true));
    await runtime.runFor(2000);
    expect(all[3].entryOf('i0').readOnly).toBe(true);
  });
});

describe('heartbeats are broadcast', () => {
  test('while a member does not understand vectors', async () => {
    const { add, grow, measure, runtime, all } = vectorCluster();
    await grow(4);
    const old = await add({ store: AS_GO });
    await runtime.runFor(15_000);
    const mixed = await measure(20_000);
    expect(mixed.bytesPerS).toBeGreaterThan(4000);
    await runtime.settle(
      old.ring
        .close()
        .then(() => old.kv.leave())
        .then(() => old.kv.close()),
    );
    expect((await measure(20_000, all.slice(0, 4))).ageMs).toBeLessThanOrEqual(CALM_AGE_MS);
    expect((await measure(20_000, all.slice(0, 4))).bytesPerS).toBeLessThan(700);
  });

  test.each([1, 2, 3, 4, 5, 6])(
    'in time after half of the members vanish: seed %i',
    async (seed) => {
      const { grow, measure, all, network } = vectorCluster(seed);
      await grow(10);
      for (const { host, node } of all.splice(5)) {
        network.kill(host);
        node.pause();
      }
      expect((await measure(20_000)).ageMs).toBeLessThan(TIMEOUT_MS);
    },
  );

  test.each([
    [4, 1500],
    [8, 1500],
    [1, 3000],
  ])('in time when %i of 8 members have turns of %i ms', async (count, turnMs) => {
    const { grow, block, measure, all } = vectorCluster();
    await grow(8);
    block(all.slice(0, count), turnMs, turnMs + 20);
    expect((await measure(40_000)).ageMs).toBeLessThan(TIMEOUT_MS);
  });

  test('by all when only one member misses its vectors', async () => {
    const { grow, measure, all } = vectorCluster();
    await grow(5, { store: { gossip: { compression: false } } });
    // After the checksum comes the type of a user message, and then the mark of a sync message.
    all[4].drops = ({ bytes }) => bytes[5] === 8 && bytes[6] === 0xff;
    const { ageMs, bytesPerS } = await measure(60_000);
    expect(bytesPerS).toBeGreaterThan(2000);
    expect(ageMs).toBeLessThan(TIMEOUT_MS);
  });

  test('while a second process waits for the same id', async () => {
    const { add, grow, runtime, measure, all } = vectorCluster();
    await grow(5);
    const twin = await add({ ring: { instance: { id: 'i1' } } });
    await runtime.runFor(20_000);
    expect((await measure(30_000, all.slice(0, 5))).bytesPerS).toBeGreaterThan(4000);
    expect(await twin.ring.waitingFor()).toMatch(/another process/);
  });
});

test('a push/pull carries heartbeats without their entries, K-82', async () => {
  const gossip = { gossipNodes: 0, probeIntervalMs: 0, pushPullIntervalMs: 3000 };
  const { ageMs, bytesPerS } = await idle(2, {
    store: { gossip },
    ring: { heartbeats: 'broadcast' },
  });
  expect(ageMs).toBeLessThanOrEqual(6000);
  expect(bytesPerS).toBeLessThan(300);
});
