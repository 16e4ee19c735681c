import { VirtualRuntime } from '@ml/runtime/virtual';
import { DialError } from '@ml/transport';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test, vi } from 'vitest';
import { createMemberlistKv } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';

const PORT = 9000;
/** A failover proxy: leads to the first member that is not in `down`. */
const FORWARDED = { host: '10.0.0.99', port: PORT };
const BY_FORWARDER = { join: [`${FORWARDED.host}:${PORT}`] };

/** Stores on one host, without persistent connections. All join the first. */
async function fleet(size, host = '127.0.0.1', options = {}) {
  const runtime = new VirtualRuntime({ seed: size });
  const network = new SimNetwork({ runtime, mode: 'tcp', link: { latencyMs: [0.5, 2] } });
  const seen = { dials: 0, streams: 0, forwarded: 0 };
  const down = new Set();
  /** The members that cannot reach the proxy. */
  const blocked = new Set();
  const backend = () => ({
    host,
    port: PORT + [...Array(size).keys()].find((at) => !down.has(at)),
  });
  const start = (at, own = {}) => {
    down.delete(at);
    const transport = network.transport({ host, port: PORT + at });
    const dial = transport.dial.bind(transport);
    transport.dial = async (to, limits) => {
      if (to.host === FORWARDED.host && blocked.has(at)) throw new DialError('timeout', 'blocked');
      const count = Number(at > 0 && to.port === PORT);
      seen.dials += count;
      const stream = await dial(to.host === FORWARDED.host ? backend() : to, limits);
      seen.forwarded += Number(to.host === FORWARDED.host);
      seen.streams += count;
      return stream;
    };
    return runtime.settle(
      createMemberlistKv({
        name: `m${at}`,
        join: [`${host}:${PORT}`],
        // Neither may find the seed by chance.
        rejoinMissingIntervalMs: 3_600_000,
        gossip: { pushPullIntervalMs: 0 },
        codecs: [],
        runtime: runtime.node(`m${at}-${runtime.now}`),
        transport,
        dns: { resolve: async () => ({ addresses: [], failures: [], notFound: [] }) },
        resolveHost: async () => [],
        ...options,
        ...own,
      }),
    );
  };
  const all = [];
  for (let at = 0; at < size; at++) all.push(await start(at));
  if (size > 1)
    await runtime.settle(all[1].values().set('flag', true)).then(() => runtime.runFor(2000));
  const during = async (ms) => {
    Object.assign(seen, { dials: 0, streams: 0, forwarded: 0 });
    await runtime.runFor(ms);
    return { ...seen };
  };
  const read = (kv) => runtime.settle(kv.values().get('flag'));
  return { runtime, network, all, seed: all[0], start, during, read, down, blocked };
}

test.each([
  [0, {}],
  [120_000, {}],
  [0, { mayBeUnlisted: true }],
])('a seed that returns after %i ms with %o reads the values', async (awayMs, options) => {
  const { runtime, seed, start, read } = await fleet(2, undefined, options);
  await runtime.settle(seed.shutdown());
  await runtime.runFor(awayMs);
  expect(await read(await start(0))).toBe(true);
});

test.each([0, 120_000])(
  'a seed without seeds of its own that returns after %i ms reads the values',
  async (awayMs) => {
    const { runtime, seed, start, read } = await fleet(3, '10.0.0.1');
    await runtime.settle(seed.shutdown());
    await runtime.runFor(awayMs);
    expect(await read(await start(0, { join: [], mayBeSeed: true }))).toBe(true);
  },
);

test('an answer of the process that has left does not end the dialling', async () => {
  const { runtime, seed, start, read } = await fleet(2);
  await runtime.settle(seed.leave());
  await runtime.runFor(1500);
  await runtime.settle(seed.close());
  expect(await read(await start(0))).toBe(true);
});

test('a process that has left and stays open gets three full states', async () => {
  const { seed, during } = await fleet(2);
  void seed.leave();
  expect((await during(30_000)).streams).toBe(3);
});

test('without persistent connections, a seed that has crashed is dialled once it is suspect', async () => {
  const { runtime, seed, start, read } = await fleet(3, '10.0.0.1');
  await runtime.settle(seed.close());
  expect(await read(await start(0))).toBe(true);
});

