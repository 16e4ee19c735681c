import { hasSubscribers } from 'node:diagnostics_channel';
import { afterEach, expect, test, vi } from 'vitest';
import { type Property, PropertyError, search, simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Fails when a schedule has both a crash loop and a blue/green deploy. */
function needsTwoSteps(): Property {
  const file = program('');
  return async ({ seed, live }) => {
    const sim = await simulate({ program: file, seed });
    await live(sim);
    const labels = sim.record().faults.map(({ label }) => label);
    expect(/crash loop.*blue/.test(labels.join())).toBe(false);
  };
}

async function failure(property: Property): Promise<PropertyError> {
  const error = await search({ seeds: 100, steps: 8 }, property).catch((thrown) => thrown);
  if (error instanceof PropertyError) return error;
  throw error;
}

test('a failure is shrunk to the steps that matter, and its command replays it', async () => {
  const found = await failure(needsTwoSteps());
  expect(found.steps).toEqual([
    expect.stringContaining('crash loop of node-'),
    expect.stringContaining('blue/green deploy'),
  ]);
  const [, replay = ''] =
    /ML_SIM_REPLAY=(\S+) npx vitest run \S*search\.slow\.test\.ts$/.exec(found.message) ?? [];
  vi.stubEnv('ML_SIM_REPLAY', replay);
  const property = vi.fn(needsTwoSteps());
  expect((await failure(property)).record).toEqual(found.record);
  expect(property).toHaveBeenCalledOnce();
});

test('a property that holds is tried with every seed, on every kind of step', async () => {
  const file = program('');
  const seeds: number[] = [];
  const labels: string[] = [];
  await search({ seeds: 15, firstSeed: 5 }, async ({ seed, live }) => {
    const sim = await simulate({ program: file, seed, hostnames: ['shop'] });
    await live(sim);
    seeds.push(seed);
    labels.push(...sim.record().faults.map(({ label }) => label.split(' ')[0] ?? ''));
    expect(sim.record().faults.filter(({ endMs }) => endMs === undefined)).toEqual([]);
  });
  expect(seeds).toEqual([5, ...Array.from({ length: 15 }, (_, at) => 5 + at)]);
  expect(new Set(labels).size).toBe(11);
});

test('a property that lives through nothing, or returns false, does not pass', async () => {
  await expect(search({}, () => {})).rejects.toThrow('it must await live(sim)');
  await expect(search({ verbs: [] }, () => {})).rejects.toThrow('nothing would happen');
  const file = program('');
  const found = await failure(async ({ live }) => {
    await live(await simulate({ program: file }));
    return false;
  });
  expect(found.message).toContain('fails without any fault');
});

test('a seed that runs differently a second time is named, down to the byte', async () => {
  let runs = 0;
  const file = program(`import net from 'node:net';
    net.createServer((socket) => socket.on('error', () => {}).resume()).listen(9);
    setTimeout(() => net.connect(9).end('token ' + process.env.RUN), 5000);`);
  const property: Property = async ({ seed, live }) =>
    live(await simulate({ program: file, seed, replicas: 1, env: { RUN: `${++runs}` } }));
  await expect(search({ seeds: 1, verbs: ['clockSkew'], steps: 1 }, property)).rejects.toThrow(
    /first: +at \S+ node-0 sends to 127.0.0.1:9 "token 1"\n +second: .*"token 2"/,
  );
  await search({ seeds: 1, verbs: ['stepClock'], steps: 1, repeat: false }, property);
  expect(runs).toBe(3);
});

test('a replay of release 5e3f288d has the same steps', async () => {
  vi.stubEnv('ML_SIM_REPLAY', '2:1,2,3,4,5,6');
  const file = program('');
  const found = await search({}, async ({ seed, live }) => {
    await live(await simulate({ program: file, seed }));
    return false;
  }).catch((error) => error);
  expect(found.steps).toEqual([
    'at 1.22s: scale to 1, for 500ms',
    'at 2.72s: scale to 2',
    'at 7.72s: replace the machine of node-3, for 5s',
    'at 27.72s: partition node-4 (reject), for 15s',
    'at 43.72s: replace the machine of node-0, for 5s',
    'at 49.72s: scale to 5, for 203ms',
  ]);
});

test('a search leaves nothing of its programs registered in the real process', async () => {
  const file = program(`import { subscribe } from 'node:diagnostics_channel';
    subscribe('http.server.request.start', () => {});`);
  await search({ seeds: 1, steps: 1 }, async ({ seed, live }) => {
    await live(await simulate({ program: file, seed }));
    expect(hasSubscribers('http.server.request.start')).toBe(true);
  });
  expect(hasSubscribers('http.server.request.start')).toBe(false);
});
