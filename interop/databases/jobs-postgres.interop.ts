import { once as nextEvent } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type JobStore, joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { Postgres } from '../harness/postgres.ts';
import { JobFleet } from '../processes/jobs/job-fleet.ts';
import { STORE_LEASE_MS } from '../processes/jobs/run-line.ts';

type Claim = Parameters<JobStore['claim']>[1][number];

const SOON = { timeout: 60_000, interval: 100 };
let postgres: Postgres;
let admin: pg.Pool;

beforeAll(async () => {
  await goBinary('faultnet');
  postgres = await Postgres.create();
  admin = postgres.pool();
}, BUILD_LIMIT_MS);
afterAll(() => postgres[Symbol.asyncDispose]());

function claim(more: Partial<Claim> = {}): Claim {
  const terms = { atMostOnce: false, noOverlap: false, maxAttempts: 2, leaseMs: 600_000 };
  return { job: 'backup', at: 1_700_000_000_123, ...terms, ...more };
}

describe.each(['read committed', 'serializable'])('at isolation level %s', (level) => {
  const table = level.replace(' ', '_');
  const scope = (label: string, runner = 'a') => ({ label, runner });
  let store: JobStore;
  beforeAll(() => {
    const options = `-c default_transaction_isolation=${level.replace(' ', '\\ ')}`;
    store = postgresStore(postgres.pool({ options }), { table });
  });

  /** Six processes claim at once, and repeat after a failure as they would. Returns the grants. */
  async function race(label: string, claims: (runner: number) => readonly Claim[]) {
    const answers = [0, 1, 2, 3, 4, 5].map(async (runner) => {
      const ask = () => store.claim(scope(label, `p${runner}`), claims(runner));
      return await ask().catch(ask).catch(ask);
    });
    const rows = (await Promise.all(answers)).flat();
    return rows.filter(({ isWritten, state }) => isWritten && state === 'running');
  }

  async function expire(label: string) {
    await admin.query(`UPDATE ${table} SET expires = now() WHERE label = $1`, [label]);
    return await store.sweep(scope(label));
  }

  test('each attempt has one winner and a greater token, up to maxAttempts', async () => {
    const claims = Array.from({ length: 50 }, (_, i) => claim({ job: `job ${i}` }));
    const first = await race('race', () => claims);
    expect(first).toHaveLength(50);
    await store.sweep(scope('race'));
    expect(await store.claim(scope('race', 'late'), claims)).not.toContainEqual(
      expect.objectContaining({ isWritten: true }),
    );
    await expire('race');
    const second = await race('race', () => claims);
    expect(second.map(({ attempt }) => attempt)).toEqual(Array(50).fill(2));
    const tokens = (runs: typeof first) => runs.map(({ token }) => token ?? Number.NaN);
    expect(Math.min(...tokens(second))).toBeGreaterThan(Math.max(...tokens(first)));
    expect((await expire('race')).map(({ state }) => state)).toEqual(Array(50).fill('lost'));
    expect(await race('race', () => claims)).toEqual([]);
  });

  test('a stale token neither renews nor fails a run', async () => {
    const stale = await store.claim(scope('stale'), [claim()]);
    await expire('stale');
    const current = await store.claim(scope('stale'), [claim()]);
    expect(await store.renew(scope('stale'), stale)).toEqual([]);
    const failed = stale.map((run) => ({ ...run, outcome: 'failed' as const }));
    expect(await store.report(scope('stale'), failed)).toEqual([]);
    expect(await store.renew(scope('stale'), current)).toEqual([current[0]?.token]);
  });

  test('a superseded attempt that succeeds is recorded with its own start', async () => {
    const [first] = await store.claim(scope('late'), [claim()]);
    await expire('late');
    await store.claim(scope('late'), [claim()]);
    const report = { ...first, startedAt: first.startedAt - 60_000, outcome: 'succeeded' as const };
    expect(await store.report(scope('late'), [report])).toMatchObject([
      { state: 'succeeded', attempt: 1, startedAt: report.startedAt },
    ]);
  });

  test('an atMostOnce run is not claimed again', async () => {
    await race('strict', () => [claim({ atMostOnce: true })]);
    expect(await expire('strict')).toMatchObject([{ state: 'lost' }]);
    expect(await race('strict', () => [claim()])).toEqual([]);
  });

  test('of racing runs of a noOverlap job, one starts and the others are skipped', async () => {
    expect(await race('overlap', (at) => [claim({ at, noOverlap: true })])).toHaveLength(1);
    await expire('overlap');
    expect(await race('overlap', () => [claim({ at: 6, noOverlap: true })])).toHaveLength(1);
    const restarts = await store.claim(
      scope('overlap'),
      [0, 1, 2, 3, 4, 5].map((at) => claim({ at, noOverlap: true })),
    );
    expect(restarts.map(({ state }) => state).sort()).toEqual([
      'interrupted',
      ...Array(5).fill('skipped'),
    ]);
  });

  test('pruning keeps open runs, a day of records and the last ten of a job', async () => {
    const claims = Array.from({ length: 15 }, (_, at) => claim({ at }));
    const runs = await store.claim(scope('prune'), claims);
    const reports = runs.slice(1).map((run) => ({ ...run, outcome: 'succeeded' as const }));
    await store.report(scope('prune'), reports);
    const left = async (age: string) => {
      const where = "WHERE label = 'prune'";
      await admin.query(`UPDATE ${table} SET ended = now() - $1::interval ${where}`, [age]);
      await store.prune(scope('prune'));
      return (await admin.query(`SELECT FROM ${table} ${where}`)).rowCount;
    };
    expect([await left('23 hours'), await left('2 days'), await left('40 days')]).toEqual([
      15, 11, 1,
    ]);
  });
});

