import { afterEach, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { Journal } from '../../src/member/inspection/journal.ts';
import { put, TestCluster } from '../support/cluster.ts';

const cluster = new TestCluster();
afterEach(() => cluster.close());

test('a journal keeps the newest 2000 entries, and returns the newest first', () => {
  const journal = new Journal();
  for (let unixMs = 1; unixMs <= 2500; unixMs++) {
    journal.add({ unixMs, kind: 'joined', subject: 'a', text: `${unixMs}` });
  }
  const times = journal.entries().map(({ unixMs }) => unixMs);
  expect([times.length, times[0], times.at(-1)]).toEqual([2000, 2500, 501]);
  expect(journal.entries({ sinceUnixMs: 2499 }).map(({ text }) => text)).toEqual(['2500', '2499']);
  expect(journal.entries({ limit: 1 }).map(({ text }) => text)).toEqual(['2500']);
});

test('every member writes down who joined, died and left, and which keys were deleted, once', async () => {
  const [first, second, third] = await cluster.startMany(3);
  if (first === undefined || second === undefined || third === undefined)
    return expect.unreachable();
  await put(cluster, first, 'k', 'a', 1);
  await cluster.runtime.runFor(2000);
  await second.client.delete('k');
  await cluster.runtime.runFor(2000);
  cluster.network.kill(third.ip);
  await cluster.runtime.runFor(90_000);
  const seen = portOf(first.kv)
    .journal.entries()
    .map(({ kind, subject, by }) => [kind, subject, by]);
  const kinds = seen.map(([kind]) => kind);
  expect(kinds.filter((kind) => kind === 'joined')).toHaveLength(3);
  expect(kinds).toEqual(expect.arrayContaining(['suspected', 'died']));
  expect(seen.filter(([kind]) => kind === 'keyDeleted')).toEqual([['keyDeleted', 'k', undefined]]);
  const own = portOf(second.kv)
    .journal.entries()
    .filter(({ kind }) => kind === 'keyDeleted');
  expect(own).toMatchObject([{ subject: 'k', by: second.kv.name, text: 'key k was deleted' }]);
});
