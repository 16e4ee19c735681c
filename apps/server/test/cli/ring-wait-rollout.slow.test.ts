import { describe, expect, test } from 'vitest';
import {
  DISTRIBUTORS,
  many,
  ProductCluster,
  PYROSCOPE_V2,
  pyroscope,
  SEGMENT_WRITERS,
  SINGLE_BINARIES,
  STORE_GATEWAYS,
} from '../support/product-cluster.ts';

const MINUTE_MS = 60_000;

const once = (cluster: ProductCluster, target: string, more = '') =>
  cluster.cli(`ring wait --timeout=0s --safe-to-restart ${target}${more}`);
const codeOf = async (cluster: ProductCluster, target: string, more = '') =>
  (await once(cluster, target, more)).code;

async function running(yaml: string, ids: readonly { id: string }[], ...keys: string[]) {
  const cluster = await ProductCluster.open(yaml, keys[0]);
  await cluster.start(ids, keys.length > 0 ? keys : undefined);
  await cluster.observe();
  await cluster.runFor(2000);
  return cluster;
}

async function stop(cluster: ProductCluster, id: string, unregisters = true) {
  await cluster.stop(id, { unregisters });
  await cluster.runFor(3000);
}

async function restartObserver(cluster: ProductCluster) {
  await cluster.observe();
  await cluster.runFor(2000);
}

describe('an instance that has left', () => {
  test('is missing until it is forgotten, which a later observer knows too', async () => {
    await using cluster = await running(pyroscope(), many('i', 5));
    await stop(cluster, 'i-4');
    await cluster.runFor(7 * MINUTE_MS);
    expect([await codeOf(cluster, 'i-0'), await codeOf(cluster, 'i-4')]).toEqual([3, 0]);
    expect((await cluster.cli('ring show')).text).toMatch(
      /now: only what is down\.\n.*i-4 is missing/,
    );
    expect((await cluster.cli('ring forget i-4')).code).toBe(0);
    await cluster.runFor(3000);
    expect(await codeOf(cluster, 'i-0')).toBe(0);
    await restartObserver(cluster);
    expect(await codeOf(cluster, 'i-0')).toBe(0);
  });

  test('is still awaited by the command after the observer has restarted', async () => {
    await using cluster = await running(pyroscope(), many('i', 5));
    await stop(cluster, 'i-4');
    let polls = 0;
    const { code, text } = await cluster.cli(
      'ring wait --timeout=8m --safe-to-restart i-0',
      async () => {
        await cluster.runFor(MINUTE_MS);
        if (++polls === 7) await restartObserver(cluster);
      },
    );
    expect([code, text]).toEqual([3, expect.stringContaining('i-4 left the ring')]);
    expect(await codeOf(cluster, 'i-0', ' --replicas=5')).toBe(3);
  });

  test('while no observer ran makes the command say that it cannot tell', async () => {
    await using cluster = await running(pyroscope(), many('i', 5));
    cluster.killObserver();
    await stop(cluster, 'i-4');
    const { code, text } = await cluster.cli(
      'ring wait --timeout=7m --safe-to-restart i-0',
      async () => {
        await cluster.runFor(7 * MINUTE_MS);
        await restartObserver(cluster);
      },
    );
    expect([code, text]).toEqual([4, expect.stringContaining('No node watched')]);
  });

  test('shows as a gap in the ordinals to an observer that starts later', async () => {
    const joins = 'memberlist: { join_members: [gossip.shop.svc.cluster.local] }';
    await using cluster = await running(`${pyroscope()}\n${joins}`, many('i', 5).slice(1));
    expect(await once(cluster, 'i-1')).toMatchObject({
      code: 4,
      text: expect.stringContaining('i-0 may have left'),
    });
    await cluster.cli('ring forget i-0');
    expect(await codeOf(cluster, 'i-1')).toBe(0);
  });

  test('is replaced by a new pod of its Deployment, and holds up only its own kind', async () => {
    await using cluster = await running(pyroscope(), many('i', 4));
    await cluster.start(
      ['d-x7k2p', 'd-q9z4m', 'd-b5n8w'].map((id) => ({ id })),
      [DISTRIBUTORS],
    );
    await cluster.runFor(3 * MINUTE_MS);
    await stop(cluster, 'd-x7k2p');
    expect([await codeOf(cluster, 'd-q9z4m'), await codeOf(cluster, 'i-0')]).toEqual([3, 0]);
    await cluster.start([{ id: 'd-h2j6c' }], [DISTRIBUTORS]);
    await cluster.runFor(3000);
    expect(await codeOf(cluster, 'd-q9z4m')).toBe(0);
  });
});

