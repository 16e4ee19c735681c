import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { ChartV2, COUNTS, type Phase } from '../support/chart-v2.ts';

const SEEDS = Array.from({ length: Number(process.env['ML_SEEDS'] ?? 4) }, (_, i) => i + 1);

/** Restarts all pods, and waits for nothing but the gate. Returns the components that made requests fail. */
async function rollOut(seed: number, isGated: boolean): Promise<readonly string[]> {
  const random = seededRandom(seed);
  await using chart = await ChartV2.install({
    metastore: 3 + 2 * random.int(2),
    'segment-writer': 2 + random.int(2),
    'query-backend': 2 + random.int(2),
  });
  const { cluster, pods } = chart;
  const failed = new Set<string>();
  let steps: { id: string; phase: Phase; at: number }[] = [];
  const pass = async (ms: number) => {
    await cluster.runFor(ms);
    const due = steps.filter(({ at }) => at <= cluster.sim.runtime.now);
    steps = steps.filter((step) => !due.includes(step));
    for (const { id, phase } of due) await chart.set(id, phase);
  };
  const takeDown = async (id: string, phase: Phase) => {
    await chart.set(id, phase);
    for (const component of chart.failing) failed.add(component);
    const at = cluster.sim.runtime.now + 2000 + random.int(20_000);
    steps = steps.filter((step) => step.id !== id);
    steps.push({ id, phase: 'starting', at }, { id, phase: 'ready', at: at + random.int(20_000) });
  };
  for (const component of random.shuffle(Object.keys(COUNTS))) {
    const ids = random.shuffle([...pods.keys()].filter((id) => id.startsWith(component)));
    const flags = component === 'compaction-worker' ? ' --skip-ready' : '';
    if (random.int(3) === 0) await takeDown(ids[random.int(ids.length)], 'crashed');
    for (const id of ids) {
      if (random.int(8) === 0) await cluster.observe();
      if (isGated) {
        const { code, text } = await cluster.cli(
          `ring wait --timeout=5m --safe-to-restart ${id}${flags}`,
          pass,
        );
        expect(code, `${id}: ${text}`).toBe(0);
      }
      await takeDown(id, 'pending');
    }
  }
  return [...failed];
}

test.each(SEEDS)(
  'gated rollout %i of all v2 components completes, and fails no request',
  async (seed) => {
    expect(await rollOut(seed, true)).toEqual([]);
  },
);

test('without the gate, each component that requests need fails them', async () => {
  expect(await rollOut(1, false)).toHaveLength(5);
});
