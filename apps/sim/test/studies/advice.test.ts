import { loadConfig } from '@ml/config';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { adviceText } from '../../src/studies/advise/advice-text.ts';
import { choose, type Limits } from '../../src/studies/advise/choose.ts';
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
import { observedCluster } from '../../src/studies/advise/observer.ts';
import { planFor } from '../../src/studies/advise/plan.ts';
import { search } from '../../src/studies/advise/search.ts';
import { trySingleFlags } from '../../src/studies/advise/single-flag.ts';
import { simSection } from '../../src/world/servers/config.ts';

const FAST = settingsWith({ gossip_interval: '100ms' });
const CHEAP = settingsWith({ retransmit_factor: '2' });
const LIMITS: Limits = {
  bytesS: 10_000,
  heartbeatPeriodMs: 15_000,
  current: DEFAULT_SETTINGS,
};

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
  test('keeps settings that meet the criterion, and mentions a much faster one within the budget', () => {
    const rows = [row(DEFAULT_SETTINGS), row(FAST, { p99Ms: 250, bytesS: 9000 })];
    const text = adviceText(rows, LIMITS);
    expect(text).toMatch(/^keep the current settings: they meet the criterion and the budget/);
    expect(text).toMatch(/100ms .* much faster/);
    expect(text).toContain(
      'expected: oldest heartbeat 15.7s (limit 30s), p99 500ms, 8.0 kB/s per node',
    );
    expect(text).not.toContain('-memberlist.');
    expect(choose(rows, { ...LIMITS, bytesS: 8500 })).toMatchObject({ faster: undefined });
  });

  test('allows one period plus 15 s', () => {
    const typeAt = (oldestMs: number, heartbeatPeriodMs: number) =>
      choose([row(DEFAULT_SETTINGS, { oldestMs })], { ...LIMITS, heartbeatPeriodMs })?.type;
    expect([typeAt(29_900, 15_000), typeAt(30_700, 15_000)]).toEqual(['keep', 'none']);
    expect([typeAt(19_000, 5000), typeAt(140_000, 120_000)]).toEqual(['keep', 'none']);
  });

  test('replaces failing settings by the cheapest that misses no heartbeat', () => {
    const rows = [
      row(CHEAP, { oldestMs: 31_000, bytesS: 4000, missed: 0.02 }),
      row(settingsWith({ retransmit_factor: '3' }), { bytesS: 6000, missed: 0.001 }),
      row(FAST, { bytesS: 9000 }),
      row(DEFAULT_SETTINGS),
    ];
    const limits = { ...LIMITS, current: CHEAP };
    expect(choose(rows, limits)).toMatchObject({
      type: 'change',
      to: { settings: DEFAULT_SETTINGS },
    });
    expect(adviceText(rows, limits)).toMatch(
      /^change the settings: .* 31s is not below 30s.*retransmit-factor=4.*structuredConfig/s,
    );
  });

  test('names the broken limit and the closest setting when none keeps all limits', () => {
    const rows = [row(DEFAULT_SETTINGS, { bytesS: 30_000 }), row(CHEAP, { bytesS: 15_000 })];
    const text = adviceText(rows, LIMITS);
    expect(text).toContain('bandwidth: 15.0 kB/s per node is 50 % over the 10.0 kB/s');
    expect(text).toContain(flagsOf(CHEAP).join(' '));
  });

  test.each([
    [false, /the traffic is high: -ring.heartbeat-vectors .* -ring.heartbeat-period/],
    [true, /the traffic is high: .* a longer heartbeat period/],
  ])('says what saves traffic only if that is high (Grafana: %s)', (grafana, pattern) => {
    const textAt = (bytesS: number) =>
      adviceText(
        [row(DEFAULT_SETTINGS, { bytesS })],
        { ...LIMITS, bytesS: undefined },
        { target: { grafana } },
      );
    expect(textAt(4_700_000)).toMatch(pattern);
    expect(textAt(30_000)).not.toContain('traffic');
  });

  test('cannot be given before the current settings were measured', () => {
    expect(adviceText([row(FAST)], LIMITS)).toContain('no recommendation');
  });
});

describe('the cheapest single flag', () => {
  const limits = { ...LIMITS, bytesS: undefined };
  const plan = { settings: [DEFAULT_SETTINGS, FAST], seeds: 1, finalSeeds: 3 };
  const late = row(DEFAULT_SETTINGS, { oldestMs: 31_000 });
  /** `good`: the bytes of the settings that meet the criterion, and with how many seeds at most. */
  const found = (good: Record<string, readonly [bytesS: number, seeds?: number]>) =>
    trySingleFlags(plan, limits, async ([settings], seeds) => {
      const [bytesS, most = 3] = good[settings.join(' ')] ?? [8000, 0];
      return {
        rows: [row(settings, { seeds, bytesS, oldestMs: seeds <= most ? 16_000 : 31_000 })],
        complete: true,
      };
    });

  test('can lie beyond the plan, and needs more than one lucky seed', async () => {
    const single = await found({
      '100ms 3 30s 4': [8100, 1],
      '200ms 3 5s 4': [12_000],
      '200ms 3 30s 7': [11_000],
    });
    expect(adviceText([late], limits, { single })).toMatch(
      /cheapest single flag .*: -memberlist.retransmit-factor=7 \(oldest heartbeat 16s, 11.0 kB\/s per node\)\n/,
    );
    expect(adviceText([late], LIMITS, { single })).toContain('per node, over the budget)');
  });

  test('may not exist', async () => {
    expect(adviceText([late], limits, { single: await found({}) })).toContain(
      'single flag: none of',
    );
  });
});

