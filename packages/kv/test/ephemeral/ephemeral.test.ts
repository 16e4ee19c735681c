import { describe, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { TestCluster } from '../support/cluster.ts';

const MINUTE = 60_000;
const FOR_A_DAY = { ttlMs: 24 * 60 * MINUTE };
const keysAt = async ({ kv }) => (await kv.ephemeral().list()).map(({ key }) => key);
const heldAt = ({ kv }) => portOf(kv).entry('ml/ephemeral')?.value.size ?? 0;

async function started(count = 3, options = {}) {
  const cluster = new TestCluster();
  const nodes = await cluster.startMany(count, options);
  const wait = (ms) => cluster.runtime.runFor(ms);
  await wait(20_000);
  const cutOff = (node) =>
    cluster.network.partition(
      [node.ip],
      nodes.filter((other) => other !== node).map(({ ip }) => ip),
    );
  return { cluster, nodes, wait, cutOff };
}

function eventsAt({ kv }) {
  const events = [];
  void (async () => {
    for await (const { type, key } of kv.ephemeral().watch())
      if (key) events.push(`${type} ${key}`);
  })();
  return events;
}

describe('a value with ttlMs', () => {
  test('that is a default loses against a write, and replaces the value of a member that has gone', async () => {
    const { cluster, nodes, wait } = await started();
    const [a, b] = nodes.map(({ kv }) => kv.ephemeral(FOR_A_DAY));
    await Promise.all([a.set('x', 1), b.setDefault('x', 0), nodes[2].kv.ephemeral().set('y', 'c')]);
    await wait(2000);
    await cluster.settle(nodes[2].kv.shutdown());
    await wait(2000);
    await b.setDefault('y', 'b');
    await wait(2000);
    expect((await a.list()).map(({ value }) => value)).toEqual([1, 'b']);
  });

  test.each([
    [-MINUTE, 1],
    [-20_000, 0],
    [MINUTE, 0],
  ])('of 30 s from a clock that is off by %i ms causes %i warnings', async (skewMs, count) => {
    const { cluster, nodes, wait } = await started(2);
    nodes[0].virtual.setSkewMs(skewMs);
    for (const key of ['a', 'b']) await nodes[0].kv.ephemeral({ ttlMs: 30_000 }).set(key, 1);
    await wait(2 * MINUTE);
    const warnings = cluster.log.lines.filter(
      ({ message, fields }) => message.includes('expired on arrival') && fields.node === 'node-2',
    );
    expect(warnings).toHaveLength(count);
  });

  test('ends at its time at all members, and leaves nothing', async () => {
    const { nodes, wait } = await started();
    const events = eventsAt(nodes[1]);
    await nodes[0].kv.ephemeral({ prefix: 'tokens/', ttlMs: 5000 }).set('t', 'ann');
    await wait(4999);
    expect(await nodes[2].kv.ephemeral().get('tokens/t')).toBe('ann');
    expect(await nodes[2].kv.values().list()).toEqual([]);
    await wait(1);
    expect(await keysAt(nodes[2])).toEqual([]);
    await wait(1000);
    expect(events).toEqual(['put tokens/t', 'delete tokens/t']);
    expect(nodes.map(heldAt)).toEqual([0, 0, 0]);
  });

  test('that another member renews survives a member that was cut off', async () => {
    const { nodes, wait, cutOff } = await started();
    const sessions = nodes[0].kv.ephemeral({ ttlMs: 10_000 });
    const events = eventsAt(nodes[1]);
    const renew = async (times) => {
      for (let step = 0; step < times; step++)
        await sessions.set('s', 'ann').then(() => wait(3000));
    };
    await renew(2);
    const cut = cutOff(nodes[2]);
    await renew(6);
    cut[Symbol.dispose]();
    await renew(20);
    expect([events, await keysAt(nodes[2])]).toEqual([['put s'], ['s']]);
  });

  test.each([
    ['a delete', (values) => values.delete('t')],
    ['a shorter lease', (values) => values.set('t', 'brief')],
  ])('does not return from a member that has missed %s', async (_, replace) => {
    const { nodes, wait, cutOff } = await started();
    await nodes[0].kv.ephemeral({ ttlMs: 60 * MINUTE }).set('t', 'ann');
    await wait(2000);
    const cut = cutOff(nodes[2]);
    await replace(nodes[1].kv.ephemeral({ ttlMs: 1000 }));
    await wait(30 * MINUTE);
    cut[Symbol.dispose]();
    await wait(2 * MINUTE);
    expect(await Promise.all(nodes.map(keysAt))).toEqual([[], [], []]);
  });

  test('is handed over by a member that leaves', async () => {
    const { cluster, nodes } = await started(2);
    const tokens = nodes[1].kv.ephemeral({ ttlMs: MINUTE });
    await Promise.all(Array.from({ length: 3000 }, (_, at) => tokens.set(`${at}`, at)));
    await cluster.settle(nodes[1].kv.leave({ strict: true }));
    expect(await keysAt(nodes[0])).toHaveLength(3000);
  });
});

describe('a value without ttlMs', () => {
  test('lasts for hours, and through a long pause of its writer', async () => {
    const { cluster, nodes, wait } = await started(2);
    const events = eventsAt(nodes[0]);
    await nodes[1].kv.ephemeral().set('api', 1);
    await wait(120 * MINUTE);
    expect(events).toEqual(['put api']);
    const paused = cluster.network.pause(nodes[1].ip);
    nodes[1].virtual.pause();
    await wait(30 * MINUTE);
    nodes[1].virtual.resume();
    paused[Symbol.dispose]();
    await wait(MINUTE);
    expect(events).toEqual(['put api', 'delete api', 'put api']);
  });

  test.each([
    ['shutdown', 1000],
    ['close', 15_000],
  ])('ends after its writer calls %s(), within %i ms', async (stop, withinMs) => {
    const { cluster, nodes, wait } = await started();
    await nodes[2].kv.ephemeral().set('api', 1);
    await wait(2000);
    expect(await keysAt(nodes[0])).toEqual(['api']);
    await cluster.settle(nodes[2].kv[stop]());
    await wait(withinMs);
    expect(await keysAt(nodes[0])).toEqual([]);
    await wait(15 * MINUTE);
    expect(heldAt(nodes[0])).toBe(0);
  });

  test.each([
    [0, 'a delete', (kv) => kv.ephemeral().delete('api')],
    [0, 'a write with ttlMs', (kv) => kv.ephemeral({ ttlMs: 1000 }).set('api', 2)],
    [20, 'a delete with ttlMs', (kv) => kv.ephemeral({ ttlMs: 1000 }).delete('api')],
    [20, 'a write of a member that then stops', (kv) => kv.ephemeral().set('api', 2)],
  ])(
    'whose writer has been cut off for %i minutes stays gone after %s and a deploy',
    async (minutes, _, replace) => {
      const { cluster, nodes, wait } = await started(2);
      const [old, writer] = nodes;
      for (const key of ['api', 'untouched']) await writer.kv.ephemeral().set(key, 1);
      await wait(2000);
      const cut = cluster.network.partition([writer.ip], [old.ip, '10.0.0.3']);
      await wait(minutes * MINUTE);
      await replace(old.kv);
      await wait(20 * MINUTE);
      const join = [old, writer].map(({ ip }) => `${ip}:7946`);
      const next = await cluster.start({ config: { join } });
      await cluster.settle(old.kv.shutdown());
      await wait(20 * MINUTE);
      const events = eventsAt(next);
      cut[Symbol.dispose]();
      await cluster.settle(next.kv.memberlist.join([join[1]]));
      await wait(MINUTE);
      expect([events, await keysAt(writer)]).toEqual([['put untouched'], ['untouched']]);
      await wait(20 * MINUTE);
      await writer.kv.ephemeral(FOR_A_DAY).setDefault('api', 3);
      await wait(2000);
      expect(await next.kv.ephemeral().get('api')).toBe(3);
    },
  );

  test('that is written in a partition stays gone after a later delete on the other side', async () => {
    const { nodes, wait, cutOff } = await started(2);
    const cut = cutOff(nodes[1]);
    await nodes[1].kv.ephemeral().set('api', 1);
    await wait(1000);
    await nodes[0].kv.ephemeral().delete('api');
    await wait(30 * MINUTE);
    cut[Symbol.dispose]();
    await wait(2 * MINUTE);
    expect(nodes[0].kv.memberlist.memberCount).toBe(2);
    expect(await Promise.all(nodes.map(keysAt))).toEqual([[], []]);
  });

  test("that has replaced another member's comes back after a long partition", async () => {
    const { nodes, wait, cutOff } = await started(2);
    for (const [at, { kv }] of nodes.entries())
      await kv
        .ephemeral()
        .set('api', at)
        .then(() => wait(2000));
    const cut = cutOff(nodes[1]);
    await wait(30 * MINUTE);
    cut[Symbol.dispose]();
    await wait(2 * MINUTE);
    expect(await nodes[0].kv.ephemeral().get('api')).toBe(1);
  });

  test('that its own writer deletes leaves nothing', async () => {
    const { nodes, wait } = await started(2);
    await nodes[0].kv.ephemeral().set('api', 1);
    await nodes[0].kv.ephemeral().delete('api');
    await wait(16 * MINUTE);
    expect(nodes.map(heldAt)).toEqual([0, 0]);
  });

  test('does not pass to a new process with the same name', async () => {
    const config = { randomizeName: false };
    const { cluster, nodes, wait } = await started(2, { config });
    await nodes[1].kv.ephemeral().set('old', 1);
    await wait(2000);
    await cluster.settle(nodes[1].kv.close());
    const next = await cluster.start(
      { config: { join: ['10.0.0.1:7946'], ...config } },
      nodes[1].ip,
    );
    await cluster.settle(next.kv.ephemeral().set('new', 1));
    await wait(3000);
    expect([await keysAt(nodes[0]), await keysAt(next)]).toEqual([['new'], ['new']]);
  });

  test.each([0, 5000])(
    'gives way to a default of a new process with the same name, %i ms after its start',
    async (delayMs) => {
      const config = { randomizeName: false };
      const { cluster, nodes, wait } = await started(2, { config });
      await nodes[1].kv.ephemeral().set('x', 'old');
      await wait(2000);
      await cluster.settle(nodes[1].kv.close());
      const next = await cluster.start(
        { config: { join: ['10.0.0.1:7946'], ...config } },
        nodes[1].ip,
      );
      await wait(delayMs);
      expect(await cluster.settle(keysAt(next))).toEqual([]);
      await cluster.settle(next.kv.ephemeral(FOR_A_DAY).setDefault('x', 'young'));
      await wait(3000);
      expect(await nodes[0].kv.ephemeral().get('x')).toBe('young');
    },
  );

  test('gives way to a default from before the join, if its member has gone', async () => {
    const { cluster, nodes, wait } = await started(2);
    await nodes[1].kv.ephemeral().set('x', 'old');
    await wait(2000);
    await cluster.settle(nodes[1].kv.shutdown());
    const cut = cluster.network.partition(['10.0.0.3'], [nodes[0].ip]);
    const next = await cluster.start({ config: { join: ['10.0.0.1:7946'] } });
    const written = next.kv.ephemeral(FOR_A_DAY).setDefault('x', 'young');
    await wait(1000);
    cut[Symbol.dispose]();
    await cluster.settle(written);
    await wait(MINUTE);
    expect(await nodes[0].kv.ephemeral().get('x')).toBe('young');
  });

  test('cannot be a default, which could find the value of a process that has crashed', async () => {
    const { nodes } = await started(1);
    await expect(nodes[0].kv.ephemeral().setDefault('x', 1)).rejects.toThrow('call set() instead');
  });
});

describe('limits', () => {
  const LARGE = 'x'.repeat(60_000);
  const fill = async (values, prefix) => {
    for (let at = 0; ; at++) {
      const error = await values.set(`${prefix}${at}`, LARGE).catch((caught) => caught);
      if (error) return { count: at, error };
    }
  };

  test('refuse a write beyond 4 MiB, and take no room of the store', async () => {
    const { nodes, wait } = await started(2, { config: { maxBytes: 100_000 } });
    const tokens = nodes[0].kv.ephemeral({ ttlMs: 2 * MINUTE });
    expect(await fill(tokens, 't')).toMatchObject({
      count: 69,
      error: { code: 'ML_KV_VALUES_FULL' },
    });
    await tokens.set('t0', LARGE);
    await wait(MINUTE);
    expect(await keysAt(nodes[1])).toHaveLength(69);
    await nodes[1].kv.values().set('flag', LARGE);
    await nodes[1].kv.counter('visits').add();
    expect(await nodes[1].kv.counter('visits').value()).toBe(1);
    await wait(MINUTE + 1000);
    await tokens.set('later', LARGE);
  });

  test('after a partition into three full sides, reads reject until the values have expired', async () => {
    const { nodes, wait, cutOff } = await started();
    const cuts = nodes.map(cutOff);
    for (const { kv, name } of nodes) await fill(kv.ephemeral({ ttlMs: 3 * MINUTE }), name);
    for (const cut of cuts) cut[Symbol.dispose]();
    await wait(2 * MINUTE);
    await expect(keysAt(nodes[0])).rejects.toMatchObject({ code: 'ML_KV_EPHEMERAL_OVERFLOW' });
    expect(await nodes[0].kv.counter('visits').value()).toBe(0);
    await wait(MINUTE + 1000);
    expect(await Promise.all(nodes.map(keysAt))).toEqual([[], [], []]);
  });

  test('tombstones keep the newest 512 KiB at all members, and take no room of values', async () => {
    const { nodes, wait } = await started(2);
    const keyOf = (at) => `${at}`.padStart(250, '0');
    for (let at = 0; at < 2000; at++) {
      await nodes[at % 2].kv.ephemeral().delete(keyOf(at));
      await wait(10);
    }
    await wait(20 * MINUTE);
    const [a, b] = nodes.map(({ kv }) => portOf(kv).entry('ml/ephemeral').value);
    expect(a.mergeContent().toSorted()).toEqual(b.mergeContent().toSorted());
    expect(a.bytes).toBeLessThanOrEqual(512 * 1024);
    expect([0, 700, 1999].map((at) => a.get(keyOf(at)) !== undefined)).toEqual([false, true, true]);
    expect((await fill(nodes[0].kv.ephemeral({ ttlMs: MINUTE }), 't')).count).toBe(69);
  });

  test('a stream of tokens keeps the size flat', async () => {
    const { nodes, wait } = await started(1);
    const tokens = nodes[0].kv.ephemeral({ ttlMs: 10_000 });
    for (let second = 0; second < 300; second++) {
      for (let at = 0; at < 20; at++) await tokens.set(`${second}-${at}`, at);
      await tokens.delete(`${second}-0`);
      await wait(1000);
      expect(heldAt(nodes[0])).toBeLessThanOrEqual(220);
    }
  });

  test.each([{ ttlMs: 60 }, { ttlMs: 2 ** 40 }, { ttlMs: '60s' }, { ttl: 60_000 }])(
    'the options %o are refused',
    async (options) => {
      const [{ kv }] = (await started(1)).nodes;
      expect(() => kv.ephemeral(options)).toThrow('ttlMs');
      await expect(kv.ephemeral().set('k', 1, { durable: true })).rejects.toThrow('remove durable');
    },
  );
});
