import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Simulation, simulate } from '../../src/test/index.ts';
import { program, programFiles } from './program.ts';

const texts = (sim: Simulation): string[] => sim.logs().map(({ text }) => text);

describe('a replica', () => {
  test('has its own module state, globals and environment', async () => {
    const sim = await simulate({
      program: program(`let count = 0;
        export const next = () => [++count, (globalThis.seen = (globalThis.seen ?? 0) + 1), process.env.SHARD];`),
      env: ({ index }) => ({ SHARD: `${index}` }),
    });
    await sim.replica('node-0').call('next');
    expect(await sim.replica('node-0').call('next')).toEqual([2, 2, '0']);
    expect(await sim.replica('node-1').call('next')).toEqual([1, 1, '1']);
    expect(globalThis).not.toHaveProperty('seen');
  });

  test('reads virtual time from every clock, in its time zone', async () => {
    const sim = await simulate({
      program: program(`import { setTimeout as sleep } from 'node:timers/promises';
        export async function clocks() {
          const [since, nanos] = [performance.now(), process.hrtime.bigint()];
          await sleep(60_000);
          const hour = new Intl.DateTimeFormat('en', { hour: 'numeric', hourCycle: 'h23' }).format();
          return [performance.now() - since, process.hrtime.bigint() - nanos, new Date().getHours(), hour];
        }`),
      replicas: 1,
      startAt: '2025-07-01T00:59:30Z',
      timeZone: 'Europe/Berlin',
    });
    expect(await sim.replica('node-0').call('clocks')).toEqual([60_000, 60_000_000_000n, 3, '03']);
  });

  test('draws its random numbers from the seed, and real computation does not disturb the run', async () => {
    const file =
      program(`import { pbkdf2, randomBytes, randomInt, randomUUIDv7 } from 'node:crypto';
      const digest = await crypto.subtle.digest('SHA-256', randomBytes(8));
      pbkdf2('a', 'b', 2000, 4, 'sha1', () => console.log(Date.now(), new Uint8Array(digest)[0]));
      console.log(Math.random(), crypto.randomUUID(), randomUUIDv7(), randomInt(1e9));`);
    const [first, again, other] = await Promise.all(
      [1, 1, 2].map(async (seed) => (await simulate({ program: file, seed })).record()),
    );
    expect(again).toEqual(first);
    expect(new Set(first?.logs.map(({ text }) => text)).size).toBe(6);
    expect(other?.traceSha256).not.toBe(first?.traceSha256);
  });

  test('can be TypeScript or CommonJS, and knows its own file', async () => {
    const file = programFiles({
      'app.cjs': `const { where } = require('./lib.ts');
        if (require.main === module) setInterval(() => console.log(where, __filename), 900);`,
      'lib.ts':
        'enum Kind { Lib = "lib" }\nexport const where: string = Kind.Lib + import.meta.dirname;',
    });
    expect(texts(await simulate({ program: file, replicas: 1 }))).toEqual([
      `lib${dirname(file)} ${file}`,
    ]);
  });

  test('keeps the AsyncLocalStorage context of a timer', async () => {
    const sim = await simulate({
      program: program(`import { AsyncLocalStorage } from 'node:async_hooks';
        const storage = new AsyncLocalStorage();
        for (const id of ['a', 'b']) storage.run(id, () => setTimeout(() => console.log(storage.getStore()), 5));
        setTimeout(() => storage.disable(), 10);`),
      replicas: 1,
    });
    expect(texts(sim)).toEqual(['a', 'b']);
  });

  test('exits when nothing keeps it alive, and runs nothing after process.exit()', async () => {
    const file = programFiles({
      'app.mjs': `const timer = setInterval(() => {}, 1000);
        setInterval(() => {}, 1000).unref();
        process.on('SIGTERM', async () => {
          if (process.env.HOSTNAME === 'node-0') return clearInterval(timer);
          await null;
          process.exit(3);
          console.log('after exit');
        });`,
    });
    const sim = await simulate({ program: file, replicas: 2 });
    await sim.scale(0);
    expect(sim.record().lives.map(({ end }) => end)).toEqual(['exit 0', 'exit 3']);
    expect(texts(sim)).toEqual([]);
  });
});

describe('a crash', () => {
  test.each([
    'setTimeout(() => { throw new Error("boom"); }, 50);',
    'setTimeout(async () => { await null; throw new Error("boom"); }, 50);',
    'import { Readable } from "node:stream"; new Readable().destroy(new Error("boom"));',
    'throw new Error("boom");',
  ])('fails the simulation, with its place in the source: %s', async (source) => {
    await expect(simulate({ program: program(`\n${source}`), replicas: 1 })).rejects.toThrow(
      /node-0 crashed: Error: boom\n +at .*app\.mjs:2:\d+/,
    );
  });

  test('ends only its own replica, which restarts if crashes are allowed', async () => {
    const sim = await simulate({
      program: program('export const fail = () => void Promise.reject(new Error("boom"));'),
      allowCrashes: true,
    });
    await sim.replica('node-1').call('fail');
    await sim.advance('2s');
    expect(sim.record().lives.map(({ replica, end }) => `${replica} ${end}`)).toEqual([
      'node-0 undefined',
      'node-1 uncaught exception',
      'node-2 undefined',
      'node-1 undefined',
    ]);
  });

  test("goes to the program's own handler first", async () => {
    const sim = await simulate({
      program: program(
        'process.on("unhandledRejection", (e) => console.log(e)); Promise.reject(7);',
      ),
      replicas: 1,
    });
    expect(texts(sim)).toEqual(['7']);
  });

  test('a program that ends by itself or never gets ready does not pass', async () => {
    const ends = programFiles({ 'app.mjs': 'console.log("done");' });
    await expect(simulate({ program: ends })).rejects.toThrow(/exited by itself.*\n {2}\| done/);
    const hangs = programFiles({
      'app.mjs': 'setInterval(() => {}, 1e6); await new Promise(() => {});',
    });
    await expect(simulate({ program: hangs })).rejects.toThrow('not ready after 5 minutes');
  });
});

