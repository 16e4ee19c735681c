import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { listen } from '@ml/transport/node';
import { afterEach, beforeEach, expect, test } from 'vitest';

import { ChartV2 } from '../../apps/server/test/support/chart-v2.ts';
import { SimCluster, type SimMember } from '../../apps/server/test/support/cluster.ts';
import { CLASSIC, host, pagesOf } from '../../apps/server/test/support/pages.ts';
import {
  DISTRIBUTORS,
  many,
  ProductCluster,
  pyroscope,
} from '../../apps/server/test/support/product-cluster.ts';
import { countRules, expectAlerts as expectOf, testRules } from '../harness/alerts.ts';

const run = promisify(execFile);

/** A small store, and settings with which half an hour takes a second. */
const CONFIG = {
  limits: { maxKeys: 5 },
  memberlist: { gossipIntervalMs: 1000, compressionEnabled: false },
  ring: { numTokens: 8, heartbeatPeriodMs: 15_000 },
};

/** Four nodes in virtual time, and what Prometheus scrapes from them. */
interface Setup {
  readonly cluster: SimCluster;
  readonly members: readonly [SimMember, SimMember, SimMember, SimMember];
  /** The nodes by the name of their target; undefined for one that does not answer. */
  readonly targets: Map<string, SimMember | undefined>;
}

interface Trouble {
  readonly when: string;
  /** All alerts that fire. */
  readonly alerts: readonly string[];
  /** Whether the ring keeps a crashed instance, as those of Grafana's products do. */
  readonly isClassic?: boolean;
  readonly breakIt: (setup: Setup) => void | Promise<void>;
}

const troubles: readonly Trouble[] = [
  {
    when: 'a node was stopped',
    // To the ring, that is a scale-down.
    alerts: ['MlNodeDown'],
    breakIt: async ({ cluster, members: [, , , d], targets }) => {
      await cluster.during(d.member.leave());
      targets.set('d', undefined);
    },
  },
  {
    when: 'a machine has failed, and its node is no longer scraped',
    alerts: ['MlRingInstanceUnhealthy', 'MlWritesFail'],
    isClassic: true,
    breakIt: ({ cluster, members: [, , , d], targets }) => {
      cluster.network.kill(d.ip);
      targets.delete('d');
    },
  },
  {
    when: 'a machine has failed, and the ring has forgotten its instance',
    alerts: ['MlRingInstanceUnhealthy', 'MlRolloutStuck'],
    breakIt: ({ cluster, members: [, , , d], targets }) => {
      cluster.network.kill(d.ip);
      targets.delete('d');
    },
  },
  {
    when: 'all targets have vanished',
    alerts: ['MlNoVerdict'],
    breakIt: ({ targets }) => targets.clear(),
  },
  {
    when: 'a node is cut off',
    alerts: ['MlNodeIsolated', 'MlRingInstanceUnhealthy', 'MlWritesFail'],
    isClassic: true,
    breakIt: ({ cluster, members: [a, b, c, d] }) => {
      cluster.network.partition([a.ip, b.ip, c.ip], [d.ip]);
    },
  },
  {
    when: 'two halves of one size do not reach each other',
    alerts: ['MlClusterSplit', 'MlRingInstanceUnhealthy', 'MlWritesFail'],
    isClassic: true,
    breakIt: ({ cluster, members: [a, b, c, d] }) => {
      cluster.network.partition([a.ip, b.ip], [c.ip, d.ip]);
    },
  },
  {
    when: 'the nodes of another cluster have joined',
    alerts: ['MlClusterTooLarge'],
    breakIt: async ({ cluster }) => {
      await cluster.during(cluster.add('stranger', { config: CONFIG }).start());
    },
  },
  {
    when: 'a clock jumps two hours ahead',
    // Its node judges the heartbeats of the others by their arrival, so they stay healthy. R-38
    alerts: ['MlClockAhead'],
    breakIt: ({ members: [, , , d] }) => d.runtime.setSkewMs(7_200_000),
  },
  {
    when: 'a certificate ends in a week',
    alerts: ['MlCertificateExpires'],
    breakIt: async ({ members: [, , , d] }) => void (await useTls(d, 7)),
  },
  {
    when: 'new TLS files are damaged',
    alerts: ['MlCertificateNotReloaded'],
    breakIt: async ({ cluster, members: [, , , d] }) => {
      const certPath = await useTls(d, 365);
      await cluster.runtime.runFor(60_000);
      await writeFile(certPath, 'damaged');
    },
  },
  {
    when: 'the DNS server fails',
    alerts: ['MlDnsFails'],
    breakIt: ({ cluster }) => cluster.zone.fail('*', 'servfail'),
  },
  {
    when: 'the name to join no longer exists',
    alerts: ['MlDnsFails'],
    breakIt: ({ cluster }) => cluster.list(),
  },
  {
    when: 'a new node has the name of another',
    alerts: ['MlNameConflict'],
    breakIt: async ({ cluster }) => {
      const twin = cluster.add('twin', {
        config: { ...CONFIG, memberlist: { ...CONFIG.memberlist, nodeName: 'd' } },
      });
      await cluster.during(twin.start());
    },
  },
  {
    when: 'a new node writes more and more keys',
    // Each key is a ring, whose instance sends no heartbeats.
    alerts: ['MlStoreFull', 'MlStoreHalfFull', 'MlRingInstanceUnhealthy'],
    breakIt: async ({ cluster, targets }) => {
      const writer = cluster.add('writer', { config: { ...CONFIG, limits: {} } });
      targets.set('writer', writer);
      await cluster.during(writer.start());
      const client = writer.kv.client(ringCodec);
      let written = 0;
      cluster.runtime.timers.every(60_000, () => {
        written += 1;
        void client.cas(`junk-${written}`, () => RingDesc.of([InstanceDesc.of({ id: 'junk' })]));
      });
    },
  },
  {
    when: 'the disk of a new node is full',
    alerts: ['MlValuesNotSaved'],
    breakIt: async ({ cluster, targets }) => {
      const write = () => Promise.reject(new Error('ENOSPC'));
      const valuesFile = { path: 'values', read: async () => undefined, write };
      const node = cluster.add('full', { config: CONFIG, valuesFile });
      targets.set('full', node);
      await cluster.during(node.start());
      await cluster.during(node.kv.values().set('flag', true));
    },
  },
  {
    when: 'a client keeps sending too large a body',
    alerts: ['MlRequestsRefused'],
    breakIt: async ({ cluster, members: [a] }) => {
      const app = await pagesOf(a, cluster).ready();
      const request = { method: 'POST', url: '/api/v1/owners', headers: { host } } as const;
      const payload = 'x'.repeat(2_000_000);
      cluster.runtime.timers.every(60_000, () => void app.inject({ ...request, payload }).then());
    },
  },
  {
    when: 'most packets of a node are lost',
    alerts: ['MlNodeSlow'],
    breakIt: ({ cluster: { network }, members: [a, b, c, d] }) => {
      for (const { ip } of [a, b, c]) {
        network.setLink(ip, d.ip, { loss: 0.8, latencyMs: 50 });
        network.setLink(d.ip, ip, { loss: 0.8, latencyMs: 50 });
      }
    },
  },
];

