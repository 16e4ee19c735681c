import { sleep } from '@ml/runtime';
import { expect, test } from 'vitest';
import { ClusterOptionsError } from '../src/errors.ts';
import { type Process, World, warningLinesOf } from './support/world.ts';

test('a shutdown finishes jobs, own work and handlers, hands over their writes, and leaves', async () => {
  const world = new World();
  const { runtime } = world;
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const voters = [a, b, c].map((process) => ({ process, once: process.cluster.once() }));
  await runtime.runFor(10_000);
  const runners: Process[] = [];
  const finish = async ({ cluster }: Process, what: string, afterMs: number): Promise<void> => {
    await sleep(runtime, afterMs);
    await cluster.map('done').set(what, true);
  };
  const due = new Date(a.cluster.kv.runtime.clock.unixMs());
  for (const { process, once } of voters) {
    void once.run('backup', due, () => {
      runners.push(process);
      return finish(process, 'job', 8000);
    });
  }
  await runtime.runFor(1000);
  const [leaving = a] = runners;
  const staying = leaving === a ? b : a;
  leaving.cluster.handle('slow', () => finish(leaving, 'handler', 12_000));
  const answer = staying.cluster.request(leaving.cluster.self, 'slow', 0, { timeoutMs: 0 });
  const events = staying.cluster.events();

  let readyWhileDraining: boolean | undefined;
  const drain = (): Promise<void> => {
    readyWhileDraining = leaving.cluster.status().ready;
    return finish(leaving, 'own work', 3000);
  };
  await runtime.settle(Promise.all([leaving.cluster.shutdown({ drain }), answer]));
  await runtime.runFor(30_000);

  expect(readyWhileDraining).toBe(false);
  for (const what of ['job', 'handler', 'own work']) {
    expect(await runtime.settle(staying.cluster.map('done').get(what))).toBe(true);
  }
  expect(runners).toHaveLength(1);
  expect((await events.next()).value).toMatchObject({ type: 'leave', reason: 'left' });
  expect(leaving.cluster.kv.state.type).toBe('terminated');
  expect(warningLinesOf(leaving)).toEqual([]);
});

test('work that never ends cannot hold a shutdown past its limit, or keep it from leaving', async () => {
  const world = new World();
  const { runtime } = world;
  const [a, b] = await world.start(['a', 'b']);
  const never = () => new Promise(() => {});
  a.cluster.handle('stuck', never);
  b.cluster.send(a.cluster.self, 'stuck', 0);
  const events = b.cluster.events();
  const startedAt = runtime.now;
  let signal: AbortSignal | undefined;
  const drain = (given: AbortSignal) => {
    signal = given;
    return never();
  };
  await runtime.settle(a.cluster.shutdown({ timeoutMs: 6000, drain }));
  expect(runtime.now - startedAt).toBeLessThanOrEqual(6000);
  expect(signal?.aborted).toBe(true);
  expect(warningLinesOf(a)[0]?.fields).toMatchObject({ step: 'the drain function', limitMs: 4000 });
  expect((await runtime.settle(events.next())).value).toMatchObject({ reason: 'left' });
});

test('a member that is cut off still stops in time', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  await world.runtime.settle(a.cluster.map('flags').set('dark', true));
  world.network.partition([a.host], [b.host]);
  const startedAt = world.runtime.now;
  await world.runtime.settle(a.cluster.shutdown({ timeoutMs: 1500 }));
  expect(world.runtime.now - startedAt).toBeLessThan(1510);
  expect(a.cluster.status().ready).toBe(false);
});

test('a failing drain function is logged, and a second call waits for the first', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { join: [] });
  let calls = 0;
  const drain = (): never => {
    calls += 1;
    throw new RangeError('the server was not running');
  };
  await world.runtime.settle(
    Promise.all([a.cluster.shutdown({ drain }), a.cluster.shutdown({ drain })]),
  );
  expect([calls, a.cluster.kv.state.type]).toEqual([1, 'terminated']);
  expect(warningLinesOf(a)).toMatchObject([{ message: 'a step of the shutdown failed' }]);
});

test.each([{ timeout: 5 }, { timeoutMs: -1 }, { timeoutMs: '5' }, { drain: 1 }, { server: {} }])(
  'the options %j are refused, and the member goes on',
  async (options: object) => {
    const [a] = await new World().start(['a'], { join: [] });
    await expect(a.cluster.shutdown(options)).rejects.toThrow(ClusterOptionsError);
    expect(a.cluster.status().ready).toBe(true);
  },
);
