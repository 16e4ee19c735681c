import { describe, expect, test } from 'vitest';
import { readConfig, readFlags } from '../src/cli/read-config.ts';
import { SimCluster } from './support/cluster.ts';

const KEYS = Array.from({ length: 40 }, (_, i) => `key-${i}`);

test('a flapping service stays out until it has passed several times in a row', async () => {
  await using cluster = new SimCluster();
  cluster.add('seed', { config: { ring: { mode: 'observer' } } });
  await cluster.start();
  const node = cluster.add('web', {
    config: { healthCheck: { url: 'tcp://web:80', passes: 3 } },
  });
  const results = [undefined, undefined, 'status 500', undefined, undefined, 'status 500'];
  const address = { host: node.ip, port: 80 };
  await cluster.during(node.member.start({ address, probe: async () => results.shift() }));
  await cluster.runtime.runFor(7500);
  const metric = (name: string, labels?: object) => node.metrics.value(name, labels);
  expect([node.desc.size, metric('ml_health_check_in_ring')]).toEqual([0, 0]);
  expect(metric('ml_health_checks_total', { result: 'fail' })).toBe(2);
  await cluster.runtime.runFor(1000);
  expect([node.desc.size, metric('ml_health_check_in_ring')]).toEqual([1, 1]);
});

test('a sidecar starts while its service and its seeds are down', async () => {
  await using cluster = new SimCluster();
  const node = cluster.add('web', {
    config: { memberlist: { joinMembers: ['10.0.0.9'] }, healthCheck: { url: 'tcp://web:80' } },
  });
  const address = { host: node.ip, port: 80 };
  await cluster.during(node.member.start({ address, probe: async () => 'ECONNREFUSED' }));
  await cluster.runtime.runFor(90_000);
  expect(node.metrics.value('ml_health_checks_total', { result: 'fail' })).toBeGreaterThan(80);
});

describe.each([
  { lifecycler: 'classic', unregisterOnShutdown: true },
  { lifecycler: 'classic', unregisterOnShutdown: false },
  { lifecycler: 'basic', unregisterOnShutdown: true },
] as const)('an instance with a health check and %j', (ring) => {
  async function setUp(cluster: SimCluster) {
    const other = cluster.add('other');
    await cluster.start(1000);
    const service = { failure: undefined };
    const start = async (name: string) => {
      const node = cluster.add(name, {
        config: { ring: { ...ring, instanceId: 'web' }, healthCheck: { url: 'tcp://web:80' } },
      });
      await cluster.during(
        node.member.start({
          address: { host: node.ip, port: 80 },
          probe: async () => service.failure,
        }),
      );
      return node;
    };
    const ownersAfter = async (ms: number, failure?: string) => {
      service.failure = failure;
      await cluster.runtime.runFor(ms);
      return KEYS.map((key) => other.member.ring.owner(key).id);
    };
    const sidecar = await start('sidecar');
    return { sidecar, start, ownersAfter, healthy: await ownersAfter(3000) };
  }

  test('survives two failures, loses its keys with the third, and gets the same ones back', async () => {
    await using cluster = new SimCluster();
    const { sidecar, ownersAfter, healthy } = await setUp(cluster);
    expect(healthy).toContain('web');
    for (const _ of [1, 2]) {
      expect(await ownersAfter(2000, 'ECONNREFUSED')).toEqual(healthy);
      await ownersAfter(1000);
      expect(await ownersAfter(4000, 'ECONNREFUSED')).not.toContain('web');
      expect(await sidecar.readiness()).toBe(
        'ring: the health check of tcp://web:80 fails (ECONNREFUSED)',
      );
      expect(await ownersAfter(2000)).toEqual(healthy);
    }
  });

  test('removes the entry of a crashed predecessor while the service is down, and keeps its tokens', async () => {
    await using cluster = new SimCluster();
    const { sidecar, start, ownersAfter, healthy } = await setUp(cluster);
    cluster.network.kill(sidecar.ip);
    expect(await ownersAfter(1000, 'status 503')).toEqual(healthy);
    await start('successor');
    expect(await ownersAfter(1000, 'status 503')).not.toContain('web');
    expect(await ownersAfter(3000)).toEqual(healthy);
  });

  test('does not return after it has left', async () => {
    await using cluster = new SimCluster();
    const { sidecar, ownersAfter } = await setUp(cluster);
    await ownersAfter(4000, 'status 503');
    await cluster.during(sidecar.member.leave());
    await ownersAfter(3000);
    expect(sidecar.desc.has('web')).toBe(false);
  });
});

test.each([
  ['-health-check.url=localhost:8080', 'must be a URL'],
  ['-health-check.url=tcp://localhost', 'needs a port'],
  ['-health-check.url=http://a:b@localhost', 'no credentials'],
  ['-health-check.failures=2', 'needs -health-check.url'],
  ['-health-check.url=http://localhost -ring.mode=observer', 'no effect in an observer'],
])('%s is refused', (flags, message) => {
  expect(() => readConfig(readFlags(flags.split(' ')), {})).toThrow(message);
});