/** Trouble in a product's ring of four ingesters, which one observer reports. */
interface ProductTrouble {
  readonly when: string;
  /** Undefined: the observer has no configuration. */
  readonly yaml: string | undefined;
  readonly alerts: readonly string[];
  readonly crashed: number;
}

const productTroubles: readonly ProductTrouble[] = [
  { when: 'all ingesters run', yaml: pyroscope(), crashed: 0, alerts: [] },
  {
    when: 'one ingester is down',
    yaml: pyroscope(),
    crashed: 1,
    alerts: ['MlNoSpareInstance', 'MlRingInstanceUnhealthy'],
  },
  {
    when: 'two ingesters are down',
    yaml: pyroscope(),
    crashed: 2,
    alerts: ['MlWritesFail', 'MlQueriesFail', 'MlNoSpareInstance', 'MlRingInstanceUnhealthy'],
  },
  {
    when: 'two are down, with assumed settings',
    yaml: undefined,
    crashed: 2,
    alerts: ['MlVerdictUnknown', 'MlRingInstanceUnhealthy'],
  },
  {
    when: 'all are down, with assumed settings',
    yaml: undefined,
    crashed: 4,
    alerts: ['MlWritesFail', 'MlQueriesFail', 'MlVerdictUnknown', 'MlRingInstanceUnhealthy'],
  },
];

let cleanup = new AsyncDisposableStack();
let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'ml-alerts-'));
  cleanup.defer(async () => await rm(dir, { recursive: true }));
});

afterEach(async () => {
  await cleanup[Symbol.asyncDispose]();
  cleanup = new AsyncDisposableStack();
});

