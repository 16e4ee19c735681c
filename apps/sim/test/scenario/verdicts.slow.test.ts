import { describe, expect, test } from 'vitest';
import { ASSERTION_SUBJECTS } from '../../src/checks/quantities.ts';
import { seconds } from '../../src/format.ts';
import { readScenario, runScenario } from '../../src/index.ts';
import { runHtml } from '../../src/report/run-html.ts';
import { summaryText } from '../../src/report/summary.ts';
import { runCell } from '../../src/studies/sweep/cell.ts';
import { mlSim } from '../ml-sim.ts';
import { program, programFiles } from '../program/program.ts';

const FAST = { mode: 'membership', gossip: { preset: 'lan' } };
const WRITES = { workload: { every: '1s' } };
const KILL = { at: '30s', kill: 'node-1' };
const CUT = { at: '30s', partition: ['node-1', 'rest'] };

const yamlOf = (keys) => JSON.stringify({ description: 'd', nodes: 4, duration: '2m', ...keys });
const run = (keys) => runScenario(readScenario('s', yamlOf(keys)));
const held = async (keys, assert) =>
  (await run({ ...keys, assert })).verdicts.filter((each) => each.held).map(({ text }) => text);
const logging = (source) => ({ nodes: 1, program: program(source) });

/** A broken cluster, and assertions that it must fail and that a healthy one must pass. */
const BROKEN = {
  'a crash': [
    { timeline: [KILL] },
    [
      ...['', 'at end', 'at 100s', 'after 10s', 'within 80s after 30s', 'within 1s after 30s'].map(
        (time) => `members == 4 ${time}`,
      ),
      'open suspicions == 0 throughout',
      'open suspicions == 0 before 1m',
      'live nodes == 4',
      'ready nodes == 4',
      'unhealthy instances == 0',
      'suspicions == 0',
      'deaths == 0',
    ],
  ],
  'a partition': [
    { duration: '4m', timeline: [CUT] },
    [
      'all views equal',
      'isolated nodes == 0',
      'lookups agree',
      'lookups succeed',
      'oldest heartbeat age < 30s',
      'unreachable deaths == 0',
      'unseen writes == 0',
      'propagation p99 < 5s',
      'full propagation max < 5s',
    ],
  ],
  'a healed partition': [{ duration: '7m', timeline: [{ ...CUT, for: '4m' }] }, ['rejoins == 0']],
  'packet loss': [
    {
      gossip: { preset: 'lan', stream_ping: false },
      network: { mode: 'datagram' },
      timeline: [{ at: '30s', link: { loss: '80%' } }],
    },
    ['false suspicions == 0', 'false deaths == 0', 'refutations == 0'],
  ],
  'a stranger': [
    { timeline: [{ at: '30s', ip_reuse: { of: 'node-1', name: 'x', cluster: 'other' } }] },
    ['strangers == 0', 'remembered members <= 4', 'instances == 4'],
  ],
  'rare gossip': [
    { gossip: { news_at_once: false }, config: { memberlist: { gossip_interval: '1m' } } },
    ['queued messages == 0 at 8s', 'queued changes < 8 at 50s'],
  ],
  'large values': [
    {
      workload: { every: '1s', until: '1m', value_bytes: 50_000 },
      config: { memberlist: { compression_enabled: false } },
    },
    ['bytes per node < 20kB/s', 'writes > 100'],
  ],
  'a slow start': [
    { config: { ring: { lifecycler: 'classic', min_ready_duration: '1m' } } },
    ['time to ready max < 50s'],
  ],
  'a wrong port': [
    {
      config: { memberlist: { abort_if_cluster_join_fails: true, max_join_retries: 1 } },
      timeline: [{ at: '0s', break_dns: 'wrongPort' }],
    },
    ['start failures == 0', 'errors logged == 0'],
  ],
  'no writes': [{ workload: undefined }, ['cas failures == 0', 'lost writes == 0']],
};
const OF_HEALTHY = Object.values(BROKEN).flatMap(([, assertions]) => assertions);
const OF_RECOVERY = [
  'members == 4 within 30s after heal',
  'members == 4 within 60s after 30s',
  'detection max < 15s',
];
const OF_OUTPUT = ['log lines /tick/ > 50', 'log duplicates /tick.*/ == 0', 'log gap /tick/ < 5s'];
const OF_PRODUCT = [
  'writes succeed',
  'queries succeed',
  'instances in distributor == 4',
  'unhealthy instances in ingester == 0',
];

