import { once as nextEvent } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import type pg from 'pg';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../harness/ports.ts';
import { Postgres } from '../harness/postgres.ts';

let postgres: Postgres;
let admin: pg.Pool;

beforeAll(async () => {
  postgres = await Postgres.create();
  admin = postgres.pool();
});
afterAll(() => postgres[Symbol.asyncDispose]());

async function member(
  label: string,
  { pool = admin, join = [] as string[], leaseMs = 10_000 } = {},
) {
  const cluster = await joinCluster({ label, join, host: '127.0.0.1', port: 0, log: false });
  onTestFinished(() => cluster.close());
  return { cluster, locks: cluster.locks({ store: postgresStore(pool), leaseMs }) };
}

test('through PgBouncer and a crash of the database, there is one holder and tokens only grow', async () => {
  const connectionString = await postgres.bouncer({ address: '127.0.0.1' }, await freePort());
  const pool = postgres.pool({ connectionString });
  const first = await member('turns', { pool });
  const join = [first.cluster.address];
  // The third does not know the others.
  const members = [first, await member('turns', { pool, join }), await member('turns', { pool })];
  const name = "o'$1 \\ 😀";
  const tokens: number[] = [];
  const holders = new Set<AbortSignal>();
  let overlaps = 0;
  const takeTurns = async ({ locks }: typeof first) => {
    for (let turn = 0; turn < 4; turn += 1) {
      await locks.request(name, async ({ signal, token = Number.NaN }) => {
        overlaps += [...holders].filter(({ aborted }) => !aborted).length;
        holders.add(signal);
        if (tokens.push(token) === 10) await postgres.crash().then(() => postgres.start());
        await sleep(2);
      });
    }
  };
  await Promise.all([...members, ...members].map(takeTurns));
  expect(overlaps).toBe(0);
  expect(new Set(tokens).size).toBe(24);
  expect(tokens).toEqual(tokens.toSorted((one, other) => one - other));
  expect((await admin.query('SELECT FROM ml_locks')).rowCount).toBe(0);
});

test('a holder that loses the database aborts before the next one gets the lock', async () => {
  let isCut: boolean = false;
  const cuttable = { query: (config) => (isCut ? new Promise(() => {}) : admin.query(config)) };
  const one = await member('cut', { pool: cuttable as pg.Pool, leaseMs: 4000 });
  const other = await member('cut', { leaseMs: 4000 });
  const held = await one.locks.acquire('a');
  await sleep(5000);
  expect(await other.locks.acquire('a', { ifAvailable: true })).toBeNull();
  const aborted = nextEvent(held.signal, 'abort');
  isCut = true;
  const next = await other.locks.acquire('a');
  expect([held.signal.aborted, Number(next.token) > Number(held.token)]).toEqual([true, true]);
  await aborted;
});

test('jobs, locks and maps go on while the program holds its only connection', async () => {
  await admin.query('CREATE SCHEMA own');
  const pool = postgres.pool({ max: 1 });
  pool.on('connect', (client) => void client.query('SET search_path = own'));
  const store = postgresStore(pool);
  const busy = await pool.connect();
  onTestFinished(() => busy.release());
  const cluster = await joinCluster({ host: '127.0.0.1', port: 0, persist: store, log: false });
  onTestFinished(() => cluster.close());
  let wasAborted = true;
  await cluster.once({ store, leaseMs: 4000 }).run('report', new Date(), async ({ signal }) => {
    await cluster.locks({ store }).request('a', () => sleep(5000));
    await cluster.map('m').set('a', 1, { waitForReplicas: true });
    wasAborted = signal.aborted;
  });
  expect([wasAborted, (await admin.query('SELECT FROM own.ml_maps')).rowCount]).toEqual([false, 1]);
});

test('a query that is given up ends in the server', async () => {
  const store = postgresStore(postgres.pool({ application_name: 'waiter' }), { table: 'locked' });
  const sweep = () => store.sweep({ label: '', runner: '' });
  await sweep();
  const blocker = await admin.connect();
  onTestFinished(() => blocker.release(true));
  await blocker.query('BEGIN; LOCK TABLE locked');
  await expect(sweep()).rejects.toThrow('timeout');
  const waiting =
    "SELECT FROM pg_stat_activity WHERE application_name = 'waiter' AND state = 'active'";
  await expect.poll(async () => (await admin.query(waiting)).rowCount, { timeout: 20_000 }).toBe(0);
});

test('ifAvailable refuses no free lock, however many callers try', async () => {
  const members = await Promise.all([1, 2, 3].map(() => member('tries')));
  const calls: Promise<{ from: number; to: number; isGranted: boolean }>[] = [];
  for (let turn = 0; turn < 200; turn += 1) {
    for (const { locks } of members) {
      const from = performance.now();
      const call = locks.request(
        'refresh',
        { ifAvailable: true },
        (lock) => lock && sleep(5, true),
      );
      calls.push(call.then((result) => ({ from, to: performance.now(), isGranted: !!result })));
    }
    await sleep(2);
  }
  const ended = await Promise.all(calls);
  const granted = ended.filter(({ isGranted }) => isGranted);
  const overlaps = (call) => granted.some(({ from, to }) => from <= call.to && to >= call.from);
  expect(ended.filter((call) => !overlaps(call))).toEqual([]);
});

test("a job name beyond the database's encoding stops no other job", async () => {
  await admin.query("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
  const store = postgresStore(postgres.pool({ database: 'latin' }));
  const terms = { at: 1, atMostOnce: false, noOverlap: false, maxAttempts: 2, leaseMs: 9000 };
  const claims = ['😀', 'café'].map((job) => ({ job, ...terms }));
  const runs = await store.claim({ label: '', runner: 'a' }, claims);
  expect(runs.map(({ job }) => job)).toEqual(['café']);
  expect(store.checkName('😀')).toContain('encoding');
});

test('catchUp makes up the last run that was missed while all were down', async () => {
  let starts = 0;
  const hour = 3_600_000;
  const life = async (work: (once) => unknown) => {
    const { cluster } = await member('catch up');
    await work(cluster.once({ store: postgresStore(admin) }));
    await cluster.shutdown();
  };
  const lastDue = Math.floor(Date.now() / (24 * hour)) * 24 * hour;
  await life((once) => once.run('daily', new Date(), () => {}));
  await admin.query("UPDATE ml_runs SET due = $1 WHERE job = 'daily'", [
    new Date(lastDue - 72 * hour),
  ]);
  await life(async (once) => {
    once.every('daily', 24 * hour, () => (starts += 1), { catchUp: true });
    await expect.poll(() => starts, { timeout: 20_000 }).toBe(1);
  });
});

test('a process holds 10,000 locks, and is refused more until it releases one', async () => {
  const { locks } = await member('many', { leaseMs: 60_000 });
  const held = await Promise.all(Array.from({ length: 10_000 }, (_, at) => locks.acquire(`${at}`)));
  await expect(locks.acquire('more')).rejects.toMatchObject({ name: 'LockError' });
  await held[0].release();
  expect(await locks.request('more', () => 'granted')).toBe('granted');
});
