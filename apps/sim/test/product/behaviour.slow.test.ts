import { portOf } from '@ml/kv/internal';
import { describe, expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { expectVerdicts, outagesOf } from './verdicts.ts';

// interop/oracles/product-scenarios.interop.ts compares with real dskit processes.

const INGESTERS = 'product: pyroscope\nnodes: [{ component: ingester, count: 3 }]';

describe('the nodes of a product', () => {
  const partition =
    'duration: 6m\ntimeline: [{ at: 30s, partition: [[node-0, node-1], rest], for: 4m }]';

  test.each([
    ['product: pyroscope\nnodes: 4', /not at/],
    ['product: pyroscope\nnodes: 4\nconfig: { memberlist.rejoin_interval: 30s }', true],
    ['product: pyroscope\nnodes: [{ count: 3 }, { component: observer }]', true],
    ['nodes: [{ count: 3, product: loki }, {}]', true],
  ])('heal a long partition only if some member rejoins: %j', async (nodes, heals) => {
    await expectVerdicts(`${nodes}\n${partition}`, {
      'lookups agree at 25s': true,
      'ready nodes == 4 at 25s': true,
      'all views equal': heals,
    });
  });

  test('are ready alone if DNS lists nobody else, and stay alone', async () => {
    const timeline =
      'timeline: [{ at: 0s, break_dns: empty, for: 25s }]\nconfig: { memberlist.max_join_retries: 2 }';
    await expectVerdicts(`${INGESTERS}\nduration: 3m\n${timeline}`, {
      'ready nodes == 3 at 20s': true,
      'isolated nodes == 3': true,
    });
  });

  test('exit if told to abort a failed join, and can start again', async () => {
    const config =
      'config: { memberlist: { max_join_retries: 2, abort_if_cluster_join_fails: true } }';
    const timeline = 'timeline: [{ at: 0s, break_dns: empty, for: 20s }, { at: 25s, start: all }]';
    await expectVerdicts(`${INGESTERS}\nduration: 1m\n${config}\n${timeline}`, {
      'start failures == 3': true,
      'ready nodes == 3': true,
    });
  });

  test('wait for a round of gossip to send a change', async () => {
    await expectVerdicts(
      `${INGESTERS}\nduration: 30s\nworkload: { every: 730ms, from: 5s, until: 25s }`,
      {
        'propagation p50 > 50ms': true,
      },
    );
  });

  test('trust a heartbeat from the future, cannot forget it, and cannot start behind it', async () => {
    const timeline = `timeline:
      - { at: 20s, clock_skew: { nodes: node-2, by: 2h }, for: 10s }
      - { at: 40s, restart: { nodes: node-2, address: new }, for: 2m }
      - { at: 50s, forget: { instances: node-2 } }`;
    await expectVerdicts(
      `${INGESTERS}\nduration: 3m\n${timeline}`,
      {
        'unhealthy instances == 0 at 150s': true,
        'instances == 3 at 150s': true,
        'writes succeed at 150s': /% of writes/,
        'start failures == 1': true,
      },
      's',
      /skipped node-2 .*changed nothing/,
    );
  });

  test('forget all others if one clock is far ahead', async () => {
    const yaml = 'product: mimir\nnodes: [{ component: compactor, count: 3 }]\nduration: 2m';
    await expectVerdicts(
      `${yaml}\ntimeline: [{ at: 20s, clock_skew: { nodes: node-0, by: 1h } }]`,
      {
        'instances in compactor == 3 at 19s': true,
        'instances in compactor == 1': true,
      },
    );
  });

  test('stall a rollout beside a crashed ingester until it is forgotten', async () => {
    const timeline = `timeline:
      - { at: 20s, kill: node-2 }
      - { at: 90s, deploy: { wait_ready: true, pause: 0s } }
      - { at: 150s, forget: { instances: node-2 } }`;
    await expectVerdicts(`${INGESTERS}\nduration: 4m\n${timeline}`, {
      'ready nodes == 1 between 95s and 160s': true,
      'unhealthy instances in ingester == 1 at 140s': true,
      'ready nodes == 2': true,
      'queries succeed': true,
    });
  });

  test('keep their component when they are added or replaced', async () => {
    const nodes = 'product: loki\nnodes: [{ component: ingester }, { component: distributor }]';
    const timeline = `timeline:
      - { at: 5s, scale: { add: 2, component: ingester } }
      - { at: 5s, replace_machine: { nodes: component distributor } }`;
    await expectVerdicts(`${nodes}\nduration: 1m\n${timeline}`, {
      'writes succeed at 7s': /no distributor is up/,
      'instances == 3': true,
      'instances in distributor == 2': true,
      'writes succeed': true,
    });
  });
});

describe('requests', () => {
  const zones = 'count: 3, zones: [a, b, c]';
  const twoZonesLost =
    'duration: 40s\ntimeline: [{ at: 20s, kill: zone c }, { at: 30s, kill: zone b }]';

  test('are judged where they are routed', async () => {
    const nodes = `nodes: [{ component: ingester, ${zones} }, { component: distributor, zone: a }, { component: querier, zone: c }]`;
    await expectVerdicts(
      `product: mimir\n${nodes}\nduration: 30s\ntimeline: [{ at: 20s, partition: [zone c, rest] }]`,
      {
        'writes succeed after 10s': true,
        'queries succeed after 10s':
          /^not at 20s: on node-4, too few instances of the ingester ring/,
        'writes succeed between 10s and 1m': /the run ended before/,
      },
    );
  });

  test("need a quorum of the metastore in Pyroscope's v2", async () => {
    const nodes = `nodes: [{ component: segment-writer, ${zones} }, { component: metastore, ${zones} }]`;
    await expectVerdicts(`product: pyroscope\n${nodes}\n${twoZonesLost}`, {
      'writes succeed after 10s': true,
      'queries succeed after 10s': /^not at 30s: .*no quorum with 1 of 3/,
    });
  });

  test('need one owner of each partition with ingest storage', async () => {
    const nodes =
      'nodes: [{ name: b, component: ingester, count: 2, zone: b }, { name: c, component: ingester, count: 2, zone: c }, { component: querier }]';
    await expectVerdicts(
      `product: mimir\nconfig: { ingest_storage.enabled: true }\n${nodes}\n${twoZonesLost}`,
      {
        'writes succeed after 10s': true,
        'queries succeed after 10s': /^not at 30s/,
      },
    );
  });

  test('fail with the only owner of a partition, although other zones have pods', async () => {
    await expectVerdicts(
      `product: tempo\nnodes: [{ component: live-store, ${zones} }]\n${twoZonesLost}`,
      { 'queries succeed after 10s': /^not at 20s/ },
    );
  });

  test.each([
    ['loss: 100%', /^not at 10s/],
    ['latency: 5m', /^not at 10s/],
    ['loss: 1%', true],
  ])('depend on a link with %s', async (link, verdict) => {
    await expectVerdicts(
      `${INGESTERS}\nduration: 15s\ntimeline: [{ at: 10s, link: { ${link} } }]`,
      { 'writes succeed after 8s': verdict },
    );
  });

  test('are judged on a ring of ml-servers too', async () => {
    await expectVerdicts(
      `nodes: [{ ${zones} }]\nconfig: { ring.lifecycler: classic }\n${twoZonesLost}`,
      {
        'writes succeed after 19s': /^not at 30s: on node-0, 100% of writes/,
      },
    );
  });
});

describe('the lifecycle of', () => {
  test.each([
    '{ architecture_storage: v1 }',
    '{ architecture_storage: v1-v2-dual, limits.write_path: combined }',
  ])('a distributor with %s is unready once its only ingester has left', async (config) => {
    await expectVerdicts(
      `product: pyroscope
behind_service: true
config: ${config}
nodes: [{ component: distributor }, { name: ingester, component: ingester }]
duration: 2m
timeline: [{ at: 1m, stop: ingester }]`,
      { 'ready nodes == 2 at 55s': true, 'ready nodes == 0': true },
    );
  });

  test("Mimir's ingesters without tokens waits only for min_ready_duration", async () => {
    const config = 'config: { ingest_storage.enabled: true, ingester.ring.num_tokens: 0 }';
    await expectVerdicts(
      `product: mimir\n${config}\nnodes: [{ component: ingester, count: 2 }]\nduration: 20s`,
      {
        'ready nodes == 0 at 14s': true,
        'ready nodes == 2': true,
        'queries succeed': true,
      },
    );
  });

  test.each([
    ['tempo', 'metrics-generator', '{}', 120],
    ['tempo', 'compactor', '{}', 120],
    ['tempo', 'distributor', '{ live_store: {} }', 600],
    ['mimir', 'alertmanager', '{}', 300],
    ['pyroscope', 'segment-writer', '{ segment_writer.auto_forget_unhealthy_periods: 2 }', 120],
  ])('%s forgets a silent %s', async (product, component, config, afterS) => {
    const nodes = `nodes: [{ component: ${component}, count: 2 }]\nconfig: ${config}`;
    await expectVerdicts(
      `product: ${product}\n${nodes}\nduration: ${afterS + 50}s\ntimeline: [{ at: 20s, kill: node-1 }]`,
      {
        [`instances in ${component} == 2 at ${afterS}s`]: true,
        [`instances in ${component} == 1`]: true,
      },
    );
  });

  test('a segment writer lasts 30 s after it has left', async () => {
    const yaml =
      'product: pyroscope\nnodes: [{ component: segment-writer, count: 2 }]\nduration: 1m';
    await expectVerdicts(`${yaml}\ntimeline: [{ at: 10s, stop: node-1 }]`, {
      'members == 2 at 39s': true,
      'members == 1 at 45s': true,
    });
  });

  test("Pyroscope's distributors needs a healthy segment writer", async () => {
    const nodes =
      'nodes: [{ component: distributor }, { component: segment-writer, started: false }]';
    const timeline = 'timeline: [{ at: 10s, start: node-1 }, { at: 20s, kill: node-1 }]';
    await expectVerdicts(`product: pyroscope\n${nodes}\nduration: 90s\n${timeline}`, {
      'ready nodes == 0 at 9s': true,
      'ready nodes == 1 at 30s': true,
      'ready nodes == 0': true,
    });
  });

  test.each([
    [true, 1],
    [false, 2],
  ])('a live-store with remove_owner_on_shutdown: %s leaves %i owners', async (removes, owners) => {
    const nodes =
      'nodes: [{ name: a-0, component: live-store }, { name: b-0, component: live-store }]';
    const yaml = `description: x\nproduct: tempo\n${nodes}\nduration: 1m\ntimeline: [{ at: 10s, stop: b-0, for: 30s }]
config: { live_store.remove_owner_on_shutdown: ${removes} }`;
    const seen = [];
    await runScenario(readScenario('s', yaml), {
      onCluster: (cluster) => {
        const count = () =>
          portOf(cluster.node('a-0').kv)
            .entry('collectors/livestore-partitions')
            .value.removeTombstones().value.owners.length;
        for (const atMs of [35_000, 55_000])
          cluster.runtime.timers.after(atMs, () => seen.push(count()));
      },
    });
    expect(seen).toEqual([owners, 2]);
  });
});

describe('a rollout by zone', () => {
  const nodes = `nodes:
  - { name: ingester, component: ingester, count: 6, zones: [b, a, c] }
  - { component: distributor, zone: a }`;
  const timeline =
    'timeline: [{ at: 20s, deploy: { nodes: component ingester, by_zone: true, down_for: 10s, pause: 5s } }]';

  test('restarts one component, a zone at a time, and waits until it is ready', async () => {
    const { faults, nodes: results } = await expectVerdicts(
      `product: mimir\nconfig: { ingester.ring.zone_awareness_enabled: true }\n${nodes}\nduration: 150s\n${timeline}`,
      {
        'live nodes == 5 at 25s': true,
        'ready nodes >= 5 after 19s': true,
        'writes succeed after 19s': true,
      },
    );
    const left = results
      .flatMap(({ zone, history }) =>
        history.filter(({ what }) => what === 'leaving').map(({ atMs }) => [atMs, zone]),
      )
      .sort((a, b) => a[0] - b[0]);
    expect(left.map(([, zone]) => zone).join('')).toBe('aabbcc');
    expect(new Set(left.map(([atMs]) => atMs)).size).toBe(3);
    expect(faults[0].toMs).toBeGreaterThan(110_000);
  });
});

describe('a frozen pod', () => {
  const v2 = `product: pyroscope\nduration: 70s\nnodes:
  - { name: distributor, component: distributor, count: 2 }
  - { name: writer, component: segment-writer, count: 2 }
  - { name: frontend, component: query-frontend }
  - { name: backend, component: query-backend, count: 2 }
  - { name: metastore, component: metastore }`;

  test.each([
    ['{ at: 20s, pause: writer-0, for: 5s }', {}],
    ['{ at: 20s, pause: writer-0 }, { at: 25s, resume: writer-* }', {}],
    ['{ at: 20s, kill: writer-0 }', {}],
    ['{ at: 20s, pause: writer-0, for: 15s }', { writes: [[20, 25, 0.5]] }],
    ['{ at: 20s, partition: [writer-0, rest] }', { writes: [[20, 40, 0.5]] }],
    ['{ at: 20s, pause: distributor-0 }', { writes: [[20, 50, 0.5]] }],
    ['{ at: 20s, pause: backend-0 }', { queries: [[20, 40, 0.5]] }],
  ])('fails the requests that wait beyond their timeout: %s', async (timeline, expected) => {
    const result = await expectVerdicts(`${v2}\ntimeline: [${timeline}]`, {});
    expect(outagesOf(result)).toEqual({ writes: [], queries: [], ...expected });
  });
});
