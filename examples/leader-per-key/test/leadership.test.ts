import { type Cluster, joinCluster } from '@ml/cluster';
import { type JoinedRing, joinRing, quorumStrategy, ringCodec } from '@ml/ring';
import { afterEach, expect, test, vi } from 'vitest';
import { JOBS, leadJobs } from '../src/leadership.ts';

interface Worker {
  readonly cluster: Cluster;
  readonly workers: JoinedRing;
  readonly led: Set<string>;
}

const started: Worker[] = [];

async function start(name: string): Promise<Worker> {
  const first = started[0]?.cluster.address;
  const cluster = await joinCluster({
    name,
    join: first ?? [],
    host: '127.0.0.1',
    port: 0,
    codecs: [ringCodec],
  });
  const workers = await joinRing({
    kv: cluster.kv,
    name: 'workers',
    config: { heartbeatPeriodMs: 1000, heartbeatTimeoutMs: 5000 },
    strategy: quorumStrategy,
  });
  const led = new Set<string>();
  leadJobs(workers, (text) => {
    const [what, job] = text.split(': ');
    if (what === 'leads') led.add(job);
    else led.delete(job);
  });
  started.push({ cluster, workers, led });
  return { cluster, workers, led };
}

afterEach(async () => {
  await Promise.all(
    started.splice(0).map(async ({ cluster, workers }) => {
      await workers.close();
      await cluster.close();
    }),
  );
});

const allLed = () => started.flatMap(({ led }) => [...led]).sort();

test('each job has one leader while two processes run, and those of one that leaves get others', async () => {
  const first = await start('worker-1');
  await first.workers.ready();
  expect(allLed()).toEqual([]);
  await start('worker-2');
  await start('worker-3');
  await vi.waitFor(() => {
    expect(allLed()).toEqual(JOBS);
    for (const { workers } of started) expect(workers.ring.instances).toHaveLength(3);
  }, 60_000);

  const [leaver, ...others] = started.toSorted((a, b) => b.led.size - a.led.size);
  const kept = others.map(({ led }) => expect.arrayContaining([...led]));
  await leaver.workers.leave();
  await leaver.cluster.leave();
  expect(leaver.led.size).toBe(0);
  await vi.waitFor(() => expect(allLed()).toEqual(JOBS), 60_000);
  expect(others.map(({ led }) => [...led])).toEqual(kept);
});
