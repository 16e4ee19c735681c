import { memoryMetrics } from '@ml/metrics';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { inMemoryKv } from '../../src/client/in-memory.ts';
import { meteredKv } from '../../src/client/metered.ts';
import { multiKv } from '../../src/client/multi.ts';
import { withKeyPrefix } from '../../src/client/prefix.ts';
import { counterCodec } from '../../src/codecs/counter.ts';
import { mapCodec, TestCluster } from '../support/cluster.ts';

const DONE = { done: true, value: undefined };
const codecs = [mapCodec, counterCodec];
let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const metered = ({ client, kv }, metrics = memoryMetrics()) =>
  meteredKv(client, { metrics, clock: kv.runtime.clock, type: 'memberlist', role: 'primary' });
const clients = {
  gossiped: ({ client }) => client,
  'in-memory': () => inMemoryKv(mapCodec),
  prefixed: ({ client }) => withKeyPrefix(client, 'p/'),
  metered,
  multi: ({ client, kv }) =>
    multiKv({
      primary: { name: 'memberlist', client },
      secondary: { name: 'inmemory', client: inMemoryKv(mapCodec) },
      runtime: kv.runtime,
    }),
};
const watches = [
  ['values', ({ kv }, wait) => kv.values().watch('', wait)],
  ['a counter', ({ kv }, wait) => kv.counter('n').watch(wait)],
  ...Object.entries(clients).flatMap(([name, clientOf]) => [
    [`a key, ${name}`, (node, wait) => clientOf(node).watchKey('k', wait)],
    [`a prefix, ${name}`, (node, wait) => clientOf(node).watchPrefix('k', wait)],
  ]),
];

/** Reads until a `next()` has to wait, and returns that one. */
async function drain(watch) {
  for (;;) {
    const pending = watch.next();
    const waited = cluster.runtime.runFor(10);
    const first = await Promise.race([pending, waited.then(() => 'waits')]);
    await waited;
    if (first === 'waits') return { pending };
  }
}

describe.each(watches)('a watch of %s', (_name, open) => {
  test.each(['start', 'prepare'])(
    'ends at return() while next() waits, after %s()',
    async (how) => {
      const { signal } = new AbortController();
      const watch = open(await cluster[how]({ codecs }), { signal })[Symbol.asyncIterator]();
      const { pending } = await drain(watch);
      const results = await cluster.settle(Promise.all([pending, watch.return(), watch.next()]));
      expect(results).toEqual([DONE, DONE, DONE]);
    },
  );

  test('ends at throw() while next() waits', async () => {
    const watch = open(await cluster.start({ codecs }))[Symbol.asyncIterator]();
    const { pending } = await drain(watch);
    const error = new RangeError('the stream was destroyed');
    await expect(cluster.settle(watch.throw(error))).rejects.toBe(error);
    expect(await pending).toEqual(DONE);
  });

  test("throws the signal's reason", async () => {
    const stop = new AbortController();
    const node = await cluster.start({ codecs });
    const { pending } = await drain(open(node, { signal: stop.signal })[Symbol.asyncIterator]());
    stop.abort(new RangeError('enough'));
    await expect(pending).rejects.toBe(stop.signal.reason);
  });
});

test('a watch that return() has ended is measured as a success', async () => {
  const metrics = memoryMetrics();
  const watch = metered(await cluster.start(), metrics).watchKey('k');
  await drain(watch);
  await cluster.settle(watch.return());
  const labels = { operation: 'WatchKey', status_code: '200', type: 'memberlist', role: 'primary' };
  expect(metrics.value('kv_request_duration_seconds', labels)).toBe(1);
});