/** Gives a node a listener with a certificate that is valid for so many days. @returns the path of the certificate */
async function useTls({ runtime, metrics }: SimMember, days: number): Promise<string> {
  const [certPath, keyPath] = [join(dir, 'cert.pem'), join(dir, 'key.pem')];
  const files = ['-keyout', keyPath, '-out', certPath, '-days', `${days}`];
  const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=d'];
  await run('openssl', ['req', '-x509', ...kind, ...files]);
  const tls = { certPath, keyPath, caPath: certPath };
  cleanup.use(await listen({ host: '127.0.0.1', port: 0, tls, runtime, metrics }));
  return certPath;
}

/** Lets a cluster run, breaks it, and resolves when exactly these alerts fire in the end. */
async function expectFiring(
  alerts: readonly string[],
  breakIt: Trouble['breakIt'] = () => {},
  isClassic = false,
): Promise<void> {
  await using cluster = new SimCluster();
  const ring = { ...CONFIG.ring, ...(isClassic && CLASSIC) };
  const add = (name: string): SimMember => cluster.add(name, { config: { ...CONFIG, ring } });
  const members = [add('a'), add('b'), add('c'), add('d')] as const;
  await cluster.start();
  const targets: Setup['targets'] = new Map(
    members.map((member) => [member.config.ring.instanceId, member]),
  );
  await expectAlerts(alerts, { cluster, targets }, () => breakIt({ cluster, members, targets }));
}

/** The rules for workers are loaded too, to show that they stay quiet for servers. */
function expectAlerts(
  alerts: readonly string[],
  { cluster: { runtime }, targets }: Pick<Setup, 'cluster' | 'targets'>,
  breakIt: () => void | Promise<void>,
): Promise<void> {
  return expectOf(
    alerts,
    { runtime, job: 'ml-server', files: ['alerts', 'workers'], targets },
    breakIt,
  );
}

test('promtool accepts the rules, and each has a test', async () => {
  const alerts = new Set([...troubles, ...productTroubles].flatMap((trouble) => trouble.alerts));
  expect(await countRules('alerts')).toBe(alerts.size);
});

test('no alert fires in a healthy cluster', async () => {
  await expectFiring([]);
});

test.for(troubles)('$alerts.0 fires when $when', async ({ alerts, breakIt, isClassic }) => {
  await expectFiring(alerts, breakIt, isClassic);
});

test('no alert fires during a rollout', async () => {
  await expectFiring([], async ({ cluster, members, targets }) => {
    for (const { member, config } of members) {
      const name = config.ring.instanceId;
      await cluster.during(member.leave());
      await cluster.during(member[Symbol.asyncDispose]());
      targets.set(name, undefined);
      await cluster.runtime.runFor(30_000);
      const next = cluster.add(name, { config: CONFIG });
      targets.set(name, next);
      await cluster.during(next.start());
      await cluster.runtime.runFor(60_000);
    }
  });
});

/** Three sidecars, whose replicas pass their checks until `fail()` is called. */
async function sidecars(cluster: SimCluster, server: { readonly allowEmptyRing?: boolean } = {}) {
  const targets: Setup['targets'] = new Map();
  let failure: string | undefined;
  const start = async (name: string): Promise<void> => {
    const config = { ...CONFIG, server, healthCheck: { url: 'tcp://web:80' } };
    const node = cluster.add(name, { config });
    targets.set(name, node);
    const address = { host: node.ip, port: 80 };
    await cluster.during(node.member.start({ address, probe: async () => failure }));
  };
  const stop = async (name: string): Promise<void> => {
    const member = targets.get(name)?.member;
    if (member !== undefined) await cluster.during(member.leave());
    targets.delete(name);
  };
  for (const name of ['a', 'b', 'c']) await start(name);
  await cluster.runtime.runFor(30_000);
  /** Replaces each pod by one with a new name, as a Deployment does. */
  const roll = async (): Promise<void> => {
    for (const name of [...targets.keys()]) {
      await start(`${name}-new`);
      await cluster.runtime.runFor(30_000);
      await stop(name);
    }
  };
  const fail = (): void => {
    failure = 'status 500';
  };
  return { cluster, targets, roll, fail };
}

test.for([
  { gapMs: 0, bootMs: 0 },
  { gapMs: 0, bootMs: 60_000 },
  { gapMs: 45_000, bootMs: 30_000 },
])(
  'no alert fires at a first deploy: pods start $gapMs ms apart, and serve after $bootMs ms',
  async ({ gapMs, bootMs }) => {
    await using cluster = new SimCluster();
    const { runtime } = cluster;
    const targets: Setup['targets'] = new Map();
    for (const [at, name] of ['a', 'b', 'c'].entries()) {
      runtime.timers.after(at * gapMs, () => {
        const config = { ...CONFIG, healthCheck: { url: 'tcp://web:80' } };
        const node = cluster.add(name, { config });
        const probe = async () => (runtime.now < at * gapMs + bootMs ? 'status 500' : undefined);
        targets.set(name, node);
        void node.member.start({ address: { host: node.ip, port: 80 }, probe });
      });
    }
    await expectAlerts([], { cluster, targets }, () => {});
  },
);

