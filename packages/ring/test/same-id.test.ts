import { expect, test, vi } from 'vitest';
import { joinRing } from '../src/index.ts';
import { cluster, hostOf, KEYS, seeds } from './support/stores.ts';

/** Stores that have met, and a function that makes one an instance with the id `twin`. */
async function twins(count, seed = 1) {
  const world = cluster(seed);
  const all = [];
  for (let at = 1; at <= count; at++)
    all.push(await world.runtime.settle(world.openStore(at, seeds(1))));
  await world.runtime.runFor(15_000 + 3000);
  const register = async (one, options = {}) => {
    one.ring = await joinRing({
      kv: one.kv,
      name: 'workers',
      instance: { id: 'twin' },
      ...options,
    });
    one.starts = 0;
    one.tasks = one.ring.runPerKey(KEYS, () => one.starts++);
  };
  const working = () => all.filter(({ tasks }) => tasks?.owned.length > 0);
  const isReady = async ({ ring }) => (await ring.waitingFor()) === undefined;
  return { ...world, all, register, working, isReady };
}

const starts = [2, 4].flatMap((count) =>
  [0, 3, 150, 1000, 2000].flatMap((gapMs) =>
    ['basic', 'classic'].map((kind) => [count, kind, gapMs]),
  ),
);

test.each(starts)(
  'of %i %s instances with one id that start %i ms apart, one works at a time',
  async (count, lifecycler, gapMs) => {
    const { runtime, all, register, working, isReady, during, warnings } = await twins(
      count,
      gapMs + 1,
    );
    for (const one of all.toReversed()) {
      void register(one, { lifecycler });
      await runtime.runFor(gapMs);
    }
    for (let left = count; left > 0; left--) {
      await runtime.runFor(8000);
      const [active] = working();
      const before = active.starts;
      await during(10_000, () =>
        expect(working().map(({ kv }) => kv.name)).toEqual([active.kv.name]),
      );
      expect([active.starts, active.tasks.owned.length]).toEqual([before, KEYS.length]);
      expect(await Promise.all(all.map(isReady))).toEqual(all.map((one) => one === active));
      await runtime.settle(active.kv.shutdown());
    }
    expect(warnings()).toContainEqual(expect.stringContaining('a name of its own'));
  },
);

test.each([
  ['shutdown', 3000],
  ['close', 10_000],
])(
  "a younger process disturbs no task, and takes over after the older one's %s()",
  async (how, limitMs) => {
    const { runtime, all, register, isReady } = await twins(2);
    const [younger, older] = all;
    await runtime.settle(register(older));
    await runtime.runFor(10_500);
    await runtime.settle(register(younger));
    await runtime.runFor(60_000);
    expect([older.starts, younger.starts]).toEqual([KEYS.length, 0]);
    expect(await younger.ring.waitingFor()).toContain(hostOf(2));
    await runtime.settle(older.kv[how]());
    await runtime.runFor(limitMs);
    expect([await isReady(younger), younger.starts]).toEqual([true, KEYS.length]);
  },
);

test.each([10_000, 11_000])(
  'after a partition, the process that registered %i ms later gives way',
  async (laterMs) => {
    const { runtime, network, all, register, working, during } = await twins(2);
    const [younger, older] = all;
    const partition = network.partition([hostOf(1)], [hostOf(2)]);
    void register(older);
    await runtime.runFor(laterMs);
    void register(younger);
    await runtime.runFor(200_000);
    expect(working()).toHaveLength(2);
    partition[Symbol.dispose]();
    await runtime.runFor(30_000);
    await during(20_000, () => expect(working().map(({ kv }) => kv.name)).toEqual([older.kv.name]));
  },
);

test('a restart at another address after a crash is ready after 4 s, and runs its tasks after 6.5 s', async () => {
  const { runtime, all, register, isReady } = await twins(3);
  const [other, crashed, restarted] = all;
  await runtime.settle(register(other, { instance: { id: 'other' } }));
  await runtime.settle(register(crashed));
  await runtime.runFor(10_500);
  const { owned } = crashed.tasks;
  await runtime.settle(crashed.kv.close());
  await runtime.settle(register(restarted));
  await runtime.runFor(4200);
  expect(await isReady(restarted)).toBe(true);
  // The handover waits for the crashed member, which is still listed.
  await runtime.runFor(2300);
  expect(restarted.tasks.owned).toEqual(owned);
});