test('three members dial each second, also after a minute, and no more when the seed is back', async () => {
  const { runtime, seed, start, during } = await fleet(8, '10.0.0.1');
  await runtime.settle(seed.shutdown());
  expect((await during(50_000)).dials / 50).toBeCloseTo(3, 0);
  await runtime.runFor(15_000);
  expect((await during(20_000)).dials).toBe(60);
  const back = await start(0);
  expect((await during(11_000)).streams).toBeLessThanOrEqual(3);
  expect([back.memberlist.memberCount, (await during(20_000)).dials]).toEqual([8, 0]);
});

test.each(['shutdown', 'close'])(
  'observers that dial a seed after its %s bring it the values',
  async (stop) => {
    const { runtime, all, seed, start, read } = await fleet(5, '10.0.0.1');
    for (const kv of all.slice(1, 4)) portOf(kv).observe();
    await runtime.settle(seed[stop]());
    await runtime.runFor(10_000);
    expect(await read(await start(0))).toBe(true);
  },
);

test('nobody dials the seed when another member leaves', async () => {
  const { runtime, all, during } = await fleet(3);
  await runtime.settle(all[2].shutdown());
  expect((await during(10_000)).dials).toBe(0);
});

test('a proxy that hangs up while the seed is away does not end the dialling', async () => {
  const { runtime, network, seed, start, read } = await fleet(2);
  await runtime.settle(seed.shutdown());
  const proxy = network.transport({ host: '127.0.0.1', port: PORT });
  await proxy.listen({ onPacket: () => {}, onStream: (stream) => stream.close() });
  await runtime.runFor(20_000);
  await proxy.close();
  expect(await read(await start(0))).toBe(true);
});

test('a member reports that it has found its seed again, as after a periodic rejoin', async () => {
  const { runtime, all, seed, start } = await fleet(2);
  await runtime.settle(seed.shutdown());
  await runtime.runFor(120_000);
  using info = vi.spyOn(all[1].runtime.log, 'info');
  await start(0);
  await runtime.runFor(5000);
  expect(info.mock.calls.filter(([fields]) => fields.event === 'rejoined')).toHaveLength(1);
  expect(
    portOf(all[1])
      .journal.entries()
      .filter(({ kind }) => kind === 'rejoined'),
  ).toHaveLength(1);
});

test('a leave costs three exchanges at a forwarded address', async () => {
  const { all, during } = await fleet(5, '10.0.0.1', BY_FORWARDER);
  void all[4].shutdown();
  expect((await during(12_000)).forwarded).toBe(3);
});

test("the leaver's own answer at a forwarded address does not end the dialling", async () => {
  const { runtime, seed, start, read } = await fleet(2, '10.0.0.1', BY_FORWARDER);
  await runtime.settle(seed.leave());
  await runtime.runFor(1500);
  await runtime.settle(seed.close());
  expect(await read(await start(0))).toBe(true);
});

test('a seed behind a failover proxy is found within a second of a quick restart', async () => {
  const { runtime, seed, start, down } = await fleet(4, '10.0.0.1', BY_FORWARDER);
  down.add(0);
  await runtime.settle(seed.shutdown());
  await runtime.runFor(1200);
  const back = await start(0);
  await runtime.runFor(1100);
  expect(back.joinState.type).toBe('joined');
});

test('the periodic rejoin finds a forwarded seed that its one dialler cannot reach', async () => {
  const options = { rejoinMissingIntervalMs: 10_000, ...BY_FORWARDER };
  const { runtime, seed, start, read, blocked } = await fleet(4, '10.0.0.1', options);
  blocked.add(1);
  await runtime.settle(seed.shutdown());
  const back = await start(0);
  await runtime.runFor(1000);
  expect(back.joinState.type).not.toBe('joined');
  await runtime.runFor(10_000);
  expect([back.joinState.type, await read(back)]).toEqual(['joined', true]);
});

test('a member that becomes the dialler does not dial again for each earlier leave', async () => {
  const { all, during, down } = await fleet(8, '10.0.0.1', BY_FORWARDER);
  for (const [at, dialler] of all.slice(0, 5).entries()) {
    down.add(at);
    void dialler.shutdown();
    // Three for this leave, and one that ends the dialling for the previous leave.
    expect((await during(6000)).forwarded).toBeLessThanOrEqual(4);
  }
});

test('a forwarded seed is found although its dialler has left meanwhile', async () => {
  const { runtime, all, seed, start, read } = await fleet(4, '10.0.0.1', BY_FORWARDER);
  for (const kv of [seed, all[1]]) {
    await runtime.settle(kv.shutdown());
    await runtime.runFor(5000);
  }
  const back = await start(0);
  await runtime.runFor(1100);
  expect([back.joinState.type, await read(back)]).toEqual(['joined', true]);
});