test('a run is remembered across a restart of the whole cluster, whatever its name', async () => {
  const due = new Date();
  const job = `it's a "job"; -- \\ $1 ü`;
  const answers: boolean[] = [];
  for (let life = 0; life < 2; life++) {
    await using cluster = await joinCluster({ host: '127.0.0.1', port: 0, label: 'restart' });
    const once = cluster.once({ store: postgresStore(admin) });
    answers.push(await once.run(job, due, ({ token }) => expect(token).toBeGreaterThan(0)));
    await expect(once.run('\0', due, () => {})).rejects.toThrow('NUL');
    await cluster.leave();
    expect(await postgresStore(admin).history({ label: 'restart', runner: '' }, job)).toHaveLength(
      1,
    );
  }
  expect(answers).toEqual([true, false]);
  await using cluster = await joinCluster({ host: '127.0.0.1', port: 0, label: 'restart' });
  const history = await cluster.once({ store: postgresStore(admin) }).history();
  expect(history).toMatchObject([{ job, due, outcome: 'succeeded', attempt: 1 }]);
});

test('a process with the store yields to a quorum, and takes over when that has left', async () => {
  const options = { host: '127.0.0.1', port: 0, label: 'switch', log: false } as const;
  await using before = await joinCluster(options);
  await using after = await joinCluster({ ...options, join: before.address });
  const quorum = before.once({ voters: 1 });
  const store = after.once({ store: postgresStore(admin) });
  const due = new Date();
  const answers = [quorum, store].map((once) => once.run('backup', due, () => {}));
  expect(await Promise.all(answers)).toEqual([true, false]);
  await before.leave();
  await expect.poll(() => store.run('backup', new Date(), () => {}), SOON).toBe(true);
});

