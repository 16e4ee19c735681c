import { loadConfig } from '@ml/config';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { adviceText } from '../../src/studies/advise/advice-text.ts';
import { choose, type Limits, shownRows } from '../../src/studies/advise/choose.ts';
import { cpuShare, wireBytesS } from '../../src/studies/advise/cpu-model.ts';
import {
  DEFAULT_SETTINGS,
  flagsOf,
  KNOBS,
  type Settings,
  settingsWith,
  yamlOf,
} from '../../src/studies/advise/knobs.ts';
import type { Measured } from '../../src/studies/advise/measure.ts';
import { planFor } from '../../src/studies/advise/plan.ts';
import { search } from '../../src/studies/advise/search.ts';
import { simSection } from '../../src/world/config.ts';

const FAST = settingsWith({ gossip_interval: '100ms' });
const CHEAP = settingsWith({ retransmit_factor: '2' });
const LIMITS: Limits = { bytesS: 10_000, heartbeatPeriodMs: 15_000 };

function row(settings: Settings, change: Partial<Measured> = {}): Measured {
  return {
    settings,
    seeds: 1,
    heartbeats: 60,
    p50Ms: 100,
    p99Ms: 500,
    oldestMs: 15_700,
    missed: 0,
    bytesS: 8000,
    cpu: 0.003,
    falseDeaths: 0,
    p99BySeed: [500],
    ...change,
  };
}

describe('the advice', () => {
  test('keeps the defaults when nothing within the budget is better by more than a fifth', () => {
    const rows = [row(DEFAULT_SETTINGS), row(FAST, { p99Ms: 405 })];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'keep' });
    const text = adviceText(rows, LIMITS);
    expect(text).toContain(
      'the defaults are right: nothing within the budget has a p99 that is better by more than 20 %',
    );
    expect(text).toContain('-memberlist.gossip-interval=200ms -memberlist.gossip-nodes=3');
  });

  test('recommends what is better by more than a fifth, and says what it costs', () => {
    const rows = [row(DEFAULT_SETTINGS), row(FAST, { p99Ms: 250, bytesS: 9000, cpu: 0.004 })];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'change', to: { settings: FAST } });
    expect(adviceText(rows, LIMITS)).toContain(
      'take this: p99 250ms instead of 500ms, 9.0 kB/s instead of 8.0 kB/s per node, 0.40 % instead of 0.30 % of a core',
    );
    expect(adviceText(rows, LIMITS)).toContain(
      'the oldest heartbeat was 15.7s; gossip missed 0.000 % of all deliveries',
    );
  });

  test('does not recommend what is over the budget, however fast it is', () => {
    const rows = [row(DEFAULT_SETTINGS), row(FAST, { p99Ms: 50, bytesS: 10_001 })];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'keep' });
    expect(choose(rows, { ...LIMITS, bytesS: undefined })).toMatchObject({ type: 'change' });
  });

  test('takes the cheapest of settings that performed the same', () => {
    const rows = [
      row(DEFAULT_SETTINGS),
      row(settingsWith({ gossip_interval: '50ms' }), { p99Ms: 200, bytesS: 9500 }),
      row(FAST, { p99Ms: 215, bytesS: 8100 }),
    ];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'change', to: { settings: FAST } });
  });

  test('replaces defaults that break a limit when other settings keep it', () => {
    const rows = [row(DEFAULT_SETTINGS, { bytesS: 12_000 }), row(CHEAP, { p99Ms: 900 })];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'change', to: { settings: CHEAP } });
    expect(adviceText(rows, LIMITS)).toContain(
      'the defaults fail on bandwidth: 12.0 kB/s per node is 20 % over the 10.0 kB/s of the budget',
    );
  });

  test('names the broken limit and the cheapest setting when no setting keeps all limits', () => {
    const rows = [row(DEFAULT_SETTINGS, { bytesS: 30_000 }), row(CHEAP, { bytesS: 15_000 })];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'none', least: { settings: CHEAP } });
    const text = adviceText(rows, LIMITS);
    expect(text).toContain('bandwidth: 15.0 kB/s per node is 50 % over the 10.0 kB/s');
    expect(text).toContain('the least that it costs is 15.0 kB/s per node');
    expect(text).toContain(flagsOf(CHEAP).join(' '));
  });

  test('counts false deaths and two missed heartbeats in a row as failures, but not one missed heartbeat', () => {
    const oldest = (oldestMs: number) => [row(DEFAULT_SETTINGS, { oldestMs })];
    expect(choose(oldest(30_700), LIMITS)).toMatchObject({ type: 'keep' });
    expect(choose(oldest(45_000), LIMITS)).toMatchObject({ type: 'none' });
    expect(adviceText(oldest(45_000), LIMITS)).toContain('heartbeat age: 45s is more than 35s');
    expect(choose([row(DEFAULT_SETTINGS, { falseDeaths: 1 })], LIMITS)).toMatchObject({
      type: 'none',
    });
  });

  test('cannot be given before the defaults were measured', () => {
    expect(choose([row(FAST)], LIMITS)).toBeUndefined();
    expect(adviceText([row(FAST)], LIMITS)).toContain('no recommendation');
  });

  test('shows the defaults even when another setting beats them', () => {
    const better = row(FAST, { p99Ms: 1, bytesS: 1, cpu: 0, oldestMs: 1 });
    const beaten = row(CHEAP);
    const defaults = row(DEFAULT_SETTINGS);
    expect(shownRows([defaults, beaten, better])).toEqual([defaults, better]);
  });
});

