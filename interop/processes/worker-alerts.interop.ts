import { readFileSync } from 'node:fs';
import type { MemberlistKvOptions } from '@ml/kv';
import { joinRing } from '@ml/ring';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TestCluster, type TestNode } from '../../packages/kv/test/support/cluster.ts';
import { countRules, expectAlerts, testRules } from '../harness/alerts.ts';
import { Scrapes } from '../harness/scrapes.ts';

const KEYS = Array.from({ length: 12 }, (_, at) => `key-${at}`);

/** Workers in virtual time that use only the packages, and what Prometheus scrapes from them. */
class Fleet {
  readonly cluster: TestCluster = new TestCluster();
  readonly targets: Map<string, TestNode | undefined> = new Map();
  /** The keys whose tasks throw. */
  failing: readonly string[] = [];

  get nodes(): readonly TestNode[] {
    return [...this.targets.values()].filter((node) => node !== undefined);
  }

  async start(more: Partial<MemberlistKvOptions> = {}, tasks: { maxTasks?: number } = {}) {
    const { cluster } = this;
    const node = cluster.prepare({
      more: { join: ['dns+seeds:7946'], gossip: { gossipIntervalMs: 1000 }, ...more },
    });
    this.targets.set(node.name, node);
    // The others must not find a worker that has seeds of its own.
    if (more.join === undefined) cluster.setSeeds(...this.nodes.map(({ ip }) => ip));
    await cluster.settle(node.kv.start());
    void joinRing({ kv: node.kv, name: 'workers' }).then(
      (ring) =>
        ring.runPerKey(KEYS, (key, { signal }) => this.#run(key, signal), {
          handover: {},
          ...tasks,
        }),
      (_closedBeforeItsJoin) => {},
    );
    await cluster.runtime.runFor(20_000);
    return node;
  }

  async stop({ kv, name }: TestNode): Promise<void> {
    await this.cluster.settle(kv.shutdown());
    this.targets.delete(name);
  }

  async #run(key: string, signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    using _working = this.cluster.runtime.timers.every(2000, () => {
      if (this.failing.includes(key)) reject(new Error('the database refuses'));
      if (signal.aborted) resolve();
    });
    await promise;
  }
}

interface Trouble {
  readonly when: string;
  /** All alerts that fire. */
  readonly alerts: readonly string[];
  readonly change: (fleet: Fleet) => void | Promise<void>;
}

const ipsOf = ({ nodes }: Fleet): string[] => nodes.map(({ ip }) => ip);