test('no alert fires during a rollout of sidecars', async () => {
  await using cluster = new SimCluster();
  const service = await sidecars(cluster);
  await expectAlerts([], service, service.roll);
});

test.for([false, true])(
  'MlWritesFail fires when each replica fails its check (sidecars replaced meanwhile: %s)',
  async (isRolled) => {
    await using cluster = new SimCluster();
    const service = await sidecars(cluster);
    await expectAlerts(['MlWritesFail', 'MlNoSpareInstance'], service, async () => {
      service.fail();
      await cluster.runtime.runFor(600_000);
      if (isRolled) await service.roll();
    });
  },
);

test('no alert fires for an empty ring that is allowed', async () => {
  await using cluster = new SimCluster();
  const service = await sidecars(cluster, { allowEmptyRing: true });
  await expectAlerts([], service, service.fail);
});

test.for(productTroubles)(
  'an observer raises $alerts when $when',
  async ({ yaml, crashed, alerts }) => {
    await using cluster = await ProductCluster.open(yaml);
    await cluster.start(many('ingester', 4));
    await cluster.observe();
    const targets = new Map([['observer', cluster.observer]]);
    await expectAlerts(alerts, { cluster: cluster.sim, targets }, () => {
      for (const { id } of many('ingester', crashed)) cluster.crash(id);
    });
  },
);

test.for([
  {
    when: 'no distributor is left',
    ids: ['distributor-0', 'distributor-1'],
    alerts: ['MlWritesFail'],
  },
  { when: 'one distributor was scaled down', ids: ['distributor-1'], alerts: [] },
  { when: 'an ingester never returns', ids: ['ingester-3'], alerts: ['MlRolloutStuck'] },
])('an observer raises $alerts when $when', async ({ ids, alerts }) => {
  await using cluster = await ProductCluster.open(pyroscope());
  await cluster.start(many('ingester', 4));
  await cluster.start(many('distributor', 2), [DISTRIBUTORS]);
  await cluster.observe();
  const targets = new Map([['observer', cluster.observer]]);
  await expectAlerts(alerts, { cluster: cluster.sim, targets }, async () => {
    for (const id of ids) await cluster.stop(id, { unregisters: true });
  });
});

test.for([
  { isBehindService: true, alerts: ['MlWritesFail'] },
  { isBehindService: false, alerts: ['MlVerdictUnknown'] },
])('distributors that stay unready raise $alerts', async ({ isBehindService, alerts }) => {
  await using cluster = await ProductCluster.open(pyroscope());
  await cluster.start(many('ingester', 4));
  await cluster.start(many('distributor', 1), [DISTRIBUTORS]);
  await cluster.observe({ flags: [`-product.behind-service=${isBehindService}`] });
  const targets = new Map([['observer', cluster.observer]]);
  await expectAlerts(alerts, { cluster: cluster.sim, targets }, async () => {
    cluster.process('distributor-0').isReady = false;
    await cluster.runFor(1000);
  });
});

test.for([
  { when: 'the metastore has no quorum', config: {}, alerts: ['MlQueriesFail'] },
  { when: 'it cannot find the metastore', config: { metastore: {} }, alerts: ['MlVerdictUnknown'] },
])('an observer of v2 raises $alerts when $when', async ({ config, alerts }) => {
  await using chart = await ChartV2.install(
    { distributor: 1, 'segment-writer': 1, 'query-frontend': 1 },
    config,
  );
  const targets = new Map([['observer', chart.cluster.observer]]);
  await expectAlerts(alerts, { cluster: chart.cluster.sim, targets }, async () => {
    for (const id of ['metastore-1', 'metastore-2']) await chart.set(id, 'crashed');
  });
});

test('MlStoreFull fires for one burst of rejections, whose series is new', async () => {
  const series = 'ml_kv_rejected_pairs_total{job="ml-server",instance="a",reason="too_many_keys"}';
  const firingAt = (time: string, value: number) => ({
    expr: 'count(ALERTS{alertname="MlStoreFull",alertstate="firing"}) or vector(0)',
    eval_time: time,
    exp_samples: [{ labels: '{}', value }],
  });
  const unit = {
    interval: '1m',
    input_series: [{ series, values: '_x10 7x30' }],
    promql_expr_test: [firingAt('12m', 1), firingAt('30m', 0)],
  };
  await testRules(['alerts'], unit);
});
