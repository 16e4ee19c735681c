import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Postgres } from '../../interop/harness/postgres.ts';
import { workerFile, workerOnRelease } from '../lib/compile.ts';
import { alternate } from '../lib/pair.ts';
import type { Figure } from '../lib/report.ts';
import { Fleet, HUGE, LARGE, PROCESSES, SMALL } from './fleet.ts';
import type { StateRequest } from './workers/state.ts';

const RELEASE = 'e94de747';
const WORKER = 'state/workers/state';
const LEAST_RATIO = 0.9;
const HOT_KEYS = 16;
const LONE_LOCK = 'a lock and its release';
const LONE_LOCK_RATIO = 1.5;

const ROWS: Readonly<Record<string, StateRequest>> = {
  '`set` with `waitForReplicas`': { run: 'setReplicated', size: SMALL, count: 1000 },
  "a rate limit's `increment`": { run: 'increment', size: SMALL, count: 3000 },
  'the same, 64 in flight': { run: 'increment', size: SMALL, count: 30_000, inFlight: 64 },
  "a sharded map's `get`": { run: 'shardedGet', size: SMALL, count: 3000 },
  "a sharded map's `set` and `take`": { run: 'setAndTake', size: SMALL, count: 1000 },
  'those two, 64 in flight': { run: 'setAndTake', size: SMALL, count: 10_000, inFlight: 64 },
  [LONE_LOCK]: { run: 'lock', size: LARGE, count: 500 },
  'those, 64 in flight': { run: 'lock', size: LARGE, count: 5000, inFlight: 64 },
};

const STORED_ROWS: Readonly<Record<string, StateRequest>> = {
  '`get`': { run: 'get', size: LARGE, count: LARGE },
  '`set`': { run: 'set', size: LARGE, count: 10_000 },
  '`set` with `waitForReplicas`, 64 in flight': {
    run: 'setReplicated',
    size: LARGE,
    count: 3000,
    inFlight: 64,
  },
};

async function ratio(what: string, sides: readonly (() => Promise<number>)[]): Promise<Figure> {
  const [now = 0, before = 0] = await alternate(sides);
  const atLeast = what === LONE_LOCK ? LONE_LOCK_RATIO : LEAST_RATIO;
  return { what: `${what}: rate ÷ 0.1.0's`, unit: '×', value: before / now, atLeast };
}

/** Maps, sharded maps and locks beside 0.1.0. Each member takes a turn, since a leader's locks are faster. */
export async function release(redis: string): Promise<Figure[]> {
  const program = await workerOnRelease(RELEASE, WORKER);
  using ours = await Fleet.start(redis);
  using theirs = await Fleet.start(redis, undefined, program);
  const figures: Figure[] = [];
  for (const fleet of [ours, theirs]) await fleet.askAll({ run: 'locks' });
  for (const [what, request] of Object.entries(ROWS)) {
    const inTurn = (fleet: Fleet) => async (): Promise<number> => {
      let sum = 0;
      for (let at = 0; at < PROCESSES; at += 1) sum += await fleet.ask(request, at);
      return sum;
    };
    figures.push({ ...(await ratio(what, [ours, theirs].map(inTurn))), limit: 'writes' });
  }
  return figures;
}

/** Maps with each database beside 0.1.0. */
export async function releaseWithStores(redis: string): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ml-bench-'));
  const programs = { ours: workerFile(WORKER), theirs: await workerOnRelease(RELEASE, WORKER) };
  await using postgres = await Postgres.create();
  for (const side in programs) await postgres.pool().query(`CREATE DATABASE ${side}`);
  const stores: Readonly<Record<string, (side: string) => string>> = {
    SQLite: (side) => join(folder, `${side}.db`),
    PostgreSQL: (side) => `postgres://postgres@/${side}?host=${postgres.pool().options.host}`,
  };
  const figures: Figure[] = [];
  for (const [name, persistOf] of Object.entries(stores)) {
    const sides = Object.entries(programs).map(
      ([side, program]) => [redis, persistOf(side), program] as const,
    );
    const fleets = await Promise.all(sides.map((side) => Fleet.start(...side)));
    for (const fleet of fleets) await fleet.ask({ run: 'set', size: LARGE, count: LARGE });
    for (const [what, request] of Object.entries(STORED_ROWS))
      figures.push(
        await ratio(
          `${name}, ${what}`,
          fleets.map((fleet) => () => fleet.ask(request)),
        ),
      );
    for (const fleet of fleets) fleet[Symbol.dispose]();
    const coldStarts = sides.map((side) => async (): Promise<number> => {
      using fleet = new Fleet(...side);
      await fleet.addMember();
      return await fleet.ask({ run: 'catchUp', size: LARGE });
    });
    figures.push(await ratio(`${name}, a cold start`, coldStarts));
  }
  rmSync(folder, { recursive: true, force: true });
  return figures;
}

/** All members write to a few keys. Each `setAndTake` is two operations. */
export async function hotKeys(redis: string): Promise<Figure[]> {
  using fleet = await Fleet.start(redis);
  const heapAfter = async (operations: number): Promise<number[]> => {
    const count = Math.ceil(operations / 6);
    await fleet.askAll({ run: 'setAndTake', size: HOT_KEYS, count, inFlight: 64 });
    return await fleet.askAll({ run: 'heapBytes' });
  };
  const before = await heapAfter(LARGE);
  const after = await heapAfter(HUGE);
  const value = Math.max(...after.map((bytes, at) => bytes - (before[at] ?? 0))) / HUGE;
  return [
    { what: 'heap left by each of 1,000,000 writes to 16 keys', unit: 'B', value, atMost: 1 },
  ];
}