const troubles: readonly Trouble[] = [
  {
    when: 'all workers are replaced one by one',
    alerts: [],
    change: async (fleet) => {
      for (const node of fleet.nodes) {
        await fleet.start();
        await fleet.stop(node);
      }
    },
  },
  {
    when: 'the workers are scaled down to one',
    alerts: [],
    change: async (fleet) => {
      for (const node of fleet.nodes.slice(1)) await fleet.stop(node);
      fleet.cluster.setSeeds(...ipsOf(fleet));
    },
  },
  {
    when: 'one task throws for a minute',
    alerts: [],
    change: async (fleet) => {
      fleet.failing = ['key-1'];
      await fleet.cluster.runtime.runFor(60_000);
      fleet.failing = [];
    },
  },
  {
    when: 'one task keeps throwing',
    alerts: ['MlTasksFail'],
    change: (fleet) => {
      fleet.failing = ['key-1'];
    },
  },
  {
    when: 'all tasks keep throwing',
    alerts: ['MlNoTaskRuns', 'MlTasksFail'],
    change: (fleet) => {
      fleet.failing = KEYS;
    },
  },
  {
    when: 'all workers have vanished',
    alerts: ['MlNoTaskRuns'],
    change: ({ targets }) => targets.clear(),
  },
  {
    when: 'a worker owns more keys than it may run',
    alerts: ['MlKeysWithoutTask'],
    change: async (fleet) => {
      const others = fleet.nodes.slice(1);
      await fleet.start({}, { maxTasks: 1 });
      for (const node of others) await fleet.stop(node);
    },
  },
  {
    when: 'a new worker reaches no seed',
    alerts: ['MlWorkerNotJoined'],
    change: async (fleet) => void (await fleet.start({ join: ['10.9.9.9:7946'] })),
  },
  {
    when: 'a worker is cut off',
    alerts: ['MlWorkerNotJoined'],
    change: (fleet) => {
      const ips = ipsOf(fleet);
      fleet.cluster.network.partition(ips.slice(0, 1), ips.slice(1));
    },
  },
  {
    when: 'two halves do not reach each other',
    alerts: ['MlWorkersSplit'],
    change: (fleet) => {
      const ips = ipsOf(fleet);
      fleet.cluster.network.partition(ips.slice(0, 2), ips.slice(2));
    },
  },
  {
    when: 'a new worker has no seeds, and starts a cluster of its own',
    alerts: ['MlWorkersSplit'],
    change: async (fleet) => void (await fleet.start({ join: [] })),
  },
  {
    when: 'a worker has crashed',
    alerts: ['MlWorkerDown'],
    change: ({ cluster, nodes, targets }) => {
      for (const { ip, name } of nodes.slice(0, 1)) {
        cluster.network.kill(ip);
        targets.set(name, undefined);
      }
    },
  },
  ...(['values', 'ephemeral'] as const).map((kind) => ({
    when: `a worker has filled the ${kind}`,
    alerts: ['MlStoreFull', 'MlStoreHalfFull'],
    change: async ({ cluster, nodes: [node] }: Fleet) => {
      const fill = async () => {
        for (let at = 0; at < 100; at++) await node?.kv[kind]().set(`${at}`, 'x'.repeat(60_000));
      };
      await expect(cluster.settle(fill())).rejects.toMatchObject({ code: 'ML_KV_VALUES_FULL' });
    },
  })),
  {
    when: 'the disk of a new worker is full',
    alerts: ['MlValuesNotSaved'],
    change: async (fleet) => {
      const write = () => Promise.reject(new Error('ENOSPC'));
      const valuesFile = { path: 'values', read: async () => undefined, write };
      const { kv } = await fleet.start({ valuesFile });
      await fleet.cluster.settle(kv.values().set('flag', true));
    },
  },
];

let fleet: Fleet;

beforeEach(async () => {
  fleet = new Fleet();
  while (fleet.nodes.length < 4) await fleet.start();
});

afterEach(() => fleet.cluster.close());

test('promtool accepts the rules, and each has a test', async () => {
  expect(await countRules('workers')).toBe(new Set(troubles.flatMap(({ alerts }) => alerts)).size);
});

test.for(troubles)('$alerts fire when $when', async ({ alerts, change }) => {
  const { cluster, targets } = fleet;
  const monitored = {
    runtime: cluster.runtime,
    job: 'crawlers',
    files: ['workers'],
    targets,
  } as const;
  await expectAlerts(alerts, monitored, () => change(fleet));
});

test('each query of the dashboard finds data', async () => {
  const scrapes = new Scrapes('crawlers');
  for (const _ of [0, 1])
    scrapes.take(new Map(fleet.nodes.map(({ name, metrics }) => [name, metrics])));
  const file = new URL('../../deploy/grafana/ml-workers.json', import.meta.url);
  const { panels }: { panels: { targets: { expr: string }[] }[] } = JSON.parse(
    readFileSync(file, 'utf8'),
  );
  await testRules(['workers'], {
    interval: '1m',
    input_series: scrapes.series(),
    promql_expr_test: panels
      .flatMap(({ targets }) => targets)
      .map(({ expr }) => ({
        expr: `group(${expr.replaceAll(/\$job|\$ring/g, '.*').replaceAll('$__rate_interval', '2m')})`,
        eval_time: '1m',
        exp_samples: [{ labels: '{}', value: 1 }],
      })),
  });
});