test('a job is aborted when its lease cannot be renewed, and restarts with a greater token', async () => {
  let isDown = false;
  const pool = {
    query: (config: pg.QueryConfig) =>
      isDown ? Promise.reject(new RangeError('no route')) : admin.query(config),
  };
  await using cluster = await joinCluster({
    host: '127.0.0.1',
    port: 0,
    label: 'abort',
    log: false,
  });
  const once = cluster.once({ store: postgresStore(pool), leaseMs: STORE_LEASE_MS });
  const tokens: number[] = [];
  await once.run('backup', new Date(), async ({ signal, attempt, token = 0 }) => {
    tokens.push(token);
    isDown = attempt === 1;
    if (isDown) await nextEvent(signal, 'abort');
    isDown = false;
  });
  await expect
    .poll(() => once.history(), SOON)
    .toMatchObject([{ outcome: 'succeeded', attempt: 2 }]);
  expect(tokens[1]).toBeGreaterThan(tokens[0] ?? Number.NaN);
});

test('a table of a newer release, of something else, or with an unsafe name is refused', async () => {
  await admin.query("CREATE TABLE newer (); COMMENT ON TABLE newer IS 'ml-jobs schema 2'");
  await admin.query('CREATE TABLE orders ()');
  const sweep = (table: string) => postgresStore(admin, { table }).sweep({ label: '', runner: '' });
  await expect(sweep('public.newer')).rejects.toThrow('upgrade @ml/cluster');
  await expect(sweep('orders')).rejects.toThrow('another table');
  expect(() => sweep('runs"; --')).toThrow('lower-case letters');
});

test('through PgBouncer, kills, pauses, a partition and a database crash, no lease is broken', async () => {
  await postgresStore(admin).sweep({ label: '', runner: '' });
  await admin.query(`
    CREATE TABLE claims (position serial, token bigint);
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN INSERT INTO claims (token) VALUES (NEW.token); RETURN NULL; END';
    CREATE TRIGGER note AFTER INSERT OR UPDATE OF token ON ml_runs FOR EACH ROW EXECUTE FUNCTION note()`);
  await using fleet = await JobFleet.create({ machines: 3, seed: 1 });
  const { net } = fleet.sites;
  Object.assign(fleet.env, { POSTGRES: await postgres.bouncer(fleet.sites.site(3)) });
  for (let count = 0; count < 3; count++) await fleet.start();
  const starts = () => fleet.runs().filter(({ type }) => type === 'start');
  const restarts = () => starts().length - new Set(starts().map(({ job, due }) => job + due)).size;
  /** A worker that has just started a run. */
  const busy = async () => {
    const since = Date.now();
    const latest = () => starts().find(({ at }) => at > since)?.by;
    await expect.poll(latest, { ...SOON, interval: 10 }).toBeDefined();
    return fleet.workers.find(({ process }) => process.name === latest()) ?? fleet.busiest();
  };
  await busy();
  const from = Date.now() + 1000;

  const paused = await busy();
  paused.process.pause();
  await sleep(STORE_LEASE_MS + 2000);
  paused.process.resume();
  await net.partition([(await busy()).site.address]);
  await sleep(STORE_LEASE_MS + 2000);
  await net.heal();
  await busy();
  await postgres.crash();
  await sleep(1000);
  await postgres.start();
  await (await busy()).process.kill();
  const to = Date.now() + 1000;
  await expect.poll(() => fleet.tally(from, to), SOON).toMatchObject({ missed: 0, unfinished: 0 });

  expect(restarts()).toBeGreaterThan(0);
  const all = starts();
  for (const start of all) {
    const isSameRun = ({ job, due }: typeof start) => job === start.job && due === start.due;
    const earlier = all.filter((other) => isSameRun(other) && other !== start);
    // A lease begins after the run is due, and the claim that follows it has the greater token.
    for (const { token = 0 } of earlier) {
      expect(token).not.toBe(start.token);
      if (token < (start.token ?? 0)) expect(start.at - start.due).toBeGreaterThan(STORE_LEASE_MS);
    }
  }
  const { rows } = await admin.query('SELECT token::int FROM claims ORDER BY position');
  const tokens = rows.map(({ token }) => Number(token));
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  expect(tokens).toEqual(expect.arrayContaining(all.map(({ token }) => token)));
}, 240_000);
