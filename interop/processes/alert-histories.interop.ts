// Seeded histories of faults. promtool evaluates the real rules on what the observers export, and the alerts are judged by
// what happens to requests.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { NO_CONNECTION, REFUSED } from '../../apps/server/src/watch/ready-probe.ts';
import { ALL_LAYOUTS, deploy, LAYOUTS } from '../../apps/server/test/support/layouts.ts';
import { Scrapes } from '../harness/scrapes.ts';
import { scratchFolder } from '../harness/scratch.ts';

const RULES = fileURLToPath(new URL('../../deploy/prometheus/alerts.yaml', import.meta.url));
const ROUNDS = Number(process.env['ML_SEEDS'] ?? 0);
const SCRAPE_MS = 15_000;
const PAGE_MS = 180_000;
/** After a fault, pods restart and gossip readmits them. */
const RECOVERY_MS = 120_000;
const CRITICAL = 'ALERTS{alertstate="firing",severity="critical"}';
const FAILING = 'ALERTS{alertstate="firing",alertname=~"Ml(Writes|Queries)Fail"}';

/** A layout with its observers, and what can happen to them. */
async function open({ layout, seed, count, replicas }) {
  const { cluster, roles, hasService } = await deploy(layout, seed, [], replicas);
  const observers = [cluster.observer];
  if (count > 1) {
    await cluster.observe({ flags: [`-product.behind-service=${hasService}`], keepsFormer: true });
    observers.push(cluster.observer);
  }
  const { steady, pods, services } = ALL_LAYOUTS[layout];
  const all = Object.values(roles).flat();
  const running = () => all.filter((id) => cluster.process(id).isRunning);
  const ips = () => running().map((id) => cluster.process(id).node.ip);
  cluster.sim.list(...ips());
  await cluster.stopSeed();
  const answer = (ids, value) => {
    for (const id of ids) cluster.process(id).answer = value;
  };
  return {
    cluster,
    observers,
    all,
    answer,
    entrances: roles[services.writes[0]],
    random: seededRandom(seed).fork(layout),
    isUp: () => Object.values(roles).every((ids) => ids.some((id) => running().includes(id))),
    cut: () =>
      cluster.sim.network.partition(
        observers.map(({ ip }) => ip),
        ips(),
      ),
    crash: (ids) => {
      for (const id of ids) cluster.crash(id);
      answer(ids, undefined);
    },
    restart: async (ids, reply = undefined) => {
      for (const [role, keys] of Object.entries({ ...steady, ...pods })) {
        for (const id of roles[role].filter((one) => ids.includes(one))) {
          cluster.sim.list(...ips());
          await cluster.start([{ id, port: cluster.process(id).port }], keys);
          answer([id], reply);
        }
      }
      cluster.sim.list(...ips());
    },
  };
}

const crashLoop = (which) => async (world) => {
  const { cluster, random, crash, restart } = world;
  const endMs = cluster.sim.runtime.now + PAGE_MS;
  const [downMs, upMs] = [40_000 + random.int(20_000), 8000 + random.int(10_000)];
  while (cluster.sim.runtime.now < endMs) {
    crash(world[which]);
    await cluster.runFor(downMs);
    await restart(world[which], 503);
    await cluster.runFor(upMs);
  }
};

const firewall =
  (reply, cutsGossip = false) =>
  async ({ cluster, all, answer, cut }) => {
    using _cut = cutsGossip ? cut() : undefined;
    answer(all, reply);
    await cluster.runFor(PAGE_MS);
  };

const loss =
  (reply) =>
  async ({ cluster, all, answer, crash, restart }) => {
    crash(all);
    answer(all, reply);
    await cluster.runFor(PAGE_MS);
    await restart(all);
  };

