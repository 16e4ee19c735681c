import { readFileSync } from 'node:fs';
import { InstanceDesc } from '@ml/ring/model';
import { describe, expect, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { EFFECTS } from '../../src/verdicts/evidence.ts';
import { HANGS, NO_CONNECTION } from '../../src/watch/ready-probe.ts';
import { stepsOf } from '../../web/model/paths.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { ChartV2 } from '../support/chart-v2.ts';
import { DISTRIBUTORS, many, ProductCluster, pyroscope } from '../support/product-cluster.ts';

const RINGS = ['collectors/ring', DISTRIBUTORS];
const SERVICE = ['-product.behind-service=true'];
const DEAD_ENTRY = 'Ingester not ready: instance 10.1.0.9:4040 past heartbeat timeout';

const get = async (cluster, path) => (await cluster.app.inject(`/api/v1${path}`)).json();
const history = async (cluster, path = 'writes') =>
  (await get(cluster, '/verdicts'))[path]
    .map(({ state }) => state)
    .filter((state, at, all) => state !== all[at - 1])
    .join(' ');
const journal = async (cluster) =>
  (await get(cluster, '/journal?id=writes')).entries.map(({ text }) => text);
const gate = async (cluster, words) =>
  (await cluster.cli(`ring wait --timeout=0s --safe-to-restart ${words}`)).code;

function setAll(cluster, change) {
  for (const process of cluster.processes.values())
    if (process.isRunning) Object.assign(process, change);
}

/** Single binaries of Pyroscope 1.18 without a bucket, so without store-gateways. */
async function singles(count, { factor = count, flags = [], first = {} } = {}) {
  const cluster = await ProductCluster.open(
    `target: all\n${pyroscope().replace('factor: 3', `factor: ${factor}`)}`,
  );
  await cluster.start(many('pyroscope', count), RINGS);
  setAll(cluster, first);
  await cluster.observe({ flags });
  await cluster.runFor(8000);
  return cluster;
}

test('the manual has the table of the code', () => {
  const page = readFileSync(
    new URL('../../../../docs/reference/verdicts.md', import.meta.url),
    'utf8',
  );
  const rows = [...page.matchAll(/^\| (\w+) \|[^|]+\|((?: (?:work|fail|unknown) \|){4})/gm)];
  expect(rows.map(([, name, cells]) => [name, cells.match(/\w+/g)])).toEqual(
    Object.entries(EFFECTS).map(([name, effects]) => [name, Object.values(effects)]),
  );
});

test.each([
  [[], {}, 'pyroscope', false],
  [[], {}, 'dns+pyroscope-memberlist.profiles.svc.cluster.local', true],
  [[], { KUBERNETES_SERVICE_HOST: '10.0.0.1' }, 'pyroscope', true],
  [SERVICE, {}, 'pyroscope', true],
  [['-product.behind-service=false'], {}, 'pyroscope.profiles.svc', false],
])('with %j, %j and the seed %s, a Service is assumed: %s', (flags, env, seed, expected) => {
  const config = `${pyroscope()}\nmemberlist: { join_members: ["${seed}:7946"] }`;
  const { knowledge } = readConfig(readFlags(['-product.config=http://p', ...flags]), env, config);
  expect(knowledge.isBehindService).toBe(expected);
});

describe('without a Service', () => {
  test.each([16, 68])(
    'the %i s of minimum ready time that the first probe starts are no outage',
    async (seconds) => {
      await using cluster = await singles(1, { first: { answer: 503, body: 'waiting for 15s' } });
      for (let left = seconds - 8; left > 0; left--) {
        setAll(cluster, { body: `waiting for ${left}s` });
        await cluster.runFor(1000);
      }
      const unchecked = () =>
        cluster.observer.metrics.value('ml_product_unchecked', { name: 'distributor' });
      expect(await cluster.cli('ring show')).toMatchObject({
        code: 4,
        text: expect.stringMatching(/Writes: unknown.*“waiting for.*-product\.behind-service/s),
      });
      expect(verdictOf(await cluster.view()).headline).toBe(
        'It is unknown whether writes and queries work',
      );
      expect(unchecked()).toBe(1);
      setAll(cluster, { answer: undefined, body: undefined });
      await cluster.runFor(7000);
      expect([await history(cluster), await history(cluster, 'queries'), unchecked()]).toEqual([
        'unknown work',
        'unknown work',
        0,
      ]);
      expect(await journal(cluster)).toHaveLength(2);
    },
  );

  test.each([
    [{ answer: 503, body: DEAD_ENTRY }, 'unknown'],
    [{ answer: HANGS, body: 'Metastore not ready' }, 'unknown'],
    [{ answer: 'ECONNREFUSED' }, 'unknown'],
  ])('pods that keep saying %j give "%s"', async (change, state) => {
    await using cluster = await singles(3);
    setAll(cluster, change);
    await cluster.runFor(120_000);
    expect(await history(cluster)).toBe(`work ${state}`);
    expect((await journal(cluster))[0]).toContain(change.body ?? 'refuses this node');
  });
});

describe('a new firewall', () => {
  test.each([NO_CONNECTION, 'ECONNREFUSED', 'ECONNRESET', 403])(
    'that gives the probes %s is no outage, and --skip-ready opens the gate',
    async (answer) => {
      await using cluster = await singles(3, { flags: SERVICE });
      setAll(cluster, { answer });
      await cluster.runFor(60_000);
      expect(await history(cluster)).toBe('work unknown');
      expect([
        await gate(cluster, 'pyroscope-0'),
        await gate(cluster, 'pyroscope-0 --skip-ready'),
      ]).toEqual([4, 0]);
    },
  );

  test('does not hide a crash', async () => {
    await using cluster = await singles(3, { factor: 1 });
    setAll(cluster, { answer: NO_CONNECTION });
    await cluster.runFor(20_000);
    cluster.crash('pyroscope-0');
    await cluster.runFor(60_000);
    expect(await history(cluster)).toBe('work unknown fail');
  });

  test.each([0, 1700, 3400])(
    'that rejects shows a crash within 7 s, %i ms into a round',
    async (ms) => {
      await using cluster = await singles(1);
      setAll(cluster, { answer: 'ECONNREFUSED' });
      await cluster.runFor(20_000 + ms);
      expect((await cluster.view()).product.writes.state).toBe('unknown');
      cluster.crash('pyroscope-0');
      await cluster.runFor(7000);
      expect((await cluster.view()).product.writes.state).toBe('fail');
    },
  );

  test('that rejects is no outage after a restart either', async () => {
    await using cluster = await singles(1);
    setAll(cluster, { answer: 'ECONNREFUSED' });
    await cluster.runFor(80_000);
    await cluster.stop('pyroscope-0', { unregisters: true });
    await cluster.runFor(3000);
    await cluster.start([{ id: 'pyroscope-0', port: 1 }], RINGS);
    setAll(cluster, { answer: 'ECONNREFUSED' });
    await cluster.runFor(15_000);
    expect((await cluster.view()).product.writes.state).toBe('unknown');
  });

  test('that rejects is no outage of the pods that do not gossip', async () => {
    await using chart = await ChartV2.install();
    const { cluster } = chart;
    cluster.askPod = () => 'ECONNREFUSED';
    setAll(cluster, { answer: 'ECONNREFUSED' });
    await cluster.runFor(20_000);
    expect((await cluster.view()).product.queries.state).toBe('unknown');
  });

  test('around the observer is no outage, however long it lasts', async () => {
    await using cluster = await singles(3, { flags: SERVICE });
    const ips = ['10.1.0.1', ...[...cluster.processes.values()].map(({ node }) => node.ip)];
    const cut = cluster.sim.network.partition([cluster.observer.ip], ips);
    setAll(cluster, { answer: NO_CONNECTION });
    await cluster.runFor(1_000_000);
    expect(await history(cluster)).toBe('work unknown');
    cut[Symbol.dispose]();
    setAll(cluster, { answer: undefined });
    await cluster.runFor(20_000);
    expect(await history(cluster)).toBe('work unknown work');
  });

  test('before the pods that do not gossip is no outage, and no voter restarts unasked', async () => {
    await using chart = await ChartV2.install();
    const { cluster } = chart;
    cluster.askPod = () => NO_CONNECTION;
    await cluster.runFor(20_000);
    expect(await history(cluster, 'queries')).toBe('work unknown');
    const pods = ['segment-writer-0', 'query-frontend-0', 'query-backend-0', 'metastore-0'];
    expect(await Promise.all(pods.map((id) => gate(cluster, `${id} --skip-ready`)))).toEqual([
      0, 0, 0, 4,
    ]);
  });
});

test.each([
  { answer: NO_CONNECTION },
  { addr: 'fd00::2:4040', verdict: 'fail' },
  { addr: ':4040', verdict: 'fail' },
  { addr: '[10.1.0.2:4040]:4040', verdict: 'fail' },
  { addr: '10.1.0.77:4040' },
  { addr: '127.0.0.1:4040' },
  { addr: '10.1.0.2:0', verdict: 'fail' },
])(
  'an ingester with %j makes requests fail or unknown, unless the others have a quorum',
  async ({ verdict = 'unknown', ...change }) => {
    for (const [factor, expected] of [
      [1, `work ${verdict}`],
      [3, 'work'],
    ]) {
      await using cluster = await singles(3, { factor });
      Object.assign(cluster.process('pyroscope-0'), change);
      await cluster.runFor(20_000);
      expect([await history(cluster), await history(cluster, 'queries')]).toEqual([
        expected,
        expected,
      ]);
      if (change.addr) expect((await cluster.cli('doctor cluster')).text).toContain(change.addr);
    }
  },
);

test.each(['127.0.0.1:4040', '10.9.0.1:4040'])(
  'a sole pod that is reachable at %s works',
  async (addr) => {
    await using cluster = await singles(1);
    await cluster.stopSeed();
    cluster.askPod = (ip) => (ip === '10.9.0.1' ? 200 : 'ECONNREFUSED');
    setAll(cluster, { addr });
    await cluster.runFor(20_000);
    expect(await history(cluster)).toBe('work');
  },
);

test('a wrong IP is found even if the instance has another name than its member', async () => {
  await using cluster = await singles(2, { factor: 1 });
  const process = cluster.process('pyroscope-0');
  const entry = InstanceDesc.of({ id: 'renamed', state: 'ACTIVE' });
  Object.assign(process, { entry, addr: '10.1.0.77:4040' });
  await cluster.runFor(20_000);
  expect((await cluster.view()).product.misaddressed).toMatchObject([{ id: 'renamed' }]);
});

test.each([
  ['crashed', (cluster) => cluster.crash('pyroscope-0')],
  ['stopped', (cluster) => cluster.stop('pyroscope-0', { unregisters: false })],
])('a pod that has %s and starts at a new IP has no wrong address', async (_, end) => {
  await using cluster = await singles(3);
  await end(cluster);
  await cluster.launch('pyroscope-0');
  for (let second = 0; second < 25; second++) {
    await cluster.runFor(1000);
    expect((await cluster.view()).product.misaddressed).toBeUndefined();
  }
});

test('a pod that keeps registering its former IP has a wrong address', async () => {
  await using cluster = await singles(3);
  cluster.crash('pyroscope-0');
  await cluster.start(many('pyroscope', 1), RINGS);
  cluster.process('pyroscope-0').addr = '10.1.0.2:4040';
  await cluster.runFor(25_000);
  for (let second = 0; second < 25; second++) {
    expect((await cluster.view()).product.misaddressed).toMatchObject([{ id: 'pyroscope-0' }]);
    await cluster.runFor(1000);
  }
});

test('--skip-ready opens the gate while no pod behind a Service is ready', async () => {
  await using cluster = await singles(3, { flags: SERVICE, first: { answer: 503 } });
  expect([
    await gate(cluster, 'pyroscope-0'),
    await gate(cluster, 'pyroscope-0 --skip-ready'),
  ]).toEqual([3, 0]);
});

test.each([
  ['its ring entry', pyroscope(), [4040, 4041, 4042]],
  [
    "its component's configuration, not its gRPC port",
    [
      'blocks_storage: {}',
      'blocks_storage: {}\ntarget: ingester\nserver: { http_listen_port: 8081 }',
    ],
    [8081, 8081, 8081],
  ],
])('a pod is asked at the port of %s, by the gate too', async (_, configs, ports) => {
  await using cluster = await ProductCluster.open(configs);
  await cluster.start(ports.map((port, at) => ({ id: `ingester-${at}`, port })));
  await cluster.observe();
  await cluster.runFor(8000);
  const [{ pods }] = (await cluster.view()).product.components;
  expect(pods.map(({ state }) => state)).toEqual(['ready', 'ready', 'ready']);
  expect(await gate(cluster, 'ingester-0')).toBe(0);
});

test("an outage shows the product's reason and one count of pods, and keeps its first cause", async () => {
  await using cluster = await singles(3, { flags: SERVICE });
  setAll(cluster, { answer: 503, body: DEAD_ENTRY });
  await cluster.runFor(8000);
  for (const id of ['pyroscope-1', 'pyroscope-2']) {
    cluster.crash(id);
    Object.assign(cluster.process(id), { answer: undefined, body: undefined });
  }
  await cluster.runFor(70_000);
  const view = await cluster.view();
  const { text } = await cluster.cli('ring show');
  for (const shown of [text, verdictOf(view).detail])
    expect(shown).toContain(`“${DEAD_ENTRY}” (single binary)`);
  expect(text.match(/\d of \d.* pods are ready/g)).toEqual(['0 of 3 pods are ready']);
  expect(
    stepsOf(view, view.product, 'writes').map(({ name, summary }) => `${name}: ${summary}`),
  ).toEqual(['single binary: 0 of 3 ready', 'ingester: 0 of 3 ready']);
  setAll(cluster, { answer: undefined, body: undefined });
  await cluster.runFor(8000);
  await cluster.start([{ id: 'pyroscope-1' }], RINGS);
  await cluster.runFor(8000);
  expect((await journal(cluster))[0]).toMatch(
    /^Writes work\. They failed for .*past heartbeat timeout/,
  );
});

test.each([
  ['stops', [], true],
  ['crashes', [], true],
  ['stops', ['-cluster.rejoin-interval=0s'], false],
])(
  'after the only pod %s, with %j, its successor is found within 5 s: %s',
  async (how, flags, isFound) => {
    await using cluster = await singles(1, { flags });
    await cluster.stopSeed();
    if (how === 'stops') await cluster.stop('pyroscope-0', { unregisters: true });
    else cluster.crash('pyroscope-0');
    await cluster.runFor(3000);
    cluster.sim.list('10.1.0.3');
    await cluster.start([{ id: 'pyroscope-0' }], RINGS);
    await cluster.runFor(5000);
    const { name } = cluster.process('pyroscope-0').node.kv;
    expect(cluster.observer.watch.members.some((one) => one.name === name)).toBe(isFound);
  },
);
