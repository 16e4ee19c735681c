import { fileURLToPath } from 'node:url';
import { programOnRelease } from '../../interop/harness/releases.ts';
import type { Figure } from '../lib/report.ts';
import { workerFile } from '../lib/workers.ts';
import type { StateRequest } from '../workers/state.ts';
import { alternate, Fleet, HUGE, LARGE, SMALL } from './fleet.ts';

const RELEASE = 'e94de747';
const LEAST_RATIO = 0.9;
const HOT_KEYS = 16;

const ROWS: Readonly<Record<string, StateRequest>> = {
  "a rate limit's `increment`": { run: 'increment', size: SMALL, count: 3000 },
  'the same, 64 in flight': { run: 'increment', size: SMALL, count: 30_000, inFlight: 64 },
  "a sharded map's `get`": { run: 'shardedGet', size: SMALL, count: 3000 },
  "a sharded map's `set` and `take`": { run: 'setAndTake', size: SMALL, count: 1000 },
  'those two, 64 in flight': { run: 'setAndTake', size: SMALL, count: 10_000, inFlight: 64 },
  'a lock and its release': { run: 'lock', size: LARGE, count: 500 },
  'those, 64 in flight': { run: 'lock', size: LARGE, count: 5000, inFlight: 64 },
};

/** Sharded maps and locks beside the last release. Each member takes a turn, since a leader's locks are faster. */
export async function release(redis: string): Promise<Figure[]> {
  const folder = fileURLToPath(new URL('../.build', import.meta.url));
  const program = await programOnRelease(RELEASE, workerFile('state'), folder);
  using ours = await Fleet.start(redis);
  using theirs = await Fleet.start(redis, undefined, undefined, program);
  const figures: Figure[] = [];
  for (const fleet of [ours, theirs]) await fleet.askAll({ run: 'locks' });
  for (const [what, request] of Object.entries(ROWS)) {
    const inTurn = (fleet: Fleet) => async (): Promise<number> =>
      (await fleet.ask(request, 0)) + (await fleet.ask(request, 1)) + (await fleet.ask(request, 2));
    const [now = 0, before = 0] = await alternate([ours, theirs].map(inTurn));
    const value = before / now;
    figures.push({ what: `${what}: rate ÷ 0.1.0's`, unit: '×', value, atLeast: LEAST_RATIO });
  }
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