/** Each lasts at least three minutes. `isCutOff`: no pod can answer the observers, which must page even if requests work. */
const FAULTS = [
  { name: 'all pods are in a crash loop', run: crashLoop('all') },
  { name: 'the pods that take writes are in a crash loop', run: crashLoop('entrances') },
  { name: 'all pods are killed', run: loss(REFUSED) },
  { name: 'all machines are lost', run: loss(NO_CONNECTION) },
  { name: 'a firewall rejects the probes', run: firewall(REFUSED) },
  { name: 'a firewall drops the probes', run: firewall(NO_CONNECTION) },
  { name: 'a firewall blocks gossip', run: firewall(undefined, true), isCutOff: true },
  { name: 'a firewall rejects everything', run: firewall(REFUSED, true), isCutOff: true },
];

/** Plays all faults in a random order. Returns the claims about alerts that do not hold. */
async function play(history) {
  const world = await open(history);
  await using cluster = world.cluster;
  const scrapes = new Scrapes('ml-server');
  const targets = new Map(world.observers.map(({ ip, metrics }) => [ip, metrics]));
  /** Whether requests worked at each scrape. */
  const requests = [];
  using _scraping = cluster.sim.runtime.timers.every(SCRAPE_MS, () => {
    scrapes.take(targets);
    requests.push(world.isUp());
  });
  const claims = [];
  await cluster.runFor(2 * SCRAPE_MS);
  for (const { name, run, isCutOff } of world.random.shuffle(FAULTS)) {
    await cluster.runFor(world.random.int(SCRAPE_MS));
    const first = requests.length;
    await run(world);
    world.answer(world.all, undefined);
    await cluster.runFor(RECOVERY_MS);
    const last = requests.length - 1;
    const claim = (text, alerts, from, to, fires) =>
      claims.push({ text: `${name}: ${text}`, alerts, from, to, fires });
    const hasFailed = requests.slice(first).includes(false);
    if (hasFailed || isCutOff)
      claim('no page', CRITICAL, first, first + PAGE_MS / SCRAPE_MS - 1, true);
    if (!hasFailed) claim('a false page', isCutOff ? FAILING : CRITICAL, first, last, false);
    claim('a page after the recovery', CRITICAL, last, last, false);
    // The rules look back, and one fault must not page for the next.
    await cluster.runFor(PAGE_MS - RECOVERY_MS);
  }
  return broken(claims, scrapes);
}

function broken(claims, scrapes) {
  const interval = `${SCRAPE_MS}ms`;
  // promtool quotes the expression of a failed test, with its comment.
  const promql_expr_test = claims.map(({ text, alerts, from, to, fires }) => ({
    expr: `group(max_over_time(${alerts}[${(to - from) * SCRAPE_MS + 1000}ms])) # ${text}`,
    eval_time: `${to * SCRAPE_MS}ms`,
    exp_samples: fires ? [{ labels: '{}', value: 1 }] : [],
  }));
  const tests = [{ interval, input_series: scrapes.series(), promql_expr_test }];
  const file = join(scratchFolder(), 'test.json');
  writeFileSync(
    file,
    JSON.stringify({ rule_files: [RULES], evaluation_interval: interval, tests }),
  );
  const { status, output, error } = spawnSync('promtool', ['test', 'rules', file], {
    encoding: 'utf8',
  });
  const found = claims.map(({ text }) => text).filter((text) => `${output}`.includes(text));
  return status === 0 || found.length > 0 ? found : [`${error ?? output}`];
}

/** ML_SEEDS=4 adds each layout with one and two observers, with and without a Service. */
const HISTORIES = [
  { layout: 'the only pod', seed: 2, count: 2, replicas: 1 },
  { layout: 'the only pod', seed: 1, count: 1, replicas: 1 },
  { layout: 'Pyroscope v1', seed: 4, count: 1, replicas: 1 },
  ...Array.from({ length: ROUNDS }, (_, round) =>
    Object.keys(LAYOUTS).map((layout, at) => ({
      layout,
      seed: round + at,
      count: 1 + (((round + at + 1) >> 1) % 2),
    })),
  ).flat(),
];

test.each(HISTORIES)(
  '$layout, history $seed, $count observers: outages page, and firewalls fail no requests',
  { timeout: 600_000 },
  async (history) => {
    expect(await play(history)).toEqual([]);
  },
);
