import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { HANGS, NO_CONNECTION } from '../../src/watch/ready-probe.ts';
import { deploy, LAYOUTS } from '../support/layouts.ts';

const SEEDS = Array.from({ length: Number(process.env['ML_SEEDS'] ?? 4) }, (_, i) => i + 1);
const STEP_MS = 500;

/** Whose packets a firewall drops: the observer's to the HTTP ports, all of the observer's, or everybody's to the HTTP and gRPC ports. */
const FIREWALLS = [undefined, undefined, undefined, 'probes', 'observer', 'everybody'];
/** After this time without a firewall, the observer has all its evidence again. */
const SETTLED_MS = 20_000;

/**
 * Pods turn unready, hang and recover at random, while firewalls come and go. Returns the longest time that each verdict was
 * wrong. "Unknown" is wrong only where the evidence is complete.
 */
async function play(layout: keyof typeof LAYOUTS, seed: number, flags: string[] = []) {
  const { steady, pods, services } = LAYOUTS[layout];
  const random = seededRandom(seed).fork(layout);
  const pick = (all) => all[random.int(all.length)];
  const { roles, hasService, ...deployed } = await deploy(layout, seed, flags);
  await using cluster = deployed.cluster;
  const all = Object.values(roles).flat();
  // The seed is cut off together with the last pod.
  const ipsOf = (ids) => [
    ...ids.map((id) => cluster.process(id).node.ip),
    ...(ids.length === all.length ? ['10.1.0.1'] : []),
  ];
  const answers = new Map();
  let wall = { kind: undefined, ids: [], cut: undefined };
  let walledAt = -SETTLED_MS;
  const serves = (id: string) =>
    !(wall.kind === 'everybody' && wall.ids.includes(id)) &&
    (answers.get(id) === undefined || (answers.get(id) === 503 && !hasService));
  const worst = { work: 0, fail: 0, unknown: 0, outages: 0 };
  const runs = { writes: {}, queries: {} };
  for (let now = 0; now < 600_000; now += STEP_MS) {
    if (random.int(16) === 0)
      answers.set(pick(roles[pick(Object.keys(pods))]), pick([undefined, undefined, 503, HANGS]));
    if (random.int(90) === 0) {
      wall.cut?.[Symbol.dispose]();
      const kind = pick(FIREWALLS);
      const ids = kind ? pick([all, pick(Object.values(roles))]) : [];
      const cut =
        kind === 'observer'
          ? cluster.sim.network.partition([cluster.observer.ip], ipsOf(ids))
          : undefined;
      wall = { kind, cut, ids };
    }
    if (wall.kind) walledAt = now;
    for (const id of all)
      cluster.process(id).answer = wall.ids.includes(id) ? NO_CONNECTION : answers.get(id);
    await cluster.runFor(STEP_MS);
    for (const [path, run] of Object.entries(runs)) {
      const needed = [...services[path], ...Object.keys(steady)];
      const isIngesterCutOff = wall.kind === 'everybody' && wall.ids.includes('loki-write-0');
      const isUp = needed.every((role) => roles[role].some(serves)) && !isIngesterCutOff;
      // What the observer has recorded lags its API by up to a poll.
      const { state } = cluster.observer.watch.verdicts[path].periods.at(-1);
      const isEvident =
        now - walledAt >= SETTLED_MS &&
        (hasService || needed.every((role) => roles[role].some((id) => !answers.get(id))));
      const isWrong = state === 'unknown' ? isEvident : isUp !== (state === 'work');
      if (run.isUp && !isUp) worst.outages++;
      const wrongMs = isWrong ? (run.state === state ? run.wrongMs : 0) + STEP_MS : 0;
      runs[path] = { isUp, state, wrongMs };
      worst[state] = Math.max(worst[state], wrongMs);
    }
  }
  return worst;
}

test.each(Object.keys(LAYOUTS).flatMap((layout) => SEEDS.map((seed) => [layout, seed])))(
  '%s, history %i: no verdict is wrong for more than 10 s',
  async (layout, seed) => {
    const { outages, ...wrong } = await play(layout, seed);
    expect(outages).toBeGreaterThan(0);
    expect(Object.entries(wrong).filter(([, ms]) => ms > 10_000)).toEqual([]);
  },
);

test.each([
  ['work', '-product.probe-ready=false', 1],
  ['fail', '-product.behind-service=true', 2],
  ['unknown', '-product.behind-service=false', 1],
])('a wrong "%s" is caught, as with %s', async (state, flag, seed) => {
  expect((await play('single binaries', seed, [flag]))[state]).toBeGreaterThan(10_000);
});