describe('noise', () => {
  const seeded = (settings: Settings, p99BySeed: readonly number[]): Measured =>
    row(settings, {
      p99BySeed,
      seeds: p99BySeed.length,
      p99Ms: p99BySeed.reduce((a, b) => a + b) / p99BySeed.length,
    });
  const defaults = seeded(DEFAULT_SETTINGS, [500, 400, 600]);

  test('a gain that only some seeds show is no reason for a change', () => {
    const rows = [defaults, seeded(FAST, [100, 450, 500])];
    expect(choose(rows, LIMITS)).toMatchObject({ type: 'keep' });
    expect(adviceText(rows, LIMITS)).toMatch(
      /^keep the defaults: .*\n.* over 3 seeds .* within noise$/m,
    );
  });

  test('a gain in every seed is one', () => {
    // The logarithms of 0.5, 0.55 and 0.45 have the mean −0.6965 and the standard error 0.0580; t is 4.303.
    expect(adviceText([defaults, seeded(FAST, [250, 220, 270])], LIMITS)).toContain(
      '−50 % over 3 seeds (95 % confidence interval −61 % to −36 %), which is more than noise',
    );
  });

  test('a setting that was lucky in the screening gives way to the next', async () => {
    const p99s = new Map([
      [DEFAULT_SETTINGS, [500, 500, 500]],
      [CHEAP, [100, 900, 900]],
      [FAST, [250, 260, 240]],
    ]);
    const plan = { settings: [...p99s.keys()], seeds: 1, finalSeeds: 3, periods: 1, reduced: '' };
    const { rows } = await search(plan, LIMITS, async (settings, seeds) => ({
      rows: settings.map((each) => seeded(each, p99s.get(each)?.slice(0, seeds) ?? [])),
      complete: true,
    }));
    expect(choose(rows, LIMITS)).toMatchObject({
      type: 'change',
      to: { settings: FAST, seeds: 3 },
    });
  });

  test.each([2, 50, 500])('the advice for %d nodes rests on at least three seeds', (nodes) => {
    expect(planFor(nodes).finalSeeds).toBeGreaterThanOrEqual(3);
  });
});

describe('what is pasted', () => {
  const settings = fc.tuple(
    ...KNOBS.map(({ ladder, sooner, cheaper }) => fc.constantFrom(...ladder, sooner, cheaper)),
  );

  test('is accepted by ml-server, and means the same as flags and as YAML', () => {
    fc.assert(
      fc.property(settings, (values) => {
        const fromYaml = loadConfig(simSection, { yaml: yamlOf(values) });
        expect(loadConfig(simSection, { argv: flagsOf(values) })).toEqual(fromYaml);
      }),
      { numRuns: 40 },
    );
  });

  test('changes what it names', () => {
    const yaml = yamlOf(['100ms', '5', '10s', '6']);
    expect(loadConfig(simSection, { yaml }).memberlist).toMatchObject({
      gossipIntervalMs: 100,
      gossipNodes: 5,
      pushPullIntervalMs: 10_000,
      retransmitFactor: 6,
    });
    expect(flagsOf(DEFAULT_SETTINGS)).toEqual([
      '-memberlist.gossip-interval=200ms',
      '-memberlist.gossip-nodes=3',
      '-memberlist.pullpush-interval=30s',
      '-memberlist.retransmit-factor=4',
    ]);
    const defaults = loadConfig(simSection, { yaml: yamlOf(DEFAULT_SETTINGS) });
    expect(defaults).toEqual(loadConfig(simSection, {}));
  });
});

describe('the plan', () => {
  test('tries the defaults first, and no setting twice', () => {
    for (const nodes of [2, 20, 50, 100, 400]) {
      const { settings } = planFor(nodes);
      expect(settings[0]).toEqual(DEFAULT_SETTINGS);
      expect(new Set(settings.map((each) => each.join(' '))).size).toBe(settings.length);
    }
  });

  test('has fewer runs for bigger clusters, and says so', () => {
    const runs = [10, 20, 50, 100, 400].map((nodes) => {
      const { settings, seeds, periods } = planFor(nodes);
      return settings.length * seeds * periods;
    });
    expect(runs).toEqual(runs.toSorted((a, b) => b - a));
    expect(planFor(20).reduced).toBe('');
    expect(planFor(50).reduced).toMatch(/^more than 25 nodes: 13 settings are tried, not 17$/);
    expect(planFor(100).reduced).toMatch(/^more than 60 nodes/);
    expect(planFor(400).reduced).toMatch(/^more than 150 nodes/);
    expect(planFor(400, 7).seeds).toBe(7);
  });
});

test('the cost model is within a fifth of the measured processes', () => {
  const rates = (packets: number, bytes: number) => ({
    sentBytesS: bytes - packets * 450,
    receivedBytesS: bytes - packets * 450,
    sentPacketsS: packets,
    receivedPacketsS: packets,
    dialsS: 0,
  });
  // bench/results/cluster.md: seconds of CPU time per node and minute, bytes per second on the wire.
  for (const [packets, bytes, seconds] of [
    [10.9, 14_025, 0.27],
    [13.2, 27_199, 0.318],
    [0.4, 1398, 0.0371],
  ] as const) {
    const modelled = cpuShare(rates(packets, bytes)) * 60;
    expect(Math.abs(modelled / seconds - 1)).toBeLessThan(0.2);
    expect(wireBytesS(rates(packets, bytes))).toBeCloseTo(bytes, 6);
  }
});