test('a younger process that is behind does not take unread heartbeats for silence', async () => {
  const { runtime, deaf, all, register, during } = await twins(2);
  const [younger, older] = all;
  await runtime.settle(register(older));
  await runtime.runFor(10_500);
  vi.spyOn(younger.kv.memberlist, 'behindMs', 'get').mockReturnValue(4000);
  deaf.add(1);
  await runtime.settle(register(younger));
  runtime.timers.after(4000, () => deaf.clear());
  await during(20_000, () => expect(younger.starts).toBe(0));
});

test.each([0, 100, 1900].flatMap((ms) => ['basic', 'classic'].map((kind) => [kind, ms])))(
  'a younger %s process that stops after %i ms leaves the older one its entry and tasks',
  async (lifecycler, afterMs) => {
    const { runtime, all, register } = await twins(2);
    const [younger, older] = all;
    await runtime.settle(register(older, { lifecycler }));
    await runtime.runFor(10_500);
    await runtime.settle(register(younger, { lifecycler }));
    await runtime.runFor(afterMs);
    await runtime.settle(younger.kv.shutdown());
    expect(older.ring.owner('key').addr).toBe(older.kv.identity.addr);
    await runtime.runFor(10_000);
    expect([older.starts, older.tasks.owned.length]).toEqual([KEYS.length, KEYS.length]);
  },
);

test("a classic instance with a server's period that restarts after a crash, and soon stops, leaves no entry", async () => {
  const { runtime, all, register } = await twins(3);
  const [other, crashed, restarted] = all;
  const options = {
    lifecycler: 'classic',
    config: { heartbeatPeriodMs: 15_000, heartbeatTimeoutMs: 60_000 },
  };
  await runtime.settle(register(other, { ...options, instance: { id: 'other' } }));
  await runtime.settle(register(crashed, options));
  await runtime.runFor(5000);
  await runtime.settle(crashed.kv.close());
  await runtime.settle(register(restarted, options));
  await runtime.runFor(10_000);
  await runtime.settle(restarted.kv.shutdown());
  await runtime.runFor(1000);
  expect(other.ring.ring.instance('twin')).toBeUndefined();
});

test.each([
  ['basic', 2000],
  ['classic', 2000],
  ['basic', 5000],
])(
  'failed restarts do not renew a crashed %s instance with a period of %i ms',
  async (lifecycler, heartbeatPeriodMs) => {
    const { runtime, all, register } = await twins(8);
    const [other, crashed, ...restarts] = all;
    const options = { lifecycler, config: { heartbeatPeriodMs } };
    await runtime.settle(register(other, { ...options, instance: { id: 'other' } }));
    await runtime.settle(register(crashed, options));
    await runtime.runFor(5000);
    await runtime.settle(crashed.kv.close());
    for (const restart of restarts) {
      await runtime.settle(register(restart, options));
      await runtime.settle(restart.ring.shutdown());
      await runtime.runFor(2000);
    }
    // The heartbeat timeout, the handover's 2 s for a silent member, and up to a second between the two.
    await runtime.runFor(1000);
    expect(other.tasks.owned).toHaveLength(KEYS.length);
  },
);

test('with a long period, a younger process that soon stops disturbs no task', async () => {
  const { runtime, all, register } = await twins(2);
  const [younger, older] = all;
  const options = { config: { heartbeatPeriodMs: 15_000 } };
  await runtime.settle(register(older, options));
  await runtime.runFor(3000);
  await runtime.settle(register(younger, options));
  await runtime.runFor(500);
  await runtime.settle(younger.kv.shutdown());
  await runtime.runFor(1000);
  expect([older.starts, older.tasks.owned.length]).toEqual([KEYS.length, KEYS.length]);
});
