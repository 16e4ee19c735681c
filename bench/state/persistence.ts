import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Postgres } from '../../interop/harness/postgres.ts';
import { alternate } from '../lib/pair.ts';
import { startRedis } from '../lib/redis.ts';
import type { Figure } from '../lib/report.ts';
import { beside, Fleet, HUGE, LARGE } from './fleet.ts';
import type { StateRequest } from './workers/state.ts';

/** Maps with each database beside maps without one, and beside a Redis that syncs each write. */
export async function persistence(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ml-bench-'));
  const redis = await startRedis(folder);
  await using postgres = await Postgres.create();
  const url = `postgres://postgres@/postgres?host=${postgres.pool().options.host}`;
  const stores = [
    ['SQLite', join(folder, 'maps.db'), 0.3],
    ['PostgreSQL', url, 0.15],
  ] as const;
  const figures: Figure[] = [];
  for (const [name, persist, atLeast] of stores) {
    const ofStore = [
      ...(await rates(redis.address, persist, atLeast)),
      ...(await coldStarts(() => new Fleet(redis.address, persist))),
    ];
    figures.push(...ofStore.map((figure) => ({ ...figure, what: `${name}, ${figure.what}` })));
  }
  redis.stop();
  rmSync(folder, { recursive: true, force: true });
  return figures;
}

async function rates(redis: string, persist: string, atLeast: number): Promise<Figure[]> {
  using plain = await Fleet.start(redis);
  using stored = await Fleet.start(redis, persist);
  for (const fleet of [plain, stored]) await fleet.ask({ run: 'set', size: LARGE, count: LARGE });
  const share = async (request: StateRequest): Promise<number> => {
    const sides = [plain, stored].map((fleet) => () => fleet.ask(request));
    const [without = 0, withStore = 0] = await alternate(sides);
    return without / withStore;
  };
  const get = await share({ run: 'get', size: LARGE, count: LARGE });
  const set = await share({ run: 'set', size: LARGE, count: 10_000 });
  const acknowledged = await alternate(
    (['setReplicated', 'hset'] as const).map(
      (run) => () => stored.ask({ run, size: LARGE, count: 3000, inFlight: 64 }),
    ),
  );
  return [
    { what: '`get`: rate ÷ that without a store', unit: '×', value: get, atLeast: 0.9 },
    { what: '`set`: rate ÷ that without a store', unit: '×', value: set },
    ...beside(
      '`set` with `waitForReplicas`, `HSET`, 64 in flight',
      acknowledged,
      atLeast,
      'writes',
    ),
  ];
}

/** The store holds 100,000 items. The first member to load them fills it up to a million. */
async function coldStarts(empty: () => Fleet): Promise<Figure[]> {
  const start = async (size: number, fill: number): Promise<readonly [number, number]> => {
    using fleet = empty();
    await fleet.addMember();
    const times = [
      await fleet.ask({ run: 'catchUp', size }),
      await fleet.ask({ run: 'longestTurn' }),
    ] as const;
    if (fill > 0) await fleet.ask({ run: 'set', size: fill, count: fill });
    return times;
  };
  const [largeMs, turnMs] = await start(LARGE, HUGE - LARGE);
  const [hugeMs] = await start(HUGE - LARGE, 0);
  return [
    { what: 'a cold start', unit: 'ms', value: largeMs, atMost: 2000, limit: 'starts' },
    {
      what: 'longest event-loop turn meanwhile',
      unit: 'ms',
      value: turnMs,
      atMost: 50,
      limit: 'starts',
    },
    {
      what: 'time per item at 1,000,000 ÷ at 100,000',
      unit: '×',
      value: hugeMs / 10 / largeMs,
      atMost: 2,
    },
  ];
}
