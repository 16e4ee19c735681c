import { expect, test } from 'vitest';
import { EventFeeds } from '../../src/http/api/event-feed.ts';
import { SimCluster } from '../support/cluster.ts';

test('a reader that is too slow loses events, is told how many, and costs no more memory', async () => {
  await using cluster = new SimCluster();
  const { watch } = cluster.add('a');
  await cluster.start();
  const ring = watch.ring();
  if (ring === undefined) return expect.unreachable();
  const feeds = new EventFeeds(watch);
  const gone = new AbortController();
  const events = feeds.read(ring, gone.signal);
  expect((await events.next()).value).toMatch(/^event: cluster\n/);
  // One event each second, and room for 200.
  await cluster.runtime.runFor(1_000_000);
  const names: string[] = [];
  let missed = 0;
  while (missed === 0) {
    const text = String((await events.next()).value);
    names.push(/^event: (\w+)/.exec(text)?.[1] ?? '');
    missed = Number(/^event: missed\ndata: \{"count":(\d+)\}/.exec(text)?.[1] ?? 0);
  }
  expect(names).toHaveLength(201);
  expect(missed).toBeGreaterThanOrEqual(800);
  gone.abort();
  expect((await events.next()).done).toBe(true);
  expect(feeds.readers).toBe(0);
});
