import { expect, test } from 'vitest';
import { portOf } from '../src/internal.ts';
import { PORT, TestCluster } from './support/cluster.ts';

const COUNTERS = Array.from({ length: 100 }, (_, n) => `usage/tenant-${n}`);
const DELETES_A_DAY = 1000;
const DAY_MS = 86_400_000;

test('after a year of daily deploys, every value and total is right, and the store has not doubled', async ({
  annotate,
}) => {
  const cluster = new TestCluster();
  const replicas = [];
  let [day, added, afterMonth] = [0, 0, 0];
  const bytes = () => portOf(replicas[0].kv).store.states.full().length;

  async function start() {
    const join = replicas.map(({ ip }) => `${ip}:${PORT}`);
    const node = cluster.prepare(
      { config: { join } },
      `10.0.${day % 200}.${cluster.nodes.length + 1}`,
    );
    node.virtual.setSkewMs(day * DAY_MS);
    await cluster.settle(node.kv.start());
    replicas.push(node);
    await cluster.settle(Promise.all(COUNTERS.map((key) => node.kv.counter(key).add(3))));
    added += 3;
    await cluster.runtime.runFor(1000);
  }

  for (let n = 0; n < 3; n++) await start();
  for (day = 1; day <= 365; day++) {
    // Nothing happens at night, so the wall clocks skip it.
    for (const { virtual } of replicas) virtual.setSkewMs(day * DAY_MS);
    cluster.nodes.length = 0;
    for (let n = 0; n < 3; n++) {
      await start();
      await cluster.settle(replicas.shift().kv.shutdown());
    }
    for (let n = 0; n < DELETES_A_DAY; n++) {
      const values = replicas[n % 3].kv.values();
      await values.set(`jobs/${day}-${n}`, n);
      await values.delete(`jobs/${day}-${n}`);
    }
    await replicas[0].kv.values().set(`reports/${day}`, day);
    await replicas[1].kv.values().delete(`reports/${day - 7}`);
    await cluster.runtime.runFor(5000);
    if (day === 30) afterMonth = bytes();
  }

  await cluster.runtime.runFor(65_000);
  const lastWeek = Array.from({ length: 7 }, (_, n) => ({
    key: `reports/${359 + n}`,
    value: 359 + n,
  }));
  for (const { kv } of replicas) {
    expect(await kv.values().list()).toEqual(lastWeek);
    for (const key of COUNTERS) expect(await kv.counter(key).value()).toBe(added);
  }
  await annotate(`${afterMonth} bytes after a month, and ${bytes()} after a year`);
  expect(bytes()).toBeLessThan(2 * afterMonth);
  await cluster.close();
}, 3_600_000);
