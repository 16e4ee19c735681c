import { recordingLogger, seededRandom, sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { Fleet } from './support/fleet.ts';
import { World, warningsOf } from './support/world.ts';

const LOCAL = [7946, 7947, 7948].map((port) => `127.0.0.1:${port}`);

function start(world, join, port = 7946, host = '127.0.0.1') {
  const transport = world.network.transport({ host, port });
  return world.startOne(`p${port}`, { join, transport });
}

/** Milliseconds until the process is ready, has a lock and has run a job. */
async function msUntilUseful(world, starting) {
  const from = world.runtime.now;
  const use = async ({ cluster }) => {
    const due = new Date(cluster.kv.runtime.clock.unixMs());
    await Promise.all([
      cluster.ready({ timeoutMs: 0 }),
      cluster.locks().acquire('doc'),
      cluster.once().run('report', due, () => {}),
    ]);
  };
  await world.runtime.settle(starting.then(use));
  return world.runtime.now - from;
}

test.each([
  ['ports on loopback', LOCAL, '127.0.0.1'],
  ['only itself on loopback', LOCAL.slice(0, 1), '127.0.0.1'],
  ['nothing, on loopback', [], '127.0.0.1'],
  ['ports of its own IP', ['10.0.0.1:7946', '10.0.0.1:7947'], '10.0.0.1'],
])('a lone process that lists %s works within a second', async (_name, join, host) => {
  const world = new World();
  const starting = start(world, join, 7946, host);
  expect(await msUntilUseful(world, starting)).toBeLessThan(1000);
  await world.runtime.runFor(4000);
  expect(warningsOf(await starting)).toEqual([]);
});

describe('a process keeps waiting, and says so after 3 s,', () => {
  test.each([
    ['for a remote address', ['10.0.0.1:7946', '10.0.0.2:7946'], '10.0.0.1', true],
    ['as a seed that other machines may list', ['10.0.0.1:7946'], '10.0.0.1', false],
    ['if a lookup finds nothing', [LOCAL[0], 'dns+shop:7946'], '127.0.0.1', false],
  ])('%s', async (_name, join, host, isSeedSilent) => {
    const world = new World();
    const process = await world.runtime.settle(start(world, join, 7946, host));
    void process.cluster
      .locks()
      .acquire('doc')
      .catch(() => {});
    void process.cluster
      .once()
      .run('report', new Date(world.runtime.clock.unixMs()), () => {})
      .catch(() => {});
    await world.runtime.runFor(3100);
    expect(process.cluster.status().ready).toBe(false);
    expect(process.log.lines.map(({ message }) => message)).toContain('waiting to join');
    expect(warningsOf(process).includes('this member is not ready yet')).toBe(isSeedSilent);
    expect(warningsOf(process)).toEqual(
      expect.arrayContaining(['locks are delayed', 'scheduled runs are delayed']),
    );
  });
});

test('replicas that start together give no warning', async () => {
  const world = new World();
  const all = await world.start(['a', 'b', 'c'], { join: ['10.0.0.1:7946', '10.0.0.2:7946'] });
  await world.runtime.runFor(40_000);
  const lines = all.flatMap(({ log }) => log.lines);
  expect(lines.map(({ message }) => message)).toContain('waiting to join');
  expect(lines.filter(({ level }) => level === 'warn')).toEqual([]);
});

const never = () => new Promise(() => {});

test.each([
  ['its join address', {}],
  ['its store', { persist: { store: { openMaps: () => new Proxy({}, { get: () => never }) } } }],
])('the log says after 3 s that a start waits for %s', async (_name, options) => {
  const world = new World();
  const log = recordingLogger();
  using _cut = world.network.partition(['10.0.0.1'], ['10.0.0.2']);
  const { clock, timers, random } = world.runtime;
  const runtime = { clock, timers, random, log };
  void world.startOne('a', { join: ['10.0.0.2:7946'], runtime, ...options });
  await world.runtime.runFor(3100);
  expect(warningsOf({ log })).toContain('this member is not ready yet');
});

test('a replica that restarts at the only listed port finds that the others still run', async () => {
  const world = new World();
  const join = LOCAL.slice(0, 1);
  const all = [];
  for (const port of [7946, 7947, 7948])
    all.push(await world.runtime.settle(start(world, join, port)));
  for (const { cluster } of all) cluster.locks();
  await world.runtime.settle(all[1].cluster.locks().acquire('doc'));
  await world.runtime.runFor(3000);
  await world.runtime.settle(all[0].cluster.close());
  await world.runtime.runFor(500);
  const { cluster } = await world.runtime.settle(start(world, join));
  const lock = cluster.locks().acquire('doc', { ifAvailable: true });
  expect(await world.runtime.settle(lock)).toBeNull();
});

test('three processes that start within a moment run a job once, and have one holder of a lock', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const world = new World(seed);
    const random = seededRandom(seed);
    const due = new Date(world.runtime.clock.unixMs());
    let runs = 0;
    const live = async (port) => {
      await sleep(world.runtime, random.float() * [0.01, 1, 300][seed % 3]);
      const { cluster } = await start(world, LOCAL, port);
      await sleep(world.runtime, random.int(2) * random.int(3000));
      await cluster.once().run('report', due, () => (runs += 1));
      return await cluster.locks().acquire('doc', { ifAvailable: true });
    };
    const locks = await world.runtime.settle(Promise.all([7946, 7947, 7948].map(live)));
    expect([runs, locks.filter(Boolean).length], `seed ${seed}`).toEqual([1, 1]);
  }
});

test.each(['stop', 'kill', 'lose'])(
  'a replica stays ready after the %s of its predecessor',
  async (how) => {
    const fleet = new Fleet({ once: () => undefined });
    const [old] = await fleet.start(1);
    await fleet.wait(20);
    const [next] = await fleet.start(1);
    await fleet.wait(1);
    void old[how]();
    const answers = new Set();
    for (let step = 0; step < 100; step++) {
      answers.add(next.cluster.status().ready);
      await fleet.wait(0.5);
    }
    expect([...answers]).toEqual([true]);
  },
);

test.each([5010, 10_010])('a cold start takes lookups of %i ms', async (lookupMs) => {
  const fleet = new Fleet({ lookupMs, once: () => undefined });
  const world = { runtime: fleet.runtime };
  const starting = fleet.launch(3).then(([first, ...others]) => {
    for (const { cluster } of others) for (const use of ['locks', 'once']) cluster[use]();
    return first;
  });
  expect(await msUntilUseful(world, starting)).toBeLessThan(3 * lookupMs + 10_000);
});
