import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { MixedCluster, type MixedNode, PROBE_INTERVAL_MS } from '../harness/mixed-cluster.ts';
import { freePort } from '../harness/ports.ts';
import {
  dueAfterMs,
  logFields,
  type SuspicionStory,
  suspicionStories,
} from '../harness/suspicion-story.ts';

/** Two Go peers and two of our nodes stay up; one of either kind is frozen, killed, started again. */
const VICTIMS = ['victim-go', 'victim-ts'] as const;
const MEMBERS = 6;
/** Longer than the longest suspicion, 120 s, which one without any confirmation takes. */
const VERDICT_LIMIT_MS = 190_000;
const LEAVE_SEEN_MS = 1000;
const RECLAIM_MS = 1000;

const cleanup = new AsyncDisposableStack();
let cluster: MixedCluster;

beforeAll(async () => {
  await goBinary('peer');
  cluster = cleanup.use(
    await MixedCluster.start({
      go: [{ name: 'go', count: 2 }, { name: 'victim-go' }],
      ts: [{ name: 'ts-a' }, { name: 'ts-b' }, { name: 'victim-ts' }],
      flags: {
        'memberlist.dead-node-reclaim-time': `${RECLAIM_MS}ms`,
        // In a small cluster chance lets one in a hundred rumours miss somebody; push/pull repairs that only later.
        'memberlist.retransmit-factor': 8,
      },
    }),
  );
  await cluster.agree();
}, BUILD_LIMIT_MS);

afterAll(async () => {
  await cleanup[Symbol.asyncDispose]();
});

function survivors(): readonly MixedNode[] {
  return cluster.nodes.filter(({ name }) => !VICTIMS.some((victim) => victim === name));
}

/** The newest suspicion of `victim` by each survivor, as far as it was suspected after `sinceMs`. */
async function stories(
  victim: string,
  sinceMs: number,
): Promise<ReadonlyMap<string, SuspicionStory>> {
  const seen = await cluster.observationsOf(victim, survivors());
  const newest = [...seen].flatMap(([observer, observations]) => {
    const story = suspicionStories(observations, victim).at(-1);
    return story === undefined || story.suspectedAtMs < sinceMs ? [] : [[observer, story] as const];
  });
  return new Map(newest);
}

async function restart(name: string, gossipPort: number): Promise<void> {
  if (name === 'victim-go') {
    await cluster.addGo({ name, flags: { 'memberlist.bind-port': gossipPort } });
  } else await cluster.addTs({ name, gossipPort });
}

function portOf(gossipAddress: string): number {
  return Number(gossipAddress.split(':').at(-1));
}

/** When a Go peer stopped to wait for its own changes to be sent: up to then nobody has been told that it leaves. */
function goodByeAtMs(lines: readonly string[], askedAtMs: number): number {
  const waited = lines
    .map(logFields)
    .filter(({ msg = '' }) => msg.startsWith('waiting for locally-generated broadcast'));
  return Math.max(askedAtMs, ...waited.map(({ ts = '' }) => Date.parse(ts)));
}

