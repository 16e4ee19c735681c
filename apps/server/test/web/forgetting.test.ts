import { expect, test } from 'vitest';
import { SimulatedCluster } from '../../demo/simulated-cluster.ts';
import { planRing } from '../../src/verdicts/plan/ring-plan.ts';
import { decodeTokens, holdersOf } from '../../src/verdicts/plan/token-table.ts';
import { consequencesOf } from '../../web/model/forgetting.ts';

const now = Date.UTC(2026, 11, 17, 6, 42);

/** The first thing that the dialog says of forgetting an instance that gossip does not reach. */
function firstWord(scenario: 'trouble' | 'alone'): string | undefined {
  const simulated = new SimulatedCluster({ size: 5, scenario, now });
  const cluster = simulated.cluster(now);
  const instances = simulated.instances(now).map((one, i) => {
    const gossip = one.gossip && { ...one.gossip, state: 'dead' as const, since: now - 60_000 };
    return i === 0 ? { ...one, healthy: false, gossip } : one;
  });
  const plan = planRing([], cluster.ring);
  return consequencesOf(instances.slice(0, 1), { cluster, instances, plan })[0]?.title;
}

test('gossip has given up on a dead instance', () => {
  expect(firstWord('trouble')).toBe('Gossip gave up on it 1m 00s ago');
});

test('keys that cannot be written come back when others take over what the dead held', () => {
  const simulated = new SimulatedCluster({ size: 30, scenario: 'lost', now });
  const cluster = simulated.cluster(now);
  const instances = simulated.instances(now);
  const tokens = decodeTokens(Uint8Array.from(simulated.tokens(now)).buffer);
  const plan = planRing(holdersOf(instances, tokens), cluster.ring);
  const dead = instances.filter(({ gossip }) => gossip?.state === 'dead');
  const [, keys] = consequencesOf(dead, { cluster, instances, plan });
  expect(keys).toMatchObject({ tone: 'ok', title: '4.4% of the keys can be written again' });
});

test.each([
  ['no other copy of its keys', { rf: 1 }, 'It may hold the only copy. Keep the volume.'],
  ['other copies', {}, 'Other replicas hold copies. Keep the volume until they have flushed.'],
])('an instance leaves a disk with %s', (_, settings, text) => {
  const simulated = new SimulatedCluster({ size: 5, scenario: 'trouble', now });
  const cluster = simulated.cluster(now);
  const ring = { ...cluster.ring, ...settings };
  const instances = simulated.instances(now);
  const found = consequencesOf(instances.slice(0, 1), {
    cluster: { ...cluster, ring },
    instances,
    plan: planRing([], ring),
  });
  expect(found[2]?.text).toBe(text);
});

test('a node that sees nobody cannot tell who is dead', () => {
  expect(firstWord('alone')).toBe('This node is partitioned from the others');
});
