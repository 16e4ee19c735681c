import { expect, test } from 'vitest';
import { SimCluster } from './support/cluster.ts';

test.each([false, true])(
  'a leave with an unreachable peer (%s) reports a possible loss',
  async (isCutOff) => {
    await using cluster = new SimCluster();
    const [a, b] = [cluster.add('a'), cluster.add('b')];
    await cluster.start(30_000);
    if (isCutOff) cluster.network.partition([a.ip], [b.ip]);
    await a.kv.ephemeral({ ttlMs: 3_600_000 }).set('k', 1);
    expect(await cluster.during(a.member.leave())).toEqual({ mayHaveLostData: isCutOff });
  },
);
