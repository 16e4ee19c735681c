// advise runs a model of its own. This holds it against the real code, so that a change of gossip cannot outdate it unnoticed.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { mlSim } from '../ml-sim.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
afterAll(() => rmSync(folder, { recursive: true }));

const NODES = 16;
const FROM_S = 60;
const SERVERS = { flags: [], scenario: { nodes: NODES } };
const PYROSCOPE = {
  flags: ['--product=pyroscope'],
  scenario: { product: 'pyroscope', nodes: [{ component: 'ingester', count: NODES }] },
};

async function advised({ flags }, [interval, fanout, factor]) {
  const json = join(folder, 'advice.json');
  const { out } = await mlSim([
    ...['advise', ...flags, `--nodes=${NODES}`, '--heartbeat-period=5s', `--json=${json}`],
    ...[
      `--gossip-interval=${interval}`,
      `--gossip-nodes=${fanout}`,
      `--retransmit-factor=${factor}`,
    ],
  ]);
  const { rows, current } = JSON.parse(readFileSync(json, 'utf8'));
  const { oldestMs } = rows.find(({ settings }) => `${settings}` === `${current}`);
  return { holds: out.startsWith('keep the current settings'), oldestMs };
}

async function simulated({ scenario }, [interval, fanout, factor]) {
  const memberlist = { gossip_interval: interval, gossip_nodes: fanout, retransmit_factor: factor };
  const assert = [`oldest heartbeat age < 20s after ${FROM_S}s`];
  const text = { description: 'd', ...scenario, duration: '10m', config: { memberlist }, assert };
  const { passed, samples } = await runScenario(readScenario('s', JSON.stringify(text)));
  const ages = samples
    .filter(({ atMs }) => atMs >= FROM_S * 1000)
    .map((one) => one.oldestHeartbeatMs);
  return { holds: passed, oldestMs: Math.max(...ages) };
}

describe.each([
  ['servers', SERVERS],
  ['Pyroscope', PYROSCOPE],
])(
  'for %s, advise has the verdict of a scenario, and its heartbeat age within a quarter',
  (_, software) => {
    // The advice names the oldest heartbeat of an hour. A scenario of ten minutes comes near that.
    test.each([
      [['200ms', 3, 4], true],
      [['4s', 1, 1], false],
      [['10s', 3, 1], false],
    ])('with the interval, nodes and retransmit factor %j', async (settings, holds) => {
      const model = await advised(software, settings);
      const real = await simulated(software, settings);
      expect([model.holds, real.holds]).toEqual([holds, holds]);
      expect(Math.abs(model.oldestMs / real.oldestMs - 1)).toBeLessThan(0.25);
    });
  },
);
