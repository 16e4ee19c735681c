import { expect, test } from 'vitest';
import { clusterScenario } from '../../src/studies/advise/conditions.ts';
import { DEFAULT_SETTINGS, valuesOf } from '../../src/studies/advise/knobs.ts';
import { summarize } from '../../src/studies/advise/measure.ts';
import { runModel } from '../../src/studies/advise/model/model.ts';
import { runCell } from '../../src/studies/sweep/cell.ts';

// bench/advise/main.ts makes the whole comparison. This keeps the two from drifting apart.
test.each([0, 0.02])(
  'the model is within 15 percent of the full simulator at 20 members with loss %d',
  async (loss) => {
    const network = { zones: 1, rttMs: 1, zoneRttMs: 1, loss };
    const conditions = {
      nodes: 20,
      heartbeatPeriodMs: 15_000,
      tokens: 128,
      grafana: true,
      ...network,
    };
    const { yaml, window, durationMs } = clusterScenario(conditions, 2);
    const seeds = [1, 2, 3, 4, 5];
    const runs = [];
    for (const seed of seeds) {
      const outcome = await runCell({
        row: 0,
        seed,
        source: 'the cluster',
        yaml,
        set: [],
        heartbeats: window,
      });
      runs.push(outcome?.heartbeats ?? expect.fail('no heartbeats'));
    }
    const full = summarize(DEFAULT_SETTINGS, runs);
    const model = summarize(
      DEFAULT_SETTINGS,
      seeds.map((seed) =>
        runModel({ conditions, settings: valuesOf(DEFAULT_SETTINGS), seed, window, durationMs }),
      ),
    );
    for (const figure of ['p50Ms', 'p99Ms', 'bytesS'] as const) {
      expect(Math.abs(model[figure] / full[figure] - 1), figure).toBeLessThan(0.15);
    }
  },
);