describe('each subject and each form of timing', () => {
  test('is tried here', () => {
    const tried = [...OF_HEALTHY, ...OF_RECOVERY, ...OF_OUTPUT, ...OF_PRODUCT];
    const subjects = ASSERTION_SUBJECTS.map((subject) => subject.replace(/ (p50|RING|\/).*/, ''));
    expect(subjects.filter((each) => !tried.some((text) => text.startsWith(each)))).toEqual([]);
  });

  test('holds on a healthy cluster', async () => {
    expect(await held(WRITES, OF_HEALTHY)).toEqual(OF_HEALTHY);
  });

  test.each(Object.entries(BROKEN))('fails with %s', async (_, [keys, assertions]) => {
    expect(await held({ ...WRITES, ...keys }, assertions)).toEqual([]);
  });

  test('tells a recovery from none', async () => {
    expect(await held({ ...FAST, timeline: [{ ...KILL, for: '20s' }] }, OF_RECOVERY)).toEqual(
      OF_RECOVERY,
    );
    expect(await held({ timeline: [KILL] }, OF_RECOVERY)).toEqual([]);
  });

  test('tells a working product from a broken one', async () => {
    const product = 'pyroscope';
    const timeline = [KILL, { at: '30s', stop: 'node-2' }];
    expect(await held({ product }, OF_PRODUCT)).toEqual(OF_PRODUCT);
    expect(await held({ product, timeline }, OF_PRODUCT)).toEqual([]);
  });

  test('tells steady output from broken output', async () => {
    expect(
      await held(logging('setInterval(() => console.log("tick", Date.now()), 1000);'), OF_OUTPUT),
    ).toEqual(OF_OUTPUT);
    expect(await held(logging('setInterval(() => console.log("tick"), 9000);'), OF_OUTPUT)).toEqual(
      [],
    );
  });
});

describe('a run cannot tell', () => {
  test.each([
    [{ at: '110s', deploy: { pause: '20s' } }, 1],
    [{ at: '10s', deploy: { pause: '5s' } }, 0],
    [{ ...KILL, for: '5m' }, 1],
    [{ ...CUT, for: '90s' }, 0],
    [CUT, 0],
  ])('what follows a step that did not finish: %j', async (entry, count) => {
    for (const keys of [FAST, { program: program('') }]) {
      const result = await run({ ...keys, timeline: [entry] });
      expect(result.undecided).toHaveLength(count);
      for (const text of [summaryText(result), runHtml(result)])
        expect(text.includes('did not finish')).toBe(count > 0);
    }
  });

  test.each([
    ['members == 4 within 60s after 30s', '31s'],
    ['members == 4 within 60s after 29s', '2m'],
  ])('whether %s in a run of %s, which fails', async (text, duration) => {
    const file = programFiles({
      's.yaml': yamlOf({ ...FAST, duration, timeline: [KILL], assert: [text] }),
    });
    const out = expect.stringContaining(`Cannot tell whether "${text}"`);
    for (const argv of [
      ['run', file, `--html=${file}.html`],
      ['sweep', file, '--workers=1', '--vary=gossip-nodes=3'],
    ]) {
      expect(await mlSim(argv)).toMatchObject({ code: 1, out });
    }
  });
});

test('assertions, the summary and a sweep have the same figures', async () => {
  const keys = {
    ...WRITES,
    duration: '1m',
    timeline: [CUT, { at: '10s', kill: 'node-2' }],
    assert: ['propagation p99 < 1s', 'bytes per node < 1'],
  };
  const cell = await runCell({ row: 0, seed: 1, source: 's', yaml: yamlOf(keys), set: [] });
  const p99 = seconds(cell.propagation.p99);
  expect(cell.verdicts.map(({ found }) => found.split(';')[0])).toEqual([
    p99,
    `${(cell.bytesPerNodeS / 1000).toFixed(2)}kB/s`,
  ]);
  expect(summaryText(await run(keys))).toMatch(
    new RegExp(`to one node: .* p99 ${p99},.* unfinished`),
  );
});

test('an option wins over a preset, in a group and in the timeline', async () => {
  const config = { memberlist: { gossip_interval: '10s' } };
  const keys = {
    workload: { every: '1s', from: '20s' },
    duration: '1m',
    gossip: { preset: 'lan', news_at_once: false },
  };
  const assert = ['propagation p90 < 500ms'];
  expect(await held(keys, assert)).toEqual(assert);
  expect(await held({ ...keys, nodes: [{ count: 4, config }] }, assert)).toEqual([]);
  expect(
    await held({ ...keys, timeline: [{ at: '2s', deploy: { pause: '1s', config } }] }, assert),
  ).toEqual([]);
});
