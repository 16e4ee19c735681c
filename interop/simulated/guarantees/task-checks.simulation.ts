import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { GuaranteeWatch } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';
import { simulate } from '../../../apps/sim/src/test/index.ts';
import { internalsOf } from '../../../apps/sim/src/world/program/simulation.ts';
import { mlSim } from '../../../apps/sim/test/ml-sim.ts';
import { program } from '../../../apps/sim/test/program/program.ts';
import { OPTION_RULES } from './option-rules.ts';

const ONE_TASK = 'without a fault, each key has one task';
const FAILOVER = 'the keys of a crashed or cut-off instance get tasks in time';
const OWN_KEYS = 'an instance runs the tasks of the keys that it owns, and no others';
const IN_ORDER = 'without a fault, a task starts only after the last task of its key has ended';
const SHUT_DOWN = 'await kv.shutdown() on SIGTERM';
const IGNORES_ABORT = 'ring.runPerKey(keys, () => new Promise(() => {}));';

const worker = (body) =>
  program(`
    import { setTimeout as sleep } from 'node:timers/promises';
    import { joinKv } from '@ml/kv/node';
    import { joinRing } from '@ml/ring';
    const kv = await joinKv({ join: 'dns+workers:7946', secret: 'plaintext' });
    const ring = await joinRing({ kv, name: 'workers' });
    const keys = Array.from({ length: 24 }, (_, at) => at + '-shard');
    const poll = (key, { signal }) => sleep(1e9, undefined, { signal });
    const drain = (ms) => (key, context) => poll(key, context).catch(() => sleep(ms));
    const isFirst = kv.identity.id.endsWith('0');
    let stop = () => kv.shutdown({ timeoutMs: 3000 });
    process.once('SIGTERM', () => stop().then(() => process.exit()));
    ${body}`);

async function run(body, ...flags) {
  const file = worker(body);
  const html = `--html=${join(dirname(file), 'report.html')}`;
  const { code, out } = await mlSim(['run', file, html, ...flags]);
  const warnings = out.match(/(?<=^WARN {2})(?!No).*/gm) ?? [];
  return { code, out, warnings, failed: out.match(/(?<=^FAIL {2}).*/gm) ?? [] };
}

test.each([
  [
    'has several calls for the same keys',
    `for (const balance of [isFirst, !isFirst])
       ring.runPerKey(keys.values(), poll, { balance, handover: { name: String(balance) } });
     ring.runPerKey([], () => {}).setKeys(keys.values());`,
  ],
  [
    'takes its keys from the store',
    `for (const key of keys) await kv.values().setDefault(key, 1);
     ring.runPerKey(kv.values(), poll, { balance: true });`,
  ],
])('a worker that %s passes', async (_, body) => {
  const { code, out, failed, warnings } = await run(body);
  expect([code, failed, warnings], out).toEqual([0, [], []]);
  expect(out).toContain(`ok    ${ONE_TASK}`);
});

test.each([
  ['ignores aborts', IGNORES_ABORT, [ONE_TASK, OWN_KEYS]],
  ['balances on one replica only', 'ring.runPerKey(keys, poll, { balance: isFirst });', [ONE_TASK]],
  [
    'stops its tasks long before it leaves',
    `const tasks = ring.runPerKey(keys, poll);
     stop = () => tasks.close().then(() => sleep(5000)).then(() => kv.shutdown());`,
    [ONE_TASK],
  ],
  [
    'overlooks expired heartbeats',
    `const tables = ring.ring.ownerTables.bind(ring.ring);
     ring.ring.ownerTables = async function* (signal) {
       for await (const table of tables(signal))
         if (table.candidates().length === ring.ring.instances.length) yield table;
     };
     ring.runPerKey(keys, poll);`,
    [FAILOVER, OWN_KEYS],
  ],
])('a worker that %s fails', async (_, body, checks) => {
  const { code, failed } = await run(body);
  expect([code, failed]).toEqual([1, expect.arrayContaining(checks)]);
});

test('a task may drain until handover.timeoutMs, which the failure names', async () => {
  const body = (options) =>
    `stop = () => kv.shutdown(); ring.runPerKey(keys, drain(3000), ${options});`;
  const hasty = await run(body('{ handover: { timeoutMs: 500 } }'));
  expect([hasty.code, hasty.out]).toEqual([1, expect.stringContaining('raise handover.timeoutMs')]);
  const { code, out, warnings } = await run(body('{}'));
  expect([code, warnings, out]).toEqual([0, [], expect.stringContaining(`ok    ${IN_ORDER}`)]);
});

test('a handover that does not wait fails, although it overlaps for less than a sample', async () => {
  const { failed } = await run(`
    kv[Symbol.for('@ml/kv port')].tasks.hold = () => ({ acquire: (go) => go(), waitingFor: () => [], [Symbol.dispose]() {} });
    ring.runPerKey(keys, drain(50));`);
  expect(failed).toEqual([IN_ORDER]);
});