test('one segment writer may be unavailable, or as many as the flag allows', async () => {
  await using cluster = await running(PYROSCOPE_V2, many('w', 6), SEGMENT_WRITERS);
  await stop(cluster, 'w-0', false);
  expect(await once(cluster, 'w-1')).toMatchObject({
    code: 3,
    text: expect.stringContaining('At most 1 may be unavailable, w-1 included: w-0 is down'),
  });
  expect(await codeOf(cluster, 'w-1', ' --max-unavailable=2')).toBe(0);
  await expect(once(cluster, 'w-1', ' --max-unavailable=0')).rejects.toThrow('whole number');
});

test('no flag lets single binaries lose the quorum of the metastore', async () => {
  await using cluster = await running(SINGLE_BINARIES, many('p', 3), SEGMENT_WRITERS, DISTRIBUTORS);
  await stop(cluster, 'p-0', false);
  expect(await once(cluster, 'p-1', ' --max-unavailable=3')).toMatchObject({
    code: 3,
    text: expect.stringContaining('Queries would fail without p-1, a voter of the metastore'),
  });
});

test('a single binary is judged in all its rings, unless the caller says otherwise', async () => {
  const yaml = `${pyroscope()}\nstore_gateway: { sharding_ring: { replication_factor: 1 } }`;
  const keys = ['collectors/ring', STORE_GATEWAYS, 'collectors/compactor'];
  await using cluster = await running(yaml, many('p', 3), ...keys);
  expect((await once(cluster, 'p-0')).text).toContain('without p-0 in the ring store-gateway');
  expect(await codeOf(cluster, 'p-0', ' --only-ring')).toBe(0);
});

test('what is down may restart, even while requests fail and no other is ready', async () => {
  await using cluster = await running(pyroscope(), many('i', 4));
  for (const id of ['i-0', 'i-1']) cluster.crash(id);
  cluster.process('i-2').isReady = false;
  await cluster.runFor(MINUTE_MS);
  expect([await codeOf(cluster, 'i-0'), await codeOf(cluster, 'i-2')]).toEqual([0, 3]);
});

test('an instance that is stuck in JOINING may restart, unless /ready says that it serves', async () => {
  await using cluster = await running(pyroscope(), many('i', 4));
  await cluster.sim.during(cluster.write('i-0', { state: 'JOINING' }));
  cluster.process('i-1').isReady = false;
  await cluster.runFor(6000);
  expect(await codeOf(cluster, 'i-0')).toBe(3);
  cluster.process('i-0').isReady = false;
  expect(await codeOf(cluster, 'i-0')).toBe(0);
});

test('an instance that stays JOINING while /ready says yes may restart like any other', async () => {
  await using cluster = await running(pyroscope(), many('i', 4));
  await cluster.sim.during(cluster.write('i-0', { state: 'JOINING' }));
  await cluster.runFor(6000);
  expect([await codeOf(cluster, 'i-0'), await codeOf(cluster, 'i-1')]).toEqual([0, 3]);
});

test('an observer whose clock is ahead takes nobody for down', async () => {
  await using cluster = await running(pyroscope(), many('i', 4));
  cluster.observer.runtime.setSkewMs(10 * MINUTE_MS);
  for (const waitMs of [0, 20_000]) {
    await cluster.runFor(waitMs);
    expect(await codeOf(cluster, 'i-0')).toBe(3);
  }
});

test('beside an instance that has just crashed, it does not suggest to skip /ready', async () => {
  await using cluster = await running(pyroscope(), many('i', 4));
  cluster.crash('i-1');
  expect((await once(cluster, 'i-0')).text).toMatch(/probably just crashed(?!.*skip-ready)/s);
});

test('with an exclusive admin server, /ready is asked there', async () => {
  const admin = 'admin_server: { mode: exclusive }\nserver: { http_path_prefix: /p }';
  await using cluster = await running(`${PYROSCOPE_V2}\n${admin}`, many('w', 2), SEGMENT_WRITERS);
  await once(cluster, 'w-0');
  expect(cluster.asked).toEqual([`http://${cluster.process('w-1').node.ip}:4042/ready`]);
});

test('a misspelt parameter of the route is refused', async () => {
  await using cluster = await running(pyroscope(), many('i', 3));
  const ask = (name: string) => cluster.app.inject(`/api/v1/safe-to-restart?target=i-0&${name}=4`);
  expect((await ask('replicas')).statusCode).not.toBe(400);
  const answer = await ask('replica');
  expect([answer.statusCode, answer.json().detail]).toEqual([
    400,
    expect.stringContaining('did you mean "replicas"?'),
  ]);
});
