import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { search, simulate } from '../../src/test/index.ts';
import { program, SERVICE } from './program.ts';

const MEMBER = `import { joinCluster } from '@ml/cluster';
  await joinCluster({ secret: 'plaintext', label: 'shop', join: 'dns+shop:7946' });`;

test('timers and all waiting requests run once a turn, until the overload heals', async () => {
  const file = program(`${SERVICE} setInterval(() => console.log('tick'), 10);`);
  const sim = await simulate({ program: file, replicas: 1 });
  const ticksIn = async (duration: string) => {
    const before = sim.logs().length;
    await sim.advance(duration);
    return sim.logs().length - before;
  };
  sim.overload('node-0', { turn: '5s' });
  sim.overload('node-0');
  expect(await ticksIn('20s')).toBeCloseTo(20, -1);
  const startMs = sim.now;
  await Promise.all(Array.from({ length: 50 }, () => sim.fetch('/')));
  expect(sim.now - startMs).toBeLessThan(2500);
  sim.heal();
  expect(await ticksIn('1s')).toBeCloseTo(100, -1);
});

test('a paused replica stays a member for 6 s, because its kernel accepts connections', async () => {
  const sim = await simulate({ program: program(MEMBER) });
  void sim.pause('node-0', '1m');
  await sim.advance('5s');
  expect(sim.replica('node-1').members).toHaveLength(3);
  await sim.advance('3s');
  expect(sim.replica('node-1').members).toHaveLength(2);
});

test.each(['node-0', 'all'])('a cluster keeps its members with %s overloaded', async (nodes) => {
  const yaml = `{ description: d, nodes: 3, duration: 90s, program: ${program(MEMBER)},
    timeline: [{ at: 10s, for: 1m, overload: { nodes: ${nodes}, turn: 3s } }],
    assert: [members == 3 after 9s, live nodes == 3 after 9s] }`;
  const result = await runScenario(readScenario('s', yaml));
  expect(result.verdicts).toMatchObject([{ held: true }, { held: true }]);
  expect(result.program?.faults[0]?.label).toMatch(/^overload node-0.*3000ms/);
});

test('a search finds a timeout that an overload trips', async () => {
  const file = program(`let last = Date.now();
    setInterval(() => { if (Date.now() - last > 2000) throw new Error('late'); last = Date.now(); }, 500);`);
  const found = search({ verbs: ['overload'] }, async ({ seed, live }) =>
    live(await simulate({ program: file, seed })),
  );
  await expect(found).rejects.toMatchObject({ steps: [expect.stringContaining('overload node-')] });
});
