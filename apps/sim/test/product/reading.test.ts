import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { blueprintOf, resolved } from '../../src/scenario/product/blueprint.ts';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { softwareOf } from '../../src/scenario/software.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(yaml, { file = '', set = [] } = {}) {
  writeFileSync(join(folder, 'product.yaml'), file);
  const head = 'description: x\nduration: 1m\n';
  const { scenario, warnings } = inspectScenario(join(folder, 's.yaml'), head + yaml, { set });
  const { text } = scenario;
  const groups = text.nodes.map((group) => resolved(blueprintOf(text, group), text.nodes));
  return { text, groups, warnings: warnings.filter((line) => !line.includes('no assertions')) };
}

const factorOf = ({ product }) => product.main.rules.factor.value;
const FACTOR = 'ingester.lifecycler.ring.replication_factor';
const FACTOR_2 = 'ingester: { lifecycler: { ring: { replication_factor: 2 } } }';

describe('a scenario with a product', () => {
  test.each([
    [
      'pyroscope',
      'all',
      'ingester distributor store-gateway compactor query-scheduler overrides-exporter',
    ],
    ['pyroscope', 'query-frontend', 'overrides-exporter'],
    ['pyroscope', 'querier', ''],
    ['pyroscope', 'observer', ''],
    ['loki', 'write', 'ingester distributor pattern-ingester'],
    ['tempo', 'all', 'ingester distributor compactor'],
  ])('registers %s as %s in its rings', (product, component, rings) => {
    const [group] = read(`product: ${product}\nnodes: [{ component: ${component} }]`).groups;
    expect(group.product.memberships.map(({ ring }) => ring.name).join(' ')).toBe(rings);
  });

  test.each([
    ['pyroscope', 1, 5000, 200],
    ['mimir', 3, 15_000, 200],
    ['loki', 3, 5000, 200],
    ['tempo', 1, 5000, 1000],
  ])('has the defaults of %s', (name, factor, periodMs, gossipMs) => {
    const [group] = read(`product: ${name}\nnodes: 1`).groups;
    expect(factorOf(group)).toBe(factor);
    expect(group.product.main.rules.periodMs.value).toBe(periodMs);
    expect(group.config.memberlist.gossipIntervalMs).toBe(gossipMs);
  });

  test.each([
    ['pyroscope', 'segment-writer'],
    ['tempo', 'live-store'],
  ])('takes the architecture of %s from a group of %ss', (product, component) => {
    const { groups } = read(
      `product: ${product}\nnodes: [{ component: distributor }, { component: ${component} }]`,
    );
    expect(groups[0].product.main.name).toBe(component);
  });

  test.each([FACTOR_2, `${FACTOR}: 2`, '-distributor.replication-factor: 2'])(
    'reads %s',
    (setting) => {
      const { groups, warnings } = read(`product: pyroscope\nnodes: 1\nconfig: { ${setting} }`);
      expect([groups.map(factorOf), warnings]).toEqual([[2], []]);
    },
  );

  test('lays config over a file, a group over the scenario, and --set over all', () => {
    const yaml = `product: pyroscope\nconfig_file: product.yaml\nnodes: [{}, { config: { ${FACTOR}: 4 } }, { config_file: product.yaml }]`;
    const file = FACTOR_2;
    expect(read(yaml, { file }).groups.map(factorOf)).toEqual([2, 4, 2]);
    expect(read(`${yaml}\nconfig: { ${FACTOR}: 3 }`, { file }).groups.map(factorOf)).toEqual([
      3, 4, 2,
    ]);
    expect(read(yaml, { file, set: [`${FACTOR}=5`] }).groups.map(factorOf)).toEqual([5, 5, 5]);
  });

  test('lets --set replace a setting in any spelling', () => {
    const yaml =
      'product: pyroscope\nnodes: 1\nconfig: { ingester: {}, distributor.replication-factor: 3 }';
    expect(read(yaml, { set: [`${FACTOR}=2`] }).groups.map(factorOf)).toEqual([2]);
  });

  test('warns of a setting that only rings without nodes inherit', () => {
    const { warnings } = read(`product: loki\nnodes: 1\nconfig: { ${FACTOR}: 2 }`, {
      set: ['common.replication_factor=1'],
    });
    expect(warnings).toEqual([expect.stringContaining('uses common.replication_factor')]);
  });

  test('shares only the memberlist block with other software', () => {
    const config = `config: { ${FACTOR}: 3, memberlist.gossip-nodes: 5 }`;
    const nodes =
      'nodes: [{}, { product: ml-server, config: { ring.num-tokens: 7 } }, { product: tempo }]';
    const { groups } = read(`product: pyroscope\n${config}\n${nodes}`, { set: [`${FACTOR}=2`] });
    expect(groups.map(({ config }) => config.memberlist.gossipNodes)).toEqual([5, 5, 5]);
    expect(groups.map(({ config }) => config.ring.replicationFactor)).toEqual([2, 3, 1]);
    expect(groups[1].config.ring.numTokens).toBe(7);
  });

  test('warns of inline settings that no node uses, but not of the rest of a file', () => {
    const file = `storage: { key: \${KEY} }\nmemberlist: { join_members: [\${SEED}], tls_enabled: true, brand_new: 1 }`;
    const config =
      'config: { ingester.lifecycler.ring.replication_facter: 3, memberlist.join: a.svc }';
    expect(
      read(`product: pyroscope\nnodes: 1\nconfig_file: product.yaml\n${config}`, { file }).warnings,
    ).toEqual([
      expect.stringContaining(':5:14: config_file: no simulated node uses memberlist.brand_new'),
      expect.stringMatching(/:6:9: config: no simulated node uses .*_facter, memberlist.join$/),
    ]);
  });

  test.each([
    ['product: pyroskope\nnodes: 1', /:3:10: .*"pyroskope".*pyroscope, mimir, loki, tempo/],
    ['nodes:\n  - product: prom', /:4:14: .*"prom".*pyroscope, mimir/],
    [
      'product: loki\nnodes:\n  - component: ingestor',
      /:5:16: .*"ingestor".*ingester, distributor/,
    ],
    ['nodes: [{ component: ingester }]', /:3:22: .*add "product"/],
    ['nodes: 1\nconfig: { ingester: { a: 1 } }', /unknown key "ingester".*add "product"/],
    [
      'product: mimir\nnodes: 1\nconfig:\n  ring: { replication_factor: 3 }',
      /:6:31: .*option of ml-server/,
    ],
    [`product: loki\nnodes: 1\nconfig:\n  ${FACTOR}: many`, /:6:48: .*"many"/],
    [
      'product: loki\nnodes: 1\nconfig:\n  memberlist: { gossip_node: 2 }',
      /:6:\d+: .*gossip_nodes/,
    ],
    ['product: loki\nnodes: 1\nconfig: loki.yaml', /config_file/],
    ['product: loki\nnodes: 1\nconfig_file: absent.yaml', /:5:14: config_file: cannot read/],
    ['product: loki\nnodes: 1\nconfig_file: product.yaml', /of pyroscope, not of loki/],
    ['product: pyroscope\nnodes: 1\nconfig_file: product.yaml', /:5:14: .*"\$RF".*variable/],
    ['product: pyroscope\nnodes: 1\nconfig: { ring.store: consul }', /only gossiped rings/],
    ['product: loki\nnodes: 1\nmode: membership', /:5:7: mode/],
    ['product: loki\nnodes: 1\nassert: [instances in store-gateway == 1]', /write one of ingester/],
    ['nodes: 1\nconfig_file: product.yaml', /add "product: pyroscope"/],
    ['nodes: 2\ntimeline: [{ at: 1s, deploy: { by_zone: true } }]', /:4:\d+: .*needs a zone/],
    ['nodes: 2\ntimeline: [{ at: 1s, fail_health_check: node-0 }]', /set health_check.url/],
    ['product: loki\nnodes: [{ zone: a, zones: [b] }]', /zone or zones/],
    [
      'product: loki\nnodes: 1\ntimeline: [{ at: 1s, kill: component querier }]',
      /no node is in component/,
    ],
    [
      `product: loki\nnodes: 1\ntimeline: [{ at: 1s, deploy: { config: { ${FACTOR}: x } } }]`,
      /timeline.0.deploy.config/,
    ],
    [
      'product: loki\nnodes: [{}, { component: read }]\ntimeline: [{ at: 1s, scale: { add: 1 } }]',
      /say which group to scale/,
    ],
  ])('refuses %j', (yaml, message) => {
    const file = `pyroscopedb: {}\n${FACTOR_2.replace('2', `\${RF:-3}`)}`;
    expect(() => read(yaml, { file })).toThrow(message);
  });

  test('names the keys of a file that change joining, readiness or forgetting, unless it models them', () => {
    const file = `
shutdown_delay: 30s
blocks_storage: { backend: s3 }
ingester:
  ring: { min_ready_duration: 1m, num_tokens: 64 }
  partition_ring: { min_partition_owners_count: 2, delete_inactive_partition_after: 0s }
ruler: { ring: { auto_forget_unhealthy_periods: 3 } }
memberlist: { rejoin_interval: 1m, rejoin_seed_nodes: a.svc }`;
    const yaml = 'product: mimir\nnodes: [{ component: ingester }]\nconfig_file: product.yaml';
    expect(read(yaml, { file }).warnings).toEqual([
      expect.stringMatching(
        /:5:14: config_file: not modelled.*: shutdown_delay, ingester.partition_ring.min_partition_owners_count, memberlist.rejoin_seed_nodes$/,
      ),
    ]);
  });

  test.each([
    ['', []],
    ['timeline: [{ at: 9s, deploy: {} }]', [/loading or flushing/]],
    ['timeline: [{ at: 9s, break_dns: down }]', [/not restarted/, /DNS/]],
    ['timeline: [{ at: 9s, pause: node-0 }]\nassert: [writes succeed]', [/wait 10s/]],
    ['assert: [bytes per node < 1MB/s]', [/compression/]],
  ])('lists only the gaps that can affect %j', (more, gaps) => {
    const software = softwareOf(
      read(`product: pyroscope\nnodes: 3\nconfig: { write-path: ingester }\n${more}`).text,
    );
    expect(software.notModelled).toEqual(gaps.map((gap) => expect.stringMatching(gap)));
    expect([...software.notModelled, ...software.alsoNotModelled].join()).not.toMatch(/\b[A-Z]-\d/);
  });

  test('says what it simulates, and which of its settings it does not', () => {
    const nodes = 'nodes: [{ component: ingester, count: 3 }, { component: observer }]';
    const { text } = read(
      `product: mimir\n${nodes}\nconfig: { limits.ingestion_tenant_shard_size: 3 }\ntimeline: [{ at: 9s, kill: node-0 }]\nassert: [queries succeed]`,
    );
    const { simulated, notModelled } = softwareOf(text);
    expect(simulated).toEqual([
      expect.stringMatching(/^Mimir .*: ingester x 3$/),
      expect.stringMatching(/^ml-server: observer x 1 .*can heal/),
    ]);
    expect(notModelled.slice(0, 2).join()).toMatch(/shard_size.*store-gateway.*assumed to work/);
    expect(softwareOf(read('nodes: 2').text)).toEqual({
      simulated: ['ml-server: 2 nodes'],
      notModelled: [],
    });
  });
});