describe('real I/O', () => {
  test.each([
    ['(await import("node:child_process")).execSync("true")', 'execSync() of node:child_process'],
    ['await fetch("https://payments.invalid/")', "replace: { 'fetch': fake }"],
    [
      'await fetch("http://db.invalid/").catch((e) => { throw e.cause; })',
      'no real host is reachable',
    ],
  ])('is refused with a way out: %s', async (source, message) => {
    await expect(simulate({ program: program(source), replicas: 1 })).rejects.toThrow(message);
  });

  test('of a package is refused under the name of that package', async () => {
    const file = program('import express from "express"; express().listen("/tmp/app.sock");');
    await expect(simulate({ program: file })).rejects.toThrow("replace: { 'express': fake }");
  });

  test('names the package that looks for a server at an address of no replica', async () => {
    const file = programFiles({
      'app.mjs': 'import { open } from "./vendor/node_modules/client/index.mjs"; open();',
      'vendor/node_modules/client/index.mjs':
        'import net from "node:net"; export const open = () => net.connect(5432, "127.0.0.1");',
    });
    await expect(simulate({ program: file })).rejects.toThrow(/ECONNREFUSED.*--replace client=/);
  });
});

describe('a fake', () => {
  const CLIENT = `import db, { Pool } from 'some-database';
    const pool = new Pool();
    pool.subscribe((count) => console.log(count));
    export const increment = async () => pool.write((await pool.read()) + 1);
    export const version = () => db.version;`;

  function database() {
    const listeners: ((count: number) => void)[] = [];
    const state = { count: 0 };
    class Pool {
      readonly #state = state;
      read = async () => this.#state.count;
      async write(count: number) {
        this.#state.count = count;
        for (const listener of listeners) listener(count);
      }
      subscribe(listener: (count: number) => void) {
        listeners.push(listener);
      }
    }
    return { state, replace: { 'some-database': { Pool, default: { version: 7 } } } };
  }

  test('is shared, and takes time, so that replicas race', async () => {
    const { state, replace } = database();
    const sim = await simulate({ program: program(CLIENT), replace });
    for (const replica of sim.replicas) await replica.call('increment');
    expect(state.count).toBe(3);
    await Promise.all(sim.replicas.map((replica) => replica.call('increment')));
    expect(state.count).toBe(4);
    expect(await sim.replica('node-0').call('version')).toBe(7);
  });

  test('calls a blocked replica back later, and a dead one never', async () => {
    const sim = await simulate({ program: program(CLIENT), replace: database().replace });
    sim.kill('node-2');
    const blocked = sim.blockEventLoop('node-1', '5s');
    await sim.replica('node-0').call('increment');
    expect(sim.logs().map(({ replica }) => replica)).toEqual(['node-0']);
    await blocked;
    await sim.advance(1);
    expect(sim.logs().map(({ replica }) => replica)).toEqual(['node-0', 'node-1']);
  });

  test("can be a file in place of the program's own, and then has virtual timers", async () => {
    const file = programFiles({
      'app.mjs': `import { next } from './db.mjs'; console.log(await next()); setInterval(() => {}, 1e6);`,
      'db.mjs': 'throw new Error("the real one");',
      'fake.mjs':
        'let n = 0; export const next = () => new Promise((done) => setTimeout(done, 60_000, ++n));',
    });
    const at = (name: string): string => join(dirname(file), name);
    const sim = await simulate({ program: file, replace: { [at('db.mjs')]: at('fake.mjs') } });
    expect(texts(sim)).toEqual(['1', '2', '3']);
  });

  test('that replaces nothing is an error', async () => {
    await expect(simulate({ program: program(''), replace: { pg: {} } })).rejects.toThrow(
      /"pg", which .* never imports/,
    );
  });
});

test.each([
  [{ replica: 3 }, 'did you mean "replicas"?'],
  [{ replicas: 10_000 }, 'use an integer from 1 to 200'],
  [{ startAt: '2025-01-01T03:00' }, 'a time with its offset'],
  [{ timeZone: 'Mars/Base' }, 'use an IANA name'],
  [{ program: 'missing.mjs' }, 'there is no file'],
  [{ program: 'package.json' }, 'is not a program'],
])('a wrong option is refused: %j', async (wrong, message) => {
  await expect(simulate({ program: program(''), ...wrong })).rejects.toThrow(message);
});

test('a log that has lost lines is not read as if it were whole', async () => {
  const sim = await simulate({ program: program('console.log("a\\nb");'), keepLogs: 4 });
  expect(() => sim.logs()).toThrow('the oldest 2 log lines are gone');
  expect(sim.record().logs.map(({ replica }) => replica.at(-1))).toEqual(['1', '1', '2', '2']);
});
