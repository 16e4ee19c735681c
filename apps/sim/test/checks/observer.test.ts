import { expect, test } from 'vitest';
import { Observer } from '../../src/checks/observer.ts';
import { SimCluster } from '../../src/index.ts';

test.each(['full', 'membership'] as const)(
  'deaths are counted in mode %s although no node has a log',
  async (mode) => {
    await using cluster = SimCluster.create({
      seed: 1,
      nodes: 5,
      mode,
      config: { ring: { numTokens: 4 } },
      record: false,
    });
    using observer = new Observer(cluster);
    cluster.start();
    await cluster.runFor(20_000);
    cluster.node('node-3').kill();
    await cluster.runFor(60_000);
    expect(observer.totals).toMatchObject({ deaths: 4, falseDeaths: 0, suspicions: 4 });
    expect(observer.detection.count).toBe(4);
    const types = new Set(observer.events.map(({ event }) => event.type));
    expect(types).toEqual(new Set(['node', 'suspected', 'died']));
  },
);