test.each([
  [
    29_000,
    /^keep the current settings.*\nmeasured: .* up to 29s in the last 10m, now 9s, which meets/,
  ],
  [30_000, /^find the cause first.*\nmeasured: .* up to 30s .* misses .*\n.*ml-server ring show/],
])('a measured heartbeat age of %d ms decides whether to keep settings', (peakMs, pattern) => {
  const measured = { peakMs, latestMs: 9000, overMs: 600_000 };
  expect(adviceText([row(DEFAULT_SETTINGS)], LIMITS, { measured })).toMatch(pattern);
});

test('an overflow is explained once, and noted in rows only if some have none', () => {
  const textWith = (overflows: number) =>
    adviceText(
      [row(DEFAULT_SETTINGS, { overflows }), row(FAST, { p99Ms: 250, bytesS: 9000, overflows: 9 })],
      LIMITS,
    );
  expect(textWith(9).match(/queues overflow.*?(:|$)/gm)).toEqual(['queues overflow in every row:']);
  expect(textWith(0).match(/queues overflow.*?(:|$)/gm)).toEqual([
    'queues overflow',
    'queues overflow:',
  ]);
});

describe('noise', () => {
  const seeded = (settings: Settings, p99BySeed: readonly number[]): Measured =>
    row(settings, {
      p99BySeed,
      seeds: p99BySeed.length,
      p99Ms: p99BySeed.reduce((a, b) => a + b) / p99BySeed.length,
    });
  const defaults = seeded(DEFAULT_SETTINGS, [500, 400, 600]);

  test('a gain is mentioned only if every seed shows it', () => {
    const fasterWith = (p99s: readonly number[]) => choose([defaults, seeded(FAST, p99s)], LIMITS);
    expect(fasterWith([100, 450, 500])).toMatchObject({ faster: undefined });
    expect(fasterWith([250, 220, 270])).toMatchObject({ faster: { settings: FAST } });
  });

  test('a setting that was lucky gives way to one that more seeds confirm', async () => {
    const withFactor = (factor: number) => settingsWith({ retransmit_factor: `${factor}` });
    const ages = new Map([
      [DEFAULT_SETTINGS, [31_000, 16_000, 16_000]],
      [withFactor(5), [16_000, 31_000, 16_000]],
      [withFactor(6), [16_000, 16_000, 16_000]],
    ]);
    const plan = { settings: [...ages.keys()], seeds: 1, finalSeeds: 3 };
    const { rows } = await search(plan, LIMITS, async (settings, seeds) => ({
      rows: settings.map((each) =>
        row(each, { seeds, oldestMs: Math.max(...(ages.get(each) ?? []).slice(0, seeds)) }),
      ),
      complete: true,
    }));
    expect(choose(rows, LIMITS)).toMatchObject({
      type: 'change',
      to: { settings: withFactor(6), seeds: 3 },
    });
  });
});

describe('what is pasted', () => {
  const settings = fc.tuple(...KNOBS.map(({ ladder }) => fc.constantFrom(...ladder)));

  test('is accepted by ml-server, and means the same as flags and as YAML', async () => {
    await fc.assert(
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

test.each([2, 50, 1000])(
  'the plan for %d nodes starts from the current settings, with three seeds or more',
  (nodes) => {
    const network = { zones: 1, rttMs: 1, zoneRttMs: 1, loss: 0 };
    const conditions = { nodes, heartbeatPeriodMs: 15_000, tokens: 128, grafana: true, ...network };
    const { settings, finalSeeds } = planFor(conditions, CHEAP);
    expect(settings[0]).toEqual(CHEAP);
    expect(settings).toContainEqual(DEFAULT_SETTINGS);
    expect(new Set(settings.map((each) => each.join())).size).toBe(settings.length);
    expect(finalSeeds).toBeGreaterThanOrEqual(3);
  },
);

test('the cost model is within a fifth of the measured processes', () => {
  const rates = (packets: number, bytes: number) => ({
    sentBytesS: bytes - packets * 450,
    receivedBytesS: bytes - packets * 450,
    sentPacketsS: packets,
    receivedPacketsS: packets,
    dialsS: 0,
  });
  // The measurements behind the model: seconds of CPU time per node and minute, bytes per second on the wire.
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

test.each([
  [[null, 40_000, 6000], { peakMs: 40_000, latestMs: 6000, overMs: 20_000 }],
  [[null], undefined],
  [undefined, undefined],
])("an observer's series %j gives the measured age, or a note", async (ages, measured) => {
  const answers = {
    cluster: { ring: { name: 'r', key: 'r', zones: [], heartbeatPeriodMs: 5000 }, rings: [] },
    members: [{ state: 'alive' }],
    instances: [{ tokens: 4 }],
    series: ages && { stepMs: 10_000, oldestHeartbeatMs: ages },
  };
  const known = await observedCluster(async (path) =>
    JSON.stringify(answers[/v1\/(\w+)/.exec(path)[1]]),
  );
  expect(known.measured).toEqual(measured);
  expect(known.notes.some((note) => note.includes('no heartbeat age'))).toBe(!measured);
});