const CLOSES_WITHOUT_LEAVING = 'stop = () => ring.close().then(() => kv.close());';

test.each([
  ['is removed and added again', '{}'],
  ['moves away and back', '{ balance: true }'],
])('the wait for a silent member starts anew if a key %s between samples', async (_, options) => {
  const { code, out, failed } = await run(`${CLOSES_WITHOUT_LEAVING}
    const tasks = ring.runPerKey(keys, poll, ${options});
    const flicker = async () => {
      await sleep(2000 - (Date.now() % 2000) + 100);
      tasks.setKeys(keys.slice(12));
      await sleep(10);
      tasks.setKeys(keys);
      flicker();
    };
    flicker();`);
  expect([code, failed], out).toEqual([0, []]);
});

test('a handover that waits too long for a silent member fails', async () => {
  const { out, failed } = await run(`${CLOSES_WITHOUT_LEAVING}
    const hold = kv[Symbol.for('@ml/kv port')].tasks.hold.bind(kv[Symbol.for('@ml/kv port')].tasks);
    kv[Symbol.for('@ml/kv port')].tasks.hold = (request) => {
      let delayMs = 0;
      const held = hold({ ...request, onPassedOver: () => (delayMs = 2000) });
      return { ...held, acquire: (go) => held.acquire(() => setTimeout(go, delayMs)) };
    };
    ring.runPerKey(keys, poll);`);
  expect([failed, out]).toEqual([
    [ONE_TASK],
    expect.stringContaining('waited for a silent member'),
  ]);
});

test("a slow handover counts towards the time for a crashed instance's keys", async () => {
  const { failed } = await run(`
    const hold = kv[Symbol.for('@ml/kv port')].tasks.hold.bind(kv[Symbol.for('@ml/kv port')].tasks);
    kv[Symbol.for('@ml/kv port')].tasks.hold = (request) => {
      const isFailover = ring.ring.instances.some(({ addr }) => request.hasExpired(addr));
      const held = hold(request);
      return { ...held, acquire: (go) => held.acquire(() => setTimeout(go, isFailover ? 12_000 : 0)) };
    };
    ring.runPerKey(keys, poll, { balance: true });`);
  expect(failed).toContain(FAILOVER);
});

test('a worker that replaces its call passes, with a warning that it exits without leaving', async () => {
  const { code, out, warnings } = await run(`
    stop = async () => {};
    const renew = () => sleep(7000, ring.runPerKey(keys, poll)).then((tasks) => tasks.close()).then(renew);
    renew();`);
  expect([code, warnings], out).toEqual([0, [expect.stringContaining(SHUT_DOWN)]]);
  expect(out).toContain(`ok    ${ONE_TASK}`);
});

test('a worker without a handler for SIGTERM gets that warning too', async () => {
  const { warnings } = await run(
    "process.removeAllListeners('SIGTERM'); ring.runPerKey(keys, poll);",
  );
  expect(warnings).toContainEqual(expect.stringContaining(SHUT_DOWN));
});

test('--no-task-checks turns the checks off, and says so', async () => {
  const { code, out } = await run(IGNORES_ABORT, '--no-task-checks');
  expect([code, out]).toEqual([0, expect.stringContaining('WARN  No task was checked')]);
});

test.each([
  ['keys, (key) => new URL(key)', /^Tasks keep throwing: .*Invalid URL/],
  ['keys, poll, { maxTasks: 5 }', /^maxTasks left keys unserved/],
  ['keys.slice(isFirst ? 12 : 0), poll', /^Keys that not every replica was given/],
  ['keys.slice(isFirst ? 12 : 0), poll, { balance: true }', /^Keys that not every replica/],
])('runPerKey(%s) is only reported', async (args, warning) => {
  const { code, out, warnings } = await run(`ring.runPerKey(${args});`);
  expect([code, warnings], out).toEqual([0, [expect.stringMatching(warning)]]);
});

test("the search's rules catch options that have no effect, and a stale value", async () => {
  const file = worker(`
    ring.stored = new Map(keys.map((key) => [key, 'new']));
    ring.running = new Map();
    ring.runPerKey(keys, (key, context) => {
      ring.running.set(key, 'old');
      return poll(key, context).finally(() => ring.running.delete(key));
    });`);
  const sim = await simulate({ program: file });
  for (const { process } of internalsOf(sim).fleet.running)
    for (const [call] of process.joins.rings[0].tasks.values())
      Object.assign(call.options, { balance: true, maxTasks: 2 });
  const { violations } = new GuaranteeWatch(sim, OPTION_RULES);
  await sim.advance('5s');
  expect([...violations.keys()]).toEqual(OPTION_RULES);
});
