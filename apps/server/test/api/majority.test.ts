import { expect, test } from 'vitest';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';

async function started(cluster: SimCluster, ids: readonly string[]) {
  for (const id of ids) cluster.add(id);
  const [first] = await cluster.start();
  const app = pagesOf(first, cluster);
  const gate = async (query = '') => {
    const answer = await app.inject(`/api/v1/safe-to-restart?target=${ids[1]}${query}`);
    return `${answer.statusCode} ${answer.json().detail ?? ''}`.trim();
  };
  return { app, gate, last: cluster.members.at(-1) };
}

test.each([
  ['web-0 web-1 web-2', 'leaves', 5000],
  ['web-0 web-1 web-2', 'leaves', 240_000],
  ['web-0 web-1 web-2', 'crashes', 30_000],
  ['web-0 web-1 web-2', 'crashes', 240_000],
  ['red green blue', 'leaves', 5000],
  ['red green blue', 'crashes', 240_000],
])('of %s the last %s, and after %d ms no option opens the gate', async (names, fate, ms) => {
  await using cluster = new SimCluster();
  const { gate, last } = await started(cluster, names.split(' '));
  expect(await gate()).toBe('200');
  if (fate === 'leaves') await cluster.during(last.member.leave());
  else cluster.network.kill(last.ip);
  await cluster.runtime.runFor(ms);
  expect(await gate()).toMatch(/^409/);
  expect(await gate('&returnsWithinMs=1')).toMatch(/^409/);
  expect(await gate('&maxUnavailable=2')).toMatch(/^409 .*majority.*(web-2|blue)/);
});

test('after a scale-down to two, forgetting the third opens the gate', async () => {
  await using cluster = new SimCluster();
  const { app, gate, last } = await started(cluster, ['red', 'green', 'blue']);
  await cluster.during(last.member.leave());
  await cluster.runtime.runFor(2000);
  const payload = { ids: ['blue'] };
  await app.inject({ method: 'POST', url: '/api/v1/forget', headers: { host }, payload });
  expect(await gate()).toBe('200');
});

test.each([
  ['two servers restart one at a time', 2, false],
  ['five servers keep every majority without two, if one of them has left', 5, true],
])('%s', async (_what, count, leaves) => {
  await using cluster = new SimCluster();
  const ids = Array.from({ length: count }, (_, at) => `web-${at}`);
  const { gate, last } = await started(cluster, ids);
  if (leaves) await cluster.during(last.member.leave());
  await cluster.runtime.runFor(2000);
  expect(await gate('&maxUnavailable=2')).toBe('200');
});
