import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { simulate } from '../../../apps/sim/src/test/index.ts';
import { internalsOf } from '../../../apps/sim/src/world/program/simulation.ts';

const program = fileURLToPath(new URL('worker.mjs', import.meta.url));
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

test.each(
  ['dns+workers.internal:7946', '10.0.0.1:7946'].flatMap((join) =>
    SEEDS.map((seed) => [join, seed]),
  ),
)(
  'with the defaults of joinMemberlist(), a short partition heals within 30 s (%s, seed %i)',
  async (JOIN, seed) => {
    const env = { KIND: 'memberlist', JOIN, SECRET: 'plaintext' };
    const sim = await simulate({ program, seed, replicas: 6, env });
    const counts = () =>
      internalsOf(sim).fleet.running.map((one) => one.process.joins.memberlist.members().length);
    await sim.until(() => counts().every((count) => count === 6));
    const partition = sim.partition(sim.replicas.slice(0, 3));
    await sim.until(() => counts().every((count) => count === 3), { within: '3m' });
    partition.heal();
    await sim.advance('30s');
    expect(counts()).toEqual([6, 6, 6, 6, 6, 6]);
  },
);
