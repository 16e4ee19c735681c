import { sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { joinRing } from '../src/index.ts';
import { aborted } from './support/consumers.ts';
import { cluster, seeds } from './support/stores.ts';

const keysOf = (prefix) => Array.from({ length: 16 }, (_, at) => `${prefix}-${at}`);
const named = (call, name) => ({ ...call, options: { ...call.options, handover: { name } } });
const feeds = { work: 'feeds', keys: keysOf('feed') };
const reports = { work: 'reports', keys: keysOf('report') };
/** Other work for the same keys. */
const audits = { work: 'audits', keys: feeds.keys };
const balanced = { ...audits, options: { balance: true } };

/** Workers whose tasks need 3 s to end. */
function workers() {
  const { runtime, openStore, warnings } = cluster();
  const [running, overlapped] = [new Map(), new Set()];
  const start = async (at, calls) => {
    const { kv } = await runtime.settle(openStore(at, seeds(1, 2, 3)));
    const ring = await runtime.settle(joinRing({ kv, name: 'workers' }));
    for (const { work, keys, options } of calls) {
      const task = async (key, { signal }) => {
        const id = `${work} ${key}`;
        if (running.set(id, (running.get(id) ?? 0) + 1).get(id) > 1) overlapped.add(id);
        await aborted(signal);
        await sleep(kv.runtime, 3000);
        running.set(id, running.get(id) - 1);
      };
      ring.runPerKey(keys, task, options);
    }
    await runtime.runFor(10_000);
    return kv;
  };
  const served = () => [...running.values()].filter((count) => count === 1).length;
  const passedOver = () => warnings().filter((text) => text.startsWith('a task starts'));
  return { runtime, start, overlapped, served, passedOver };
}

describe('a deploy overlaps no task, and passes no member over', () => {
  test.each([
    ['adds a call before the old one', [feeds], [reports, feeds]],
    ['adds a call for the same keys', [feeds], [audits, feeds]],
    ['drops the first call', [reports, feeds], [feeds]],
    ['reorders two calls', [feeds, reports], [reports, feeds]],
    ['reorders two calls for the same keys', [feeds, audits], [audits, feeds]],
    ['names a call', [feeds], [named(feeds, 'feeds')]],
    ['renames a call', [named(feeds, 'old')], [named(feeds, 'new')]],
    ['keeps two calls that give a key different owners', [feeds, balanced], [feeds, balanced]],
    [
      'reorders two named calls that give a key different owners',
      [named(feeds, 'a'), named(balanced, 'b')],
      [named(balanced, 'b'), named(feeds, 'a')],
    ],
  ])('if it %s', async (_, before, after) => {
    const { runtime, start, overlapped, served, passedOver } = workers();
    const old = [await start(1, before), await start(2, before)];
    await runtime.runFor(30_000);
    expect(served()).toBe(16 * before.length);
    for (const [at, previous] of old.entries()) {
      await start(3 + at, after);
      await runtime.settle(previous.shutdown());
    }
    await runtime.runFor(5000);
    expect([[...overlapped], passedOver(), served()]).toEqual([[], [], 16 * after.length]);
  });
});
