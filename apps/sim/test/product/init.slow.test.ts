import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { installChart } from '../../../server/test/support/helm.ts';
import { host } from '../../../server/test/support/pages.ts';
import { readScenario, runScenario } from '../../src/index.ts';
import { observedDeployment } from '../../src/studies/init/observed.ts';
import { scenarioText } from '../../src/studies/init/scenario-text.ts';
import { mlSim } from '../ml-sim.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
afterAll(() => rmSync(folder, { recursive: true }));

function init(config, ...flags) {
  writeFileSync(join(folder, 'product.yaml'), config);
  return mlSim(['init', '--product-config', join(folder, 'product.yaml'), ...flags]);
}

const countsOf = (yaml) =>
  parse(yaml)
    .nodes.map(({ name, count }) => `${count} ${name}`)
    .join(', ');

describe('ml-sim init', () => {
  test.each([
    ['pyroscopedb: {}', '3 ingester, 2 distributor, 2 querier, 3 store-gateway'],
    ['architecture_storage: v2', '3 segment-writer, 2 distributor, 2 query-frontend, 3 metastore'],
    ['schema_config: {}\ntarget: all\ncommon: { replication_factor: 5 }', '5 node'],
    ['schema_config: {}\ntarget: write', '3 write, 2 read'],
    [
      'ingest_storage: { enabled: true }\ningester: { ring: { zone_awareness_enabled: true } }',
      '1 ingester-zone-a-0, 1 ingester-zone-b-0, 1 ingester-zone-c-0, 2 distributor, 2 querier, 3 store-gateway',
    ],
    ['live_store: {}', '2 live-store-zone-a, 2 live-store-zone-b, 2 distributor, 2 querier'],
    [
      'live_store: {}\nmemberlist: { join_members: [live-store-0, live-store-1] }',
      '3 live-store, 2 distributor, 2 querier',
    ],
    [
      'live_store: {}\nmemberlist: { join_members: [live-store-zone-x-0, live-store-zone-y-0, live-store-zone-z-0] }',
      '1 live-store-zone-x-0, 1 live-store-zone-y-0, 1 live-store-zone-z-0, 2 distributor, 2 querier',
    ],
  ])('deploys what %j needs', async (config, groups) => {
    expect(countsOf((await init(config)).out)).toBe(groups);
  });

  test.each([
    ['al', true],
    ['all,compactor', false],
    ['write', false],
  ])('says that it does not know the target %s: %s', async (target, isUnknown) => {
    const { err } = await init(`schema_config: {}\ntarget: ${target}`);
    expect(err.includes('so microservices are assumed')).toBe(isUnknown);
  });

  test('copies the settings that matter, and no secret', async () => {
    const { out } = await init(`
schema_config: {}
storage_config: { aws: { secret_access_key: SECRET } }
memberlist: { cluster_label: SECRET, join_members: [SECRET], tls_key_path: SECRET, gossip_nodes: 3, rejoin_interval: 1m }
common: { ring: { kvstore: { etcd: { password: SECRET } } } }
ingester: { lifecycler: { tokens_file_path: /SECRET, final_sleep: 0s } }`);
    expect(out).not.toContain('SECRET');
    // In Loki, any setting in common.ring changes the period of every ring.
    expect(parse(out).config).toEqual({
      memberlist: { rejoin_interval: '1m' },
      ingester: { lifecycler: { heartbeat_period: '15s', tokens_file_path: 'tokens' } },
      distributor: { ring: { heartbeat_period: '15s' } },
    });
  });

  test('writes a scenario that finds a missing rejoin_interval', async () => {
    const { out } = await init('schema_config: {}\ntarget: all');
    const failed = async (set) => {
      const { verdicts, undecided } = await runScenario(readScenario('s', out, { set }));
      return [...undecided, ...verdicts.filter(({ held }) => !held).map(({ text }) => text)];
    };
    expect(await failed([])).toEqual([
      'all views equal within 2m after heal',
      'writes succeed at end',
      'queries succeed at end',
    ]);
    expect(await failed(['memberlist.rejoin_interval=1m'])).toEqual([]);
  });

  test('writes a scenario that finds slow gossip, and names it', async () => {
    const slow = 'gossip_interval: 5s, gossip_nodes: 1, retransmit_factor: 1';
    const { out } = await init(`pyroscopedb: {}\nmemberlist: { ${slow} }`);
    const { verdicts, remedies } = await runScenario(readScenario('s', out));
    expect(verdicts[0]).toMatchObject({
      text: 'oldest heartbeat age < 20s between 1m and 1m59s',
      held: false,
    });
    expect(remedies[0].fix).toMatch(/extraArgs.*--set memberlist.gossip_interval=200ms/);
  });

  test.each([
    ['memberlist: {}', [], /add --product with one of/],
    ['schema_config: {}\ntarget: ALL', [], /"ALL" is no target.*lower case/],
    ['memberlist: {}', ['--product', 'cortex'], /--product takes one of/],
    ['pyroscope: { replicaCount: 3 }', [], /Helm values.*helm template/],
    ['ingester: { replicas: 9 }\nstore_gateway: { replicas: 3 }', [], /Helm values/],
    [`schema_config: {}\ncommon:\n  replication_factor: \${RF:-2}`, [], /--expand-env/],
    [
      `schema_config: {}\ncommon:\n  replication_factor: \${RF}`,
      ['--expand-env'],
      /"\$RF".*Set that variable/,
    ],
    ['password: |SECRET', ['--product', 'loki'], /^line 1, .*extra characters\n$/],
    ['a: 1\nschema_config: [', [], /^line 2/],
    [
      'schema_config: {}\ncommon:\n  replication_factor: many',
      [],
      /^line 3: common.replication_factor/,
    ],
    ['schema_config: {}\nmemberlist:\n  gossip_interval: soon', [], /^line 3: .*"soon"/],
    ['schema_config: [', ['--product', 'loki'], /line 1/],
  ])('refuses %j with %j', async (config, flags, message) => {
    expect(await init(config, ...flags)).toEqual({
      code: 2,
      out: '',
      err: expect.stringMatching(message),
    });
  });

  test("takes the pods from an observer, and each ring's settings from the component that has them", async () => {
    await using cluster = await installChart(['distributor', 'querier']);
    const get = async (url) =>
      (await cluster.sim.during(cluster.app.inject({ url, headers: { host } }))).body;
    const yaml = scenarioText(await observedDeployment(get, {}));
    expect(countsOf(yaml)).toBe(
      '4 ingester, 2 distributor, 3 store-gateway, 2 compactor, 2 query-scheduler, 2 query-frontend, 2 querier, 1 observer',
    );
    expect(readScenario('s', yaml).text.config).toMatchObject({
      ingester: { lifecycler: { ring: { replication_factor: 3 } } },
      store_gateway: { sharding_ring: { replication_factor: 3 } },
    });
    for (const isBehindService of [true, false]) {
      await cluster.observe({ flags: [`-product.behind-service=${isBehindService}`] });
      await cluster.runFor(3000);
      const text = scenarioText(await observedDeployment(get, {}));
      expect(/^behind_service: true$/m.test(text)).toBe(isBehindService);
    }
  });
});
