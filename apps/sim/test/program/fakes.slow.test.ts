import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { search, simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

const CLIENT = `import { insert, version } from 'db';
  export async function write(row = {}) {
    const from = Date.now();
    return [await insert(row).catch(({ code }) => code), Math.round((Date.now() - from) / 1000), version()];
  }`;

async function start(insertInto = (rows: unknown[]) => async (row: unknown) => rows.push(row)) {
  const rows: unknown[] = [];
  const db = { insert: insertInto(rows), version: () => 7 };
  const sim = await simulate({ program: program(CLIENT), replace: { db } });
  return {
    sim,
    rows,
    write: (name: string, ...row: unknown[]) => sim.replica(name).call('write', ...row),
  };
}

test('a fake that is down rejects calls, which have no effect', async () => {
  const { sim, rows, write } = await start();
  sim.breakFake('db', 'down');
  expect([await write('node-0'), rows]).toEqual([['ECONNREFUSED', 0, 7], []]);
  sim.heal();
  expect(await write('node-0')).toEqual([1, 0, 7]);
});

test('a function that is not known to return a promise has its effect once, and loses its answer', async () => {
  const { sim, rows, write } = await start((all) => (row) => Promise.resolve(all.push(row)));
  sim.breakFake('db', 'down');
  expect([await write('node-0'), await write('node-0')]).toEqual([
    ['ECONNRESET', 0, 7],
    ['ECONNREFUSED', 0, 7],
  ]);
  expect(rows).toHaveLength(1);
});

test('a slow fake answers late', async () => {
  const { sim, write } = await start();
  sim.breakFake('db', 'slow', { delay: '3s' });
  expect(await write('node-0')).toEqual([1, 3, 7]);
});

test('a partition holds the calls of some replicas until it heals', async () => {
  const { sim, write } = await start();
  const fault = sim.breakFake('db', 'partition', { replicas: 'node-0' });
  const held = write('node-0');
  expect(await write('node-1')).toEqual([1, 0, 7]);
  await sim.advance('9s');
  fault.heal();
  expect(await held).toEqual([2, 9, 7]);
  expect(() => sim.breakFake('pg', 'down')).toThrow('the option replace has db');
  expect(() => sim.breakFake('db', 'down', { delay: 1 })).toThrow('delay is for a slow fake');
});

test("a fake's arguments equal the test's literals strictly", async () => {
  const rows: unknown[] = [];
  await simulate({
    program: program(
      'import { insert } from "db"; insert({ tags: ["a"], at: new Date(0), by: new Map([[1, {}]]) });',
    ),
    replace: { db: { insert: (row: unknown) => rows.push(row) } },
    replicas: 1,
  });
  assert.deepEqual(rows, [{ tags: ['a'], at: new Date(0), by: new Map([[1, {}]]) }]);
});

test('the search finds a program that dies with its database', async () => {
  const file = program(
    'import { ping } from "db"; setTimeout(() => setInterval(ping, 1000), 1000);',
  );
  const found = search({ steps: 3 }, async ({ seed, live }) =>
    live(await simulate({ program: file, seed, replace: { db: { ping: async () => {} } } })),
  );
  await expect(found).rejects.toMatchObject({
    steps: [expect.stringContaining('fake db is down')],
  });
});
