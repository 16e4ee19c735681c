import { expect, test } from 'vitest';
import { readConfig, readFlags } from '../src/cli/read-config.ts';
import { SimCluster, type SimMember } from './support/cluster.ts';
import { host, pagesOf } from './support/pages.ts';

const KEYS = Array.from({ length: 200 }, (_, at) => `key-${at}`);
const ringOf = (...flags: string[]) => readConfig(readFlags(flags), {}).config.ring;

async function ownersAt(node: SimMember, cluster: SimCluster): Promise<string[]> {
  const request = { url: '/api/v1/owners', payload: { keys: KEYS }, headers: { host } };
  const answer = await pagesOf(node, cluster).inject({ method: 'POST', ...request });
  return answer.json().owner.map((owner) => owner?.id);
}

test.each([0, 90_000, -90_000])(
  "a crashed server's keys have a live owner within 20 s, and a newcomer gets ready (a clock is off by %i ms)",
  async (clockSkewMs) => {
    await using cluster = new SimCluster();
    const [a, b, c] = [cluster.add('a'), cluster.add('b', { clockSkewMs }), cluster.add('c')];
    await cluster.start(62_000);
    expect(new Set(await ownersAt(a, cluster))).toEqual(new Set(['a', 'b', 'c']));
    expect(await ownersAt(b, cluster)).toEqual(await ownersAt(a, cluster));

    cluster.network.partition([c.ip], ['10.0.0.1', '10.0.0.2', '10.0.0.4']);
    await cluster.runtime.runFor(20_000);
    expect(new Set(await ownersAt(a, cluster))).toEqual(new Set(['a', 'b']));
    expect(await ownersAt(b, cluster)).toEqual(await ownersAt(a, cluster));

    const newcomer = cluster.add('d');
    await cluster.during(newcomer.start());
    await cluster.runtime.runFor(10_000);
    expect(await newcomer.readiness()).toBe('ready');
  },
);

test('the oldest heartbeat is absent for a state without instances', async () => {
  await using cluster = new SimCluster();
  const only = cluster.add('a');
  const observer = cluster.add('observer', { config: { ring: { mode: 'observer' } } });
  await cluster.start(30_000);
  const oldest = () =>
    observer.metrics.value('pyroscope_ring_oldest_member_timestamp', {
      name: 'ml',
      state: 'ACTIVE',
    });
  expect(oldest()).toBeGreaterThan(0);
  await cluster.during(only.member.leave());
  await cluster.runtime.runFor(10_000);
  expect(oldest()).toBeUndefined();
});

test("a member of a foreign ring has dskit's defaults", () => {
  const dskit = { lifecycler: 'classic', replicationFactor: 1, heartbeatTimeoutMs: 60_000 };
  expect(ringOf('-ring.join-foreign')).toMatchObject(dskit);
  const ours = { lifecycler: 'basic', replicationFactor: 3, heartbeatTimeoutMs: 20_000 };
  expect(ringOf()).toMatchObject(ours);
});

test.each([
  'join-after=1s',
  'min-ready-duration=15s',
  'final-sleep=0s',
  'readiness-check-ring-health',
])('-ring.%s needs the classic lifecycler', (flag) => {
  expect(() => ringOf(`-ring.${flag}`)).toThrow('set -ring.lifecycler=classic');
  expect(ringOf(`-ring.${flag}`, '-ring.lifecycler=classic').lifecycler).toBe('classic');
});
