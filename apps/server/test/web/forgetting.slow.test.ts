import { expect, test } from 'vitest';
import type { Scenario } from '../../demo/script.ts';
import { ScriptedCluster } from '../../demo/scripted-cluster.ts';
import { keyShare } from '../../src/contract/format.ts';
import { nowOf, ringOf } from '../../src/http/api/which-ring.ts';
import { planRing } from '../../src/verdicts/plan/ring-plan.ts';
import { decodeTokens, holdersOf } from '../../src/verdicts/plan/token-table.ts';
import { snapshotOf } from '../../src/verdicts/snapshot.ts';
import { clusterView } from '../../src/verdicts/views/cluster-view.ts';
import { instanceViews } from '../../src/verdicts/views/instance-view.ts';
import { tokensBytes } from '../../src/verdicts/views/tokens-view.ts';
import { consequencesOf } from '../../web/model/forgetting.ts';

/** What the console knows at the end of a scenario. */
async function played(size: number, scenario: Scenario) {
  const { watch } = await ScriptedCluster.play({ size, scenario, uptimeMs: 900_000 });
  const ring = ringOf(watch, undefined);
  const snapshot = snapshotOf(watch, ring, nowOf(watch, ring));
  const cluster = clusterView(snapshot);
  const instances = instanceViews(snapshot);
  const tokens = decodeTokens(Uint8Array.from(tokensBytes(snapshot.observed)).buffer);
  const plan = planRing(holdersOf(instances, tokens), cluster.ring);
  const dead = instances.filter(({ gossip }) => gossip?.state === 'dead');
  return { cluster, instances, plan, dead };
}

const small = await played(5, 'trouble');

test('gossip has given up on a dead instance', () => {
  expect(consequencesOf(small.dead, small)[0]?.title).toBe('Gossip gave up on it 14m 12s ago');
});

test('keys that cannot be written come back when others take over what the dead held', async () => {
  const now = await played(12, 'lost');
  const [lost] = now.cluster.keys;
  expect(lost).toBeGreaterThan(0);
  expect(consequencesOf(now.dead, now)[1]).toMatchObject({
    tone: 'ok',
    title: `${keyShare(lost)} of the keys can be written again`,
  });
});

test.each([
  ['no other copy of its keys', { rf: 1 }, 'It may hold the only copy. Keep the volume.'],
  ['other copies', {}, 'Other replicas hold copies. Keep the volume until they have flushed.'],
])('an instance leaves a disk with %s', (_, settings, text) => {
  const ring = { ...small.cluster.ring, ...settings };
  const now = { ...small, cluster: { ...small.cluster, ring }, plan: planRing([], ring) };
  expect(consequencesOf(small.dead, now)[2]?.text).toBe(text);
});

test('a node that sees nobody cannot tell who is dead', async () => {
  const { issues } = (await played(5, 'alone')).cluster;
  const now = { ...small, cluster: { ...small.cluster, issues } };
  expect(consequencesOf(small.dead, now)[0]?.title).toBe(
    'This node is partitioned from the others',
  );
});
