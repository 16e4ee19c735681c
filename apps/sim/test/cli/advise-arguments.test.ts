import { describe, expect, test } from 'vitest';
import { adviseArguments, adviseFlags } from '../../src/cli/advise-arguments.ts';
import { Flags } from '../../src/cli/flags.ts';
import type { KnownCluster } from '../../src/studies/advise/known-cluster.ts';
import { productCluster } from '../../src/studies/advise/product-config.ts';

const read = (argv: readonly string[], known?: KnownCluster) =>
  adviseArguments(new Flags('advise', argv, adviseFlags), known);

describe('the arguments of advise', () => {
  test('are read with their units, and have defaults', () => {
    const given =
      '--nodes 50 --zones 3 --rtt 1ms --zone-rtt 2500us --loss 0.1% --bandwidth 50kB/s --heartbeat-period 5s --tokens 64 --seeds 2 --json out.json';
    expect(read(given.split(' '))).toEqual({
      conditions: {
        nodes: 50,
        zones: 3,
        rttMs: 1,
        zoneRttMs: 2.5,
        loss: 0.001,
        heartbeatPeriodMs: 5000,
        tokens: 64,
        grafana: false,
      },
      maxBytesPerSecond: 50_000,
      seeds: 2,
      current: ['200ms', '3', '30s', '4'],
      notes: [],
      json: 'out.json',
    });
    const few = read(['--nodes=5']);
    expect(few.conditions).toMatchObject({
      zones: 1,
      loss: 0,
      heartbeatPeriodMs: 15_000,
      tokens: 128,
    });
    expect(read(['--nodes=5', '--grafana']).conditions.grafana).toBe(true);
    expect(few).toMatchObject({ maxBytesPerSecond: undefined, seeds: undefined });
  });

  test.each([
    [[], /advise needs --nodes/],
    [['--nodes', '1'], /--nodes takes an integer from 2 to 2000, not "1"/],
    [['--nodes', '2001'], /--nodes takes an integer from 2 to 2000/],
    [['--nodes', '5', '--zones', '6'], /--zones takes an integer from 1 to 5, not "6"/],
    [['--nodes', '5', '--zone-rtt', '1ms'], /--zone-rtt .* give --zones too/],
    [['--nodes', '5', '--rtt', '3'], /--rtt takes a duration .* not "3"/],
    [['--nodes', '5', '--rtt', '1m'], /--rtt takes a duration from 0ms to 2000ms/],
    [['--nodes', '5', '--loss', '60%'], /--loss takes a fraction from 0% to 50%.* not "60%"/],
    [['--nodes', '5', '--bandwidth', '0'], /--bandwidth takes bytes per second above 0.* not "0"/],
    [
      ['--nodes', '5', '--heartbeat-period', '1s'],
      /--heartbeat-period takes a duration from 2000ms/,
    ],
    [
      ['--nodes', '5', '--heartbeet-period', '9s'],
      /no flag "--heartbeet-period": did you mean --heartbeat-period\?/,
    ],
    [['5'], /advise takes flags only/],
  ])('%j is refused with a reason', (argv, message) => {
    expect(() => read(argv)).toThrow(message);
  });
});

describe("a product's configuration", () => {
  test.each([
    ['architecture_storage: v2', '200ms 3 30s 4', 5000, 4],
    [
      'architecture_storage: v1-v2-dual\nsegment_writer: { lifecycler: { heartbeat_period: 15s } }',
      '200ms 3 30s 4',
      15_000,
      4,
    ],
    [
      'blocks_storage:\ningester: { ring: { replication_factor: $RF } }',
      '200ms 3 30s 4',
      15_000,
      128,
    ],
    ['GET /status/config\n---\nlive_store: {}', '1s 2 30s 2', 5000, 0],
    [
      'metastore: {}\nlimits: { write_path: segment-writer }\nmemberlist: { pull_push_interval: 1m0s }',
      '200ms 3 1m 4',
      5000,
      4,
    ],
    [
      'a: &a { heartbeat_period: 2m }\ningester: { ring: { <<: *a, num_tokens: 512 } }\nmemberlist:',
      '200ms 3 30s 4',
      120_000,
      512,
    ],
    [
      'schema_config:\ncommon: { ring: { heartbeat_period: 20s } }\nmemberlist: { gossip_nodes: 5 }',
      '200ms 5 30s 4',
      20_000,
      128,
    ],
    // Loki applies common.ring only if it differs from its defaults.
    ['schema_config:\ncommon: { ring: { heartbeat_period: 15s } }', '200ms 3 30s 4', 5000, 128],
  ])(
    '%j gives the current settings and the heartbeats',
    (yaml, current, heartbeatPeriodMs, tokens) => {
      expect(read(['--nodes=9'], productCluster(yaml))).toMatchObject({
        current: current.split(' '),
        conditions: { heartbeatPeriodMs, tokens, grafana: true },
      });
    },
  );

  test.each([
    ['mimir: { structuredConfig: { memberlist: { gossip_interval: 730ms } } }', '730ms', 15_000],
    ['tempo: { structuredConfig: { memberlist: { gossip_nodes: 4 } } }', '1s', 5000],
    ['loki: { auth_enabled: false }', '200ms', 5000],
    ['alertmanager: { replicas: 2 }', '200ms', 15_000],
  ])('%j is named as Helm values, and read as far as it goes', (yaml, interval, periodMs) => {
    const { current, conditions, notes } = read(['--nodes=9'], productCluster(yaml));
    expect([current[0], conditions.heartbeatPeriodMs]).toEqual([interval, periodMs]);
    expect(notes).toContainEqual(expect.stringContaining('these are Helm values'));
  });

  test('gives way to flags, and is refused where it cannot be modelled', () => {
    const known = productCluster('memberlist: { gossip_interval: 0s }');
    expect(() => read(['--nodes=9'], known)).toThrow('give --gossip-interval');
    expect(read(['--nodes=9', '--gossip-interval=1s'], known).current[0]).toBe('1s');
    expect(() => productCluster('memberlist: { gossip_nodes: $N }')).toThrow('gossip_nodes: "$N"');
    expect(() => productCluster('kind: ConfigMap')).toThrow('no memberlist block');
  });
});

test.each([
  ['|SECRET', /line 2, .*extra characters$/],
  ['*SECRET', /line 2, column 11: this alias has no complete anchor before it; .* needs quotes$/],
])('the unquoted password %s stays out of the error', (password, message) => {
  expect(() => productCluster(`memberlist: {}\npassword: ${password}`)).toThrow(message);
});
