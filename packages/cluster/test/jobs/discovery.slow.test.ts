import type { Resolver } from '@ml/dns-discovery';
import { expect, test } from 'vitest';
import { World } from '../support/world.ts';

test('jobs ask DNS every ten seconds after members have changed, and later once a minute', async () => {
  const world = new World();
  const lookups = { withJobs: 0, without: 0 };
  const optionsOf = (kind: keyof typeof lookups) => {
    const resolver: Resolver = {
      lookupSrv: async () => [],
      lookupAddresses: async (host) => {
        if (host !== 'shop') return [host];
        lookups[kind] += 1;
        return ['10.0.0.1'];
      },
    };
    return { join: ['dns+shop:7946'], resolver };
  };
  /** Subtracts the lookups for rejoining, which both members make. Jitter leaves an error of one or two. */
  const lookupsOfJobs = async (ms: number): Promise<number> => {
    Object.assign(lookups, { withJobs: 0, without: 0 });
    await world.runtime.runFor(ms);
    return lookups.withJobs - lookups.without;
  };
  const [a] = await world.start(['a'], optionsOf('withJobs'));
  await world.start(['b'], optionsOf('without'));
  a.cluster.once();
  await world.runtime.runFor(120_000);
  expect(await lookupsOfJobs(600_000)).toSatisfy((count) => Math.abs(count - 10) <= 2);

  const [c] = await world.start(['c'], { join: ['10.0.0.1:7946'] });
  c.cluster.once();
  expect(await lookupsOfJobs(60_000)).toBeGreaterThanOrEqual(5);
});
