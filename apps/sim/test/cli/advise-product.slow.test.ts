// What advise reads from --product-config, and where it tells the operator to write its advice.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { adviseArguments, adviseFlags } from '../../src/cli/advise-arguments.ts';
import { Flags } from '../../src/cli/flags.ts';
import { knownCluster } from '../../src/cli/node-advise-sources.ts';
import { mlSim } from '../ml-sim.ts';
import { CHARTS, rendered } from '../product/charts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
afterAll(() => rmSync(folder, { recursive: true }));

function flagOf(text) {
  writeFileSync(join(folder, 'given.yaml'), text);
  return `--product-config=${join(folder, 'given.yaml')}`;
}

async function read(text, ...more) {
  const flags = new Flags('advise', [flagOf(text), ...more], adviseFlags);
  return adviseArguments(flags, await knownCluster(flags, { env: {}, stderr() {} }));
}

const advise = (text, ...more) => mlSim(['advise', flagOf(text), '--seeds=1', ...more]);

const SLOW_FLAGS = '-memberlist.gossip-interval=5s, -memberlist.gossip-nodes=1';

/** Manifests of Pyroscope. `args` has the further flags of each component. */
const manifests = (args) =>
  Object.entries({ distributor: 2, ingester: 6, querier: 1 })
    .map(
      ([target, replicas]) => `kind: StatefulSet
metadata: { name: ${target} }
spec:
  replicas: ${replicas}
  template:
    spec:
      containers: [{ image: 'grafana/pyroscope:1.18.0', args: [-target=${target}, ${args(target)}] }]
`,
    )
    .join('---\n');

