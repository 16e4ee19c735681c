import { expect, test } from 'vitest';
import { formatIp } from '../../src/ip.ts';
import { routeSeeds } from '../../src/node-routes.ts';

test('a seed gets the source address of its route, and a host name is no seed', async () => {
  const seeds = await routeSeeds(['127.0.0.1', 'shop.test']);
  expect(seeds.map(({ source }) => source && formatIp(source))).toEqual(['127.0.0.1']);
});
