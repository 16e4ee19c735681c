import { afterEach, expect, test, vi } from 'vitest';
import { type Property, PropertyError, search, simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Fails when a life has both a crash loop and a blue/green deploy. */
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
    /ML_SIM_REPLAY=(\S+) npx vitest run \S*search\.test\.ts$/.exec(found.message) ?? [];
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
  expect(seeds).toEqual(Array.from({ length: 15 }, (_, at) => 5 + at));
  expect(new Set(labels).size).toBe(10);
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
