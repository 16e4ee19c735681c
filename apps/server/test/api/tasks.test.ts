import { createMemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { joinRing } from '@ml/ring';
import { sleep } from '@ml/runtime';
import { expect, test, vi } from 'vitest';
import { ringTasks } from '../../src/cli/verbs/ring-tasks.ts';
import { tasksSchema } from '../../src/contract/schema/tasks.ts';
import { tasksHeadline, tasksVerdict } from '../../src/contract/task-words.ts';
import { forecastWords } from '../../web/model/what-if.ts';
import { COLD_START_MS, SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';

const KEYS = Array.from({ length: 24 }, (_, at) => `key-${at}`);
const forever = () => new Promise(() => {});

/** An observer, and a worker for each name. */
async function fleet(run, names = ['a', 'b', 'c']) {
  const cluster = new SimCluster();
  const { runtime, network } = cluster;
  const observer = cluster.add('console', { config: { ring: { mode: 'observer' } } });
  const starting = observer.start();
  await runtime.runFor(COLD_START_MS + 2000);
  const workers = [];
  for (const name of names) {
    const ip = `10.0.1.${workers.length + 1}`;
    const transport = network.transport({ host: ip, port: 7946 });
    const dns = { resolve: async () => ({ addresses: [], failures: [], notFound: [] }) };
    const wiring = { runtime: runtime.node(name), transport, dns, resolveHost: async () => [] };
    const kv = await runtime.settle(
      createMemberlistKv({ name, join: [`${observer.ip}:7946`], codecs: [], ...wiring }),
    );
    workers.push({
      name,
      kv,
      ip,
      ring: await runtime.settle(joinRing({ kv, name: 'w', key: 'w' })),
    });
  }
  await runtime.settle(starting);
  await runtime.runFor(1000);
  for (const worker of workers) worker.tasks = run(worker);
  const app = pagesOf(observer, cluster);
  await app.ready();
  const request = (query) =>
    app.inject({ url: '/api/v1/tasks', query: { ...query, ring: 'w' }, headers: { host } });
  const ask = async (query = {}) => {
    await runtime.runFor(1100);
    return tasksSchema.parse((await runtime.settle(request(query).then())).json());
  };
  const command = async (search = '') => {
    const write = vi.fn();
    const api = { get: (_, query) => ask(query) };
    const code = await ringTasks.run({ api, terminal: { write }, args: [search], options: {} });
    return { code, text: write.mock.calls[0][0] };
  };
  const forecast = async (query) => {
    await runtime.runFor(1100);
    const url = '/api/v1/tasks/forecast';
    const answer = app.inject({ url, query: { ...query, ring: 'w' }, headers: { host } });
    return (await runtime.settle(answer.then())).json();
  };
  return { runtime, network, observer, workers, request, ask, command, forecast };
}

test('names the worker that runs each key, and leads with what fails', async () => {
  const task = (key) => (key === 'key-7' ? new URL('password') : forever());
  const { ask, workers, command } = await fleet(({ ring }) =>
    ring.runPerKey(KEYS, task, { balance: true }),
  );
  const view = await ask();
  expect(tasksHeadline(view)).toBe('24 tasks on 3 workers, 1 failing');
  expect(view.tasks[0]).toMatchObject({ key: 'key-7', lastError: 'TypeError ERR_INVALID_URL' });
  for (const { key, worker } of view.tasks) expect(worker).toBe(workers[0].tasks.owner(key).id);
  const page = await ask({ search: 'key-2', offset: '1', limit: '2' });
  expect(page).toMatchObject({ matches: 5, tasks: [{ key: 'key-20' }, { key: 'key-21' }] });
  expect(await command('failing')).toEqual({
    code: 3,
    text: expect.stringMatching(/\nkey-7 +\w +failing +TypeError.*\n$/),
  });
});

test.each([undefined, {}])(
  'shows a worker that drains after leaving (handover: %j)',
  async (handover) => {
    const { ask, workers } = await fleet(({ ring }) => ring.runPerKey(KEYS, forever, { handover }));
    await ask();
    const { length } = workers[0].tasks.owned;
    void workers[0].ring.leave();
    expect(tasksHeadline(await ask())).toBe(
      `${24 + length} tasks on 3 workers, ${length} waiting, ${length} stopping`,
    );
  },
);

test('two calls with the same keys are no duplicates, and keys that nobody runs are counted', async () => {
  const { ask } = await fleet(({ name, ring }) => {
    for (const _ of name === 'a' ? [] : [1, 2]) ring.runPerKey(KEYS, forever, { balance: true });
  });
  expect(tasksHeadline(await ask())).toBe('32 tasks on 3 workers, 16 keys without a task');
});

test('a silent worker is unknown, and so is a ring of them', async () => {
  const { ask, command, network, workers } = await fleet(({ ring }) =>
    ring.runPerKey(KEYS, forever, { balance: true }),
  );
  // Until they have handed over, the others would wait for the silent one.
  await ask();
  network.pause(workers[0].ip);
  expect(await command()).toEqual({
    code: 4,
    text: expect.stringMatching(/^16 tasks on 2 workers, 1 worker unknown\n/),
  });
  for (const { ip } of workers) network.pause(ip);
  const view = await ask();
  expect([view.hasTasks, tasksHeadline(view)]).toEqual([true, 'No worker answers']);
});

test.each([
  ['the console', ['console', 'b', 'c']],
  ['a process that waits for its id', ['a', 'b', 'c', 'a']],
])('a silent worker is unknown although %s has its name', async (_, names) => {
  const run = ({ ring }) => ring.runPerKey(KEYS, forever, { balance: true });
  const { ask, network, workers } = await fleet(run, names);
  expect(tasksHeadline(await ask())).toBe('24 tasks on 3 workers');
  network.pause(workers[0].ip);
  expect(tasksHeadline(await ask())).toBe('16 tasks on 2 workers, 1 worker unknown');
});

test('asks the workers only for a request, and once for several', async () => {
  const { runtime, observer, request } = await fleet(({ ring }) => ring.runPerKey(KEYS, forever));
  const list = vi.spyOn(portOf(observer.kv).tasks, 'list');
  await runtime.settle(Promise.all([request({}), request({ search: 'a' })]));
  await runtime.runFor(10_000);
  expect(list).toHaveBeenCalledTimes(3);
});

test('a key cannot send control characters to the terminal', async () => {
  const { command } = await fleet(({ ring }) => ring.runPerKey(['red\u001b[31m'], forever));
  const { code, text } = await command();
  expect([code, text.includes('red'), text.includes('\u001b')]).toEqual([0, true, false]);
});

test('a task that keeps timing out is failing until an attempt outlasts the last one', async () => {
  const error = new TypeError('fetch failed', { cause: { code: 'ETIMEDOUT' } });
  let attempts = 0;
  const { runtime, workers, command } = await fleet(
    ({ kv, ring }) =>
      ring.runPerKey(['hook'], async () => {
        await (++attempts > 3 ? forever() : sleep(kv.runtime, 20_000));
        throw error;
      }),
    ['a'],
  );
  await runtime.runFor(55_000);
  expect(await command()).toEqual({
    code: 3,
    text: expect.stringMatching(/hook +a +failing +TypeError ETIMEDOUT/),
  });
  expect(workers[0].tasks.list()).toMatchObject([{ state: 'running', failures: 2 }]);
  await runtime.runFor(40_000);
  expect((await command()).code).toBe(0);
});

test("finds a part of a worker's name, and only one worker for its whole name", async () => {
  const run = ({ ring }) => ring.runPerKey(KEYS, forever, { balance: true });
  const { ask } = await fleet(run, ['pod-1', 'pod-10', 'other']);
  expect((await ask({ search: 'pod' })).matches).toBe(16);
  expect((await ask({ search: 'pod-1' })).matches).toBe(8);
});

test('a dead worker whose keys all run elsewhere is not unknown', async () => {
  const { runtime, command, workers } = await fleet(({ ring }) => ring.runPerKey(KEYS, forever));
  await runtime.settle(workers[0].kv.close());
  await runtime.runFor(65_000);
  expect(await command()).toEqual({
    code: 5,
    text: expect.stringMatching(/^24 tasks on 2 workers, 1 worker dead\n/),
  });
});

test('says so if the console has not joined', async () => {
  const cluster = new SimCluster();
  const observer = cluster.add('console', {
    config: { ring: { mode: 'observer' } },
  });
  void observer.start();
  await cluster.runtime.runFor(5000);
  const app = await pagesOf(observer, cluster).ready();
  const get = async () => (await app.inject({ url: '/api/v1/tasks', headers: { host } })).json();
  const write = vi.fn();
  expect(await ringTasks.run({ api: { get }, terminal: { write }, args: [], options: {} })).toBe(4);
  expect(write.mock.calls[0][0]).toMatch(/has not joined.*lead to this node only/);
});

test.each([
  [6, { balance: true, maxTasks: 2 }],
  [6, { balance: true }],
  [24, { balance: true, maxTasks: 12 }],
  [24, { maxTasks: 9 }],
  [24, {}],
])('the forecast for %d keys with %j equals a real removal', async (size, options) => {
  const task = (_, { signal }) => new Promise((end) => signal.addEventListener('abort', end));
  const { runtime, ask, forecast, workers } = await fleet(({ ring }) =>
    ring.runPerKey(KEYS.slice(0, size), task, options),
  );
  const before = new Map((await ask()).tasks.map(({ key, worker }) => [key, worker]));
  const predicted = await forecast({ type: 'remove', id: 'a' });
  await runtime.settle(workers[0].ring.leave());
  await runtime.runFor(10_000);
  const { tasks, states } = await ask();
  const running = tasks.filter(({ state }) => state === 'running');
  const moved = running.filter(({ key, worker }) => before.get(key) !== worker).length;
  const unserved = states.unserved ?? 0;
  expect(predicted).toEqual({ workers: 2, tasks: size, moved, unserved, isExact: true });
  expect(forecastWords({ type: 'remove' }, predicted).isBad).toBe(unserved > 0);
});

test('the forecast says "at least" while a worker is silent, and knows when none would be left', async () => {
  const { ask, forecast, network, runtime, workers } = await fleet(
    ({ ring }) => ring.runPerKey(KEYS, forever, { balance: true }),
    ['a', 'b'],
  );
  const change = { type: 'remove', id: 'a' };
  const headline = async () => forecastWords(change, await forecast(change)).headline;
  await ask();
  const { length } = workers[0].tasks.owned;
  network.pause(workers[1].ip);
  expect(await headline()).toBe(`At least ${length} of 24 tasks move to other workers`);
  // Behind a paused link its timers still run, and would rejoin it.
  network.kill(workers[1].ip);
  await runtime.runFor(70_000);
  expect(await headline()).toBe('No worker would be left');
  expect((await forecast({ type: 'remove', id: 'x' })).status).toBe(404);
});

test('dead workers leave the tasks degraded, also after the ring has dropped them', async () => {
  const { runtime, ask, command, network, workers } = await fleet(({ ring }) =>
    ring.runPerKey(KEYS, forever),
  );
  for (const { ip } of workers.slice(1)) network.kill(ip);
  await runtime.runFor(70_000);
  expect([tasksVerdict(await ask()), (await command()).code]).toEqual(['Degraded', 5]);
  await runtime.runFor(400_000);
  expect((await command()).code).toBe(5);
  const view = await ask();
  expect([tasksVerdict(view), tasksHeadline(view)]).toEqual([
    'Degraded',
    '24 tasks on 1 worker, 2 workers missing',
  ]);
});

test.each(['docs', 'blog', 'shop', 'news'])(
  'the forecast for one more worker is an average, also for the single key %s',
  async (key) => {
    const { ask, forecast } = await fleet(({ ring }) => ring.runPerKey([key], forever));
    await ask();
    expect(await forecast({ type: 'add' })).toMatchObject({ tasks: 1, moved: 1, isExact: false });
  },
);