describe("a product's configuration", () => {
  test.each([
    ['architecture_storage: v2', '200ms 3 30s 4', 5000, 4],
    [
      'architecture_storage: v1-v2-dual\nsegment_writer: { lifecycler: { heartbeat_period: 15s } }',
      '200ms 3 30s 4',
      15_000,
      4,
    ],
    ['blocks_storage:\npassword: $PASSWORD', '200ms 3 30s 4', 15_000, 128],
    ['GET /status/config\n---\nlive_store: {}', '1s 2 30s 2', 5000, 0],
    [
      'metastore: {}\nlimits: { write_path: segment-writer }\nmemberlist: { pull_push_interval: 1m0s }',
      '200ms 3 1m 4',
      5000,
      4,
    ],
    [
      'blocks_storage:\na: &a { heartbeat_period: 2m, heartbeat_timeout: 10m }\ningester: { ring: { <<: *a, num_tokens: 512 } }\nmemberlist:',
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
    '%j gives the settings and the heartbeats',
    async (yaml, current, heartbeatPeriodMs, tokens) => {
      expect(await read(yaml, '--nodes=9')).toMatchObject({
        current: current.split(' '),
        conditions: { nodes: 9, instances: undefined, heartbeatPeriodMs, tokens, grafana: true },
      });
    },
  );

  test('gives way to flags', async () => {
    const yaml = 'pyroscopedb: {}\nmemberlist: { gossip_interval: 2m }';
    await expect(read(yaml, '--nodes=9')).rejects.toThrow('give --gossip-interval');
    expect((await read(yaml, '--nodes=9', '--gossip-interval=1s')).current[0]).toBe('1s');
  });

  test.each([
    [
      'pyroscope: { extraArgs: { memberlist.gossip-interval: 5s } }',
      /Helm values.*"helm template /,
    ],
    ['mimir: { structuredConfig: { memberlist: { gossip_nodes: 1 } } }', /Helm values/],
    ['alertmanager: { replicas: 2 }', /Helm values/],
    ['ingester: { extraArgs: [-memberlist.gossip-nodes=1] }', /Helm values/],
    ['extraArgs: { memberlist.gossip-nodes: 1 }', /Helm values/],
    ['pyroscopedb: {}\n---\nmemberlist: {}', /^line 2, column 1: a second YAML document begins/],
    ['pyroscopedb: {}', /needs --nodes/],
    ['memberlist: { gossip_nodes: 1 }', /add --product/],
    ['pyroscopedb: {}\nmemberlist: { gossip_nodes: $N }', /^line 2: .*--expand-env/],
    ['pyroscopedb: {}\npassword: |SECRET', /^line 2, .*extra characters\n$/],
    ['pyroscopedb: {}\npassword: *SECRET', /^line 2, column 11: this alias .* needs quotes\n$/],
  ])('%j is refused', async (yaml, message) => {
    expect(await advise(yaml)).toEqual({ code: 2, out: '', err: expect.stringMatching(message) });
  });
});

describe('manifests', () => {
  test.each(['', '\r\n', '---\n# Source: empty.yaml\n', 'Error: chart not found\n'])(
    '%j, which a failed helm template leaves, does not stand for the defaults',
    async (text) => {
      await expect(read(text, '--product=mimir', '--nodes=9')).rejects.toThrow(
        /holds no settings.*helm template/,
      );
    },
  );

  test.each([
    'WARNING: Kubernetes configuration file is group-readable. This is insecure. Location: /a/config',
    'coalesce.go:286: warning: cannot overwrite table with non table for a.b (map[])\r',
    'Pulled: grafana/pyroscope:1.18.0\nwalk.go:74: found symbolic link in path: a resolves to b',
  ])("may follow Helm's message %j, and errors keep their lines", async (message) => {
    const text = `---\n${manifests(() => SLOW_FLAGS)}`;
    expect(await read(`${message}\n${text}`)).toEqual(await read(text));
    const line = message.split('\n').length + 2;
    await expect(read(`${message}\n---\na: b: c\n${text}`)).rejects.toThrow(`line ${line}:`);
  });

  test('give the flags, the pods and the load of each ring', async () => {
    expect(await read(manifests(() => SLOW_FLAGS))).toMatchObject({
      current: ['5s', '1', '30s', '4'],
      conditions: {
        nodes: 9,
        instances: 6,
        heartbeatPeriodMs: 5000,
        otherRings: [{ instances: 2 }],
      },
    });
  });

  test('can be scaled with --nodes', async () => {
    const { conditions } = await read(
      manifests(() => ''),
      '--nodes=90',
    );
    expect(conditions).toMatchObject({ nodes: 90, instances: 60, otherRings: [{ instances: 20 }] });
  });

  test('count only the pods that gossip, and their zones', async () => {
    const conditionsOf = async (name) => (await read(rendered(CHARTS[name]))).conditions;
    expect(await conditionsOf('Pyroscope v2')).toMatchObject({ nodes: 6, instances: 2, tokens: 4 });
    expect(await conditionsOf('Loki')).toMatchObject({ zones: 3, instances: 6 });
  });

  test('whose workloads disagree get a note', async () => {
    const { current, notes } = await read(
      manifests((one) => (one === 'ingester' ? SLOW_FLAGS : '')),
    );
    expect(current[0]).toBe('5s');
    expect(notes.join()).toMatch(
      /2 distributor, 1 querier pods have -memberlist.gossip-interval=200ms/,
    );
  });
});

describe('the advice names the place that takes effect', () => {
  test('flags, if the manifests have flags', async () => {
    const json = join(folder, 'advice.json');
    const { out } = await advise(
      manifests(() => SLOW_FLAGS),
      `--json=${json}`,
    );
    expect(out).toMatch(/^change the settings/);
    expect(out).toMatch(
      /manifests set -memberlist.gossip-interval, .*below extraArgs:\n {2}-memberlist/s,
    );
    expect(out).not.toContain('this YAML');
    expect(Object.keys(JSON.parse(readFileSync(json, 'utf8')).advice)).not.toContain('yaml');
  });

  test('YAML too, with a caveat, if the flags are not known', async () => {
    const { out } = await advise(
      'pyroscopedb: {}\nmemberlist: { gossip_interval: 9s }',
      '--nodes=9',
    );
    expect(out).toContain('pyroscope.structuredConfig, unless a flag under extraArgs overrides it');
  });

  test('only YAML for Tempo', async () => {
    const { out } = await advise(
      'live_store: {}\nmemberlist: { gossip_interval: 9s }',
      '--nodes=9',
    );
    expect(out).toContain("this YAML, which in Helm's values goes below tempo.structuredConfig");
    expect(out).not.toContain('these flags');
  });

  test('no Helm value for servers', async () => {
    const { out } = await mlSim(['advise', '--nodes=16', '--seeds=1', '--gossip-interval=20s']);
    expect(out).toContain('or this YAML, which goes into the file of -config.file');
  });
});
