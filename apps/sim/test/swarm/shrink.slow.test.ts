import { parseDuration } from '@ml/config/internal';
import { expect, test } from 'vitest';
import { SimUsageError } from '../../src/errors.ts';
import { drawPlan } from '../../src/swarm/plan.ts';
import { formatReplay, readReplay } from '../../src/swarm/replay.ts';
import { candidates } from '../../src/swarm/shrink.ts';

test('every candidate is smaller in one respect', () => {
  const plan = drawPlan(0);
  const size = ({ timeline, nodes, duration, network, workload }: typeof plan): number => {
    const { loss, duplicate, reorder } = network;
    return (
      timeline.length +
      nodes.length +
      (parseDuration(duration) ?? 0) +
      Number(loss) +
      Number(duplicate) +
      Number(reorder) +
      (workload === undefined ? 0 : 1)
    );
  };
  const all = [...candidates(plan)];
  expect(all.length).toBeGreaterThan(5);
  for (const candidate of all) expect(size(candidate)).toBeLessThan(size(plan));
});

test('a plan can be written to a file and read back', () => {
  for (let seed = 0; seed < 20; seed++) {
    const replay = { canary: 'forgottenCut', plan: drawPlan(seed) } as const;
    expect(readReplay('a.json', formatReplay(replay))).toEqual(replay);
  }
});

test('a file without a valid plan is refused with the place of the mistake', () => {
  expect(() => readReplay('a.json', '{')).toThrow(SimUsageError);
  expect(() => readReplay('a.json', '{}')).toThrow(/a\.json is not a valid plan: plan/);
  const plan = { ...drawPlan(1), duration: 1000 };
  expect(() => readReplay('a.json', JSON.stringify({ plan }))).toThrow(/plan\.duration/);
  const unknown = { ...drawPlan(1), timeline: [{ at: '1s', kill: ['nobody'] }] };
  expect(() => readReplay('a.json', JSON.stringify({ plan: unknown }))).toThrow(
    /^a\.json: plan\.timeline\.0\.kill\.0: no node is called "nobody"/,
  );
});