describe('a member of either kind', () => {
  test('that is frozen is suspected, refutes when it runs again, and all rings are equal again', async () => {
    const frozenAtMs = Date.now();
    const victims = VICTIMS.map((name) => cluster.node(name));
    for (const { process } of victims) process.pause();
    await Promise.all(
      victims.map(async ({ name, process }) => {
        const suspected = await eventually(
          async () => {
            const [first] = (await stories(name, frozenAtMs)).values();
            if (first === undefined) expect.fail('nobody suspects it');
            return first.suspectedAtMs;
          },
          { what: `${name} is suspected`, withinMs: (2 * MEMBERS - 1) * PROBE_INTERVAL_MS },
        );
        process.resume();
        expect(suspected).toBeGreaterThan(frozenAtMs);
      }),
    );
    await cluster.agree();
    for (const name of VICTIMS) {
      for (const [observer, story] of await stories(name, frozenAtMs)) {
        expect(story.deadAtMs, `${observer} on ${name}`).toBeUndefined();
      }
    }
    const { node } = cluster.ts.find(({ name }) => name === 'victim-ts') ?? expect.fail('no node');
    expect((await node.metrics()).value('ml_gossip_refutations_total')).toBeGreaterThan(0);
    const { peer } = cluster.go.find(({ name }) => name === 'victim-go') ?? expect.fail('no peer');
    expect((await peer.events()).some(({ type }) => type === 'refuted')).toBe(true);
  }, 120_000);

  test(
    'that is killed is suspected in time, and each survivor declares it dead when its confirmations say so',
    async () => {
      const killedAtMs = Date.now();
      for (const name of VICTIMS) {
        await cluster.drop(name).process.kill();
      }
      await Promise.all(VICTIMS.map(async (name) => await expectVerdicts(name, killedAtMs)));
    },
    VERDICT_LIMIT_MS + 10_000,
  );

  test('that comes back from a new address once it has been dead for the reclaim time is taken in by all', async () => {
    await delay(RECLAIM_MS + 500);
    await Promise.all(VICTIMS.map(async (name) => await restart(name, await freePort())));
    await cluster.agree();
  });

  test('that is killed and comes back at once at its address is taken in by all', async () => {
    for (const name of VICTIMS) {
      const { process, gossipAddress } = cluster.drop(name);
      await process.kill();
      await restart(name, portOf(gossipAddress));
    }
    await cluster.agree();
  });

  test.each(VICTIMS)(
    'that leaves is seen as left within a second, is out of the ring, and ends with code 0: %s',
    async (name) => {
      const { kind, process } = cluster.drop(name);
      const askedAtMs = Date.now();
      const ended = process.stop();
      const leftAtMs = await Promise.all(
        cluster.nodes.map((node) =>
          eventually(
            async () => {
              const [seen] = (await node.observations()).filter(
                (o) => o.member === name && o.type === 'left' && o.unixMs >= askedAtMs,
              );
              return seen?.unixMs ?? expect.fail('not seen as left');
            },
            { what: `${node.name} sees that ${name} left` },
          ),
        ),
      );
      expect(await ended).toEqual({ code: 0, signal: undefined });
      const since = kind === 'go' ? goodByeAtMs(process.lines('stderr'), askedAtMs) : askedAtMs;
      for (const [i, { name: observer }] of cluster.nodes.entries()) {
        expect(leftAtMs[i], `${observer} on ${name}`).toBeLessThan(since + LEAVE_SEEN_MS);
      }
      await cluster.agree();
    },
  );

  test('that left and comes back from a new address is taken in by all', async () => {
    await Promise.all(VICTIMS.map(async (name) => await restart(name, await freePort())));
    await cluster.agree();
  });
});

/** Waits until every survivor holds `victim` for dead, and checks when each of them did and why. */
async function expectVerdicts(victim: string, killedAtMs: number): Promise<void> {
  const told = await eventually(
    async () => {
      const found = await stories(victim, killedAtMs);
      expect(found.size).toBe(survivors().length);
      for (const story of found.values()) expect(story.deadAtMs).toBeDefined();
      return found;
    },
    { what: `all survivors hold ${victim} for dead`, withinMs: VERDICT_LIMIT_MS, everyMs: 500 },
  );
  const first = Math.min(...[...told.values()].map(({ suspectedAtMs }) => suspectedAtMs));
  expect(first - killedAtMs).toBeLessThan((2 * MEMBERS - 1) * PROBE_INTERVAL_MS);
  const verdicts = [...told.values()].filter(({ ownVerdict }) => ownVerdict);
  expect(verdicts).not.toEqual([]);
  const firstVerdictMs = Math.min(...verdicts.map(({ deadAtMs = Number.NaN }) => deadAtMs));
  for (const [observer, story] of told) {
    const { deadAtMs = Number.NaN, suspectedAtMs, ownVerdict, confirmationsWanted } = story;
    const tookMs = deadAtMs - suspectedAtMs;
    const dueMs = dueAfterMs(story);
    const what = `${observer} on ${victim}: ${JSON.stringify({ tookMs, dueMs, ...story })}`;
    expect(confirmationsWanted, what).toBe(2);
    expect(tookMs, what).toBeLessThanOrEqual(1.1 * dueMs);
    if (ownVerdict) expect(tookMs, what).toBeGreaterThanOrEqual(0.9 * dueMs);
    // The word of the first who gave it up goes round before anything slower can happen.
    else expect(deadAtMs - firstVerdictMs, what).toBeLessThan(2000);
  }
}
