import { setTimeout as delay } from 'node:timers/promises';

import { seededRandom } from '@ml/runtime';

import { HarnessError } from '../../harness/errors.ts';
import { eventually } from '../../harness/eventually.ts';
import type { Impairment } from '../../harness/faultnet.ts';
import { ChaosCluster } from './cluster.ts';
import { faults, wrongClock } from './faults.ts';
import type { MemberView } from './protocol.ts';

/** What all links do for the whole time. */
const BAD_NETWORK: Impairment = {
  loss: 0.05,
  latencyMs: 100,
  jitterMs: 100,
  duplicate: 0.05,
  reorder: 0.05,
  reorderMs: 50,
};
const START_LIMIT_MS = 120_000;
const WRITE_EVERY_MS = 1000;
/** Longer than any limit, to have a figure also when the limit is missed. */
const AGREEMENT_LIMIT_MS = 180_000;

export interface ChaosOptions {
  readonly seed: number;
  /** Members of dskit, and as many of ours. */
  readonly perKind: number;
  /** Time with a bad network and wrong clocks, but no other faults. Nobody may be held for dead. */
  readonly calmMs: number;
  /** Time with all faults. */
  readonly faultyMs: number;
  /** The shortest and the longest fault. */
  readonly faultMs: readonly [shortest: number, longest: number];
}

export interface ChaosResult {
  readonly acceptedWrites: number;
  /** Accepted items of which some member has an older version at the end. */
  readonly lost: readonly string[];
  /** Who held whom for dead while the network was bad and all members were healthy. */
  readonly wrongDeaths: readonly string[];
  /** Time from the last fault until all members had the same view. */
  readonly agreedAfterMs: number;
  /** The faults, one after the other. */
  readonly faults: readonly string[];
  /** Memory of each member of ours after the calm time and at the end. */
  readonly memory: readonly {
    readonly name: string;
    readonly before: number;
    readonly after: number;
  }[];
}

/** Runs a cluster through faults and says what that cost. */
export async function runChaos(options: ChaosOptions): Promise<ChaosResult> {
  const { perKind, calmMs, faultyMs, faultMs } = options;
  const random = seededRandom(options.seed);
  await using cluster = await ChaosCluster.start(perKind, random);
  await eventually(async () => sameViews(await viewsOf(cluster)), {
    what: 'all members see each other',
    withinMs: START_LIMIT_MS,
    everyMs: 500,
  });
  const before = await viewsOf(cluster);
  await cluster.sites.net.impair(BAD_NETWORK);

  const writing = new AbortController();
  const writers = cluster.members.map(async (member) => {
    let accepted = 0;
    while (!writing.signal.aborted) {
      if (await member.write()) accepted += 1;
      await delay(WRITE_EVERY_MS);
    }
    return accepted;
  });
  const lasting = (): number => faultMs[0] + random.int(faultMs[1] - faultMs[0] + 1);

  const happened: string[] = [];
  const calmEnd = performance.now() + calmMs;
  while (performance.now() < calmEnd) {
    await wrongClock(cluster, Math.min(lasting(), calmEnd - performance.now()));
    happened.push('clock an hour off');
  }
  const calm = await viewsOf(cluster);

  const faultyEnd = performance.now() + faultyMs;
  while (performance.now() < faultyEnd) {
    for (const [name, fault] of random.shuffle(Object.entries(faults))) {
      if (performance.now() >= faultyEnd) break;
      await fault(cluster, lasting());
      happened.push(name);
    }
  }

  await cluster.sites.net.impair({});
  const healedAt = performance.now();
  writing.abort();
  const acceptedWrites = (await Promise.all(writers)).reduce((sum, count) => sum + count, 0);
  const views = await eventually(
    async () => {
      const seen = await viewsOf(cluster);
      sameViews(seen);
      return seen;
    },
    { what: 'all members agree again', withinMs: AGREEMENT_LIMIT_MS, everyMs: 500 },
  );
  return {
    acceptedWrites,
    lost: lostItems(cluster, views),
    wrongDeaths: calm.flatMap(({ name, view }, i) =>
      view.deaths
        .slice(before[i]?.view.deaths.length)
        .map((dead) => `${name} held ${dead} for dead`),
    ),
    agreedAfterMs: performance.now() - healedAt,
    faults: happened,
    memory: views.flatMap(({ name, view }, i) =>
      name.startsWith('ts')
        ? [{ name, before: calm[i]?.view.memoryBytes ?? 0, after: view.memoryBytes }]
        : [],
    ),
  };
}

interface NamedView {
  readonly name: string;
  readonly view: MemberView;
}

async function viewsOf(cluster: ChaosCluster): Promise<readonly NamedView[]> {
  return await Promise.all(
    cluster.members.map(async ({ place, running }) => ({
      name: place.name,
      view: await running.view(),
    })),
  );
}

/** @throws {HarnessError} when two members differ, or one does not see all */
function sameViews(views: readonly NamedView[]): void {
  const [first] = views;
  for (const { name, view } of views) {
    if (view.alive.length !== views.length) {
      throw new HarnessError(`${name} sees ${view.alive.length} of ${views.length} members`);
    }
    const active = Object.values(view.ring).filter((text) => text.startsWith('ACTIVE '));
    if (active.length !== views.length) {
      throw new HarnessError(`${name} sees ${active.length} ACTIVE instances`);
    }
    for (const part of ['ring', 'items'] as const) {
      if (textOf(view[part]) !== textOf(first?.view[part])) {
        throw new HarnessError(`${name} and ${first?.name} have different ${part}`);
      }
    }
  }
}

/** The text of an object, the same whatever order its keys are in. */
function textOf(part: object = {}): string {
  return JSON.stringify(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function lostItems(cluster: ChaosCluster, views: readonly NamedView[]): readonly string[] {
  return cluster.members.flatMap(({ accepted }) =>
    Array.from(accepted).flatMap(([id, version]) =>
      views
        .filter(({ view }) => (view.items[id] ?? 0) < version)
        .map(
          ({ name, view }) =>
            `${id}: version ${version} was accepted, ${name} has ${view.items[id]}`,
        ),
    ),
  );
}
