import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster, PersistError } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import { seededRandom } from '@ml/runtime';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { BUILD_LIMIT_MS } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { INTEROP_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { Postgres } from '../harness/postgres.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

/** `ML_KILL_ROUNDS=50` for a long run. */
const ROUNDS = Number(process.env['ML_KILL_ROUNDS'] ?? 5);
const SOON = { timeout: 60_000, interval: 50 };
const WAIT = { waitForReplicas: true };
const [OLD, NEXT] = ['0123456789abcdef'.repeat(2), 'fedcba9876543210'.repeat(2)].map(
  (text, at) => `${at}x${text}`,
);

let postgres: Postgres;
let admin: pg.Pool;

beforeAll(async () => {
  postgres = await Postgres.create();
  admin = postgres.pool();
}, BUILD_LIMIT_MS);
afterAll(() => postgres[Symbol.asyncDispose]());

async function replica(options: object, prefix: string[] = []) {
  const program = [join(INTEROP_DIR, 'databases/persistence/replica.mjs'), JSON.stringify(options)];
  const [command = '', ...args] = [...prefix, execPath, ...program];
  const process = await ManagedProcess.start({ name: 'replica', command, args });
  onTestFinished(() => process[Symbol.asyncDispose]());
  return process;
}

const linesOf = (process: ManagedProcess) =>
  process.lines('stdout').map((line) => JSON.parse(line));

/** Kills all replicas at a random moment, again and again. Each cold start must have all that was acknowledged. */
async function killRounds(
  options: object,
  meanwhile?: (count: (state: string) => number) => Promise<void>,
) {
  const random = seededRandom(1);
  const states = new Map<string, string>();
  for (let round = 0; round <= ROUNDS; round += 1) {
    const ports = [await freePort(), await freePort(), await freePort()];
    const common = { ...options, secret: OLD, join: ports.map((port) => `127.0.0.1:${port}`) };
    const replicas = await Promise.all(
      ports.map((port, at) => replica({ ...common, port, read: true, write: `${round}.${at}` })),
    );
    for (const process of replicas) {
      const entries = new Map((await process.firstJson<{ entries: [string, string][] }>()).entries);
      const isWrong = ([key, state]: [string, string]) =>
        state === 'set'
          ? entries.get(key) !== `value of ${key}`
          : state === 'deleted' && entries.has(key);
      expect([...states].filter(isWrong)).toEqual([]);
    }
    const hasWritten = () =>
      replicas.every((process) => linesOf(process).some(({ state }) => state === 'deleted'));
    await expect.poll(hasWritten, SOON).toBe(true);
    const count = (wanted: string) =>
      replicas.flatMap(linesOf).filter(({ state }) => state === wanted).length;
    if (round === 1) await meanwhile?.(count);
    await sleep(random.int(300));
    await Promise.all(replicas.map((process) => process.kill()));
    for (const { key, state } of replicas.flatMap(linesOf)) states.set(key, state);
  }
  return [...states.values()];
}

describe('SQLite', () => {
  const fileIn = (folder = scratchFolder()) => join(folder, 'data/cluster.db');
  const output = async (options: object, prefix?: string[]) => {
    const process = await replica({ port: 0, read: true, ...options }, prefix);
    await process.endWithin(60_000);
    return process.lines().join('\n');
  };

  test(
    'no acknowledged write is lost when all replicas are killed, and none is readable',
    async () => {
      const persist = fileIn();
      expect(await killRounds({ persist })).toContain('deleted');
      const folder = join(persist, '..');
      for (const file of readdirSync(folder))
        expect(readFileSync(join(folder, file), 'latin1')).not.toMatch(/value of|sessions/);
      expect(statSync(persist).mode & 0o777).toBe(0o600);
    },
    ROUNDS * 60_000,
  );

  test('a damaged file and a newer schema are refused, and left as they are', async () => {
    const persist = fileIn();
    await output({ persist });
    const upgrade = `new sqlite.DatabaseSync(process.argv[1]).exec('UPDATE ml_schemas SET version = 2; PRAGMA wal_checkpoint(TRUNCATE)')`;
    await runCommand(
      [execPath, '-e', `const sqlite = require('node:sqlite'); ${upgrade}`, persist],
      INTEROP_DIR,
    );
    for (const [bytes, advice] of [
      [readFileSync(persist), 'upgrade @ml/cluster'],
      [Buffer.from('not a database, but a letter'.repeat(200)), 'restore a backup'],
    ] as const) {
      writeFileSync(persist, bytes);
      expect(await output({ persist })).toContain(advice);
      expect(readFileSync(persist).equals(bytes)).toBe(true);
    }
  });

  test('a read-only folder is refused, and a full disk rejects acknowledged writes', async () => {
    const folder = scratchFolder();
    const mounted = (options: string) => [
      ...['unshare', '--mount', 'sh', '-c'],
      `mount -t tmpfs -o ${options} none "$0" && exec "$@"`,
      folder,
    ];
    const persist = fileIn(folder);
    expect(await output({ persist }, mounted('ro'))).toContain('can write to');
    const full = await replica({ persist, port: 0, write: 'a' }, mounted('size=300k'));
    await full.line(/ML_CLUSTER_PERSIST/, SOON.timeout);
    await full.line(/free space/);
    expect(existsSync(persist)).toBe(false);
  });
});

describe('PostgreSQL', () => {
  const open = async (options: object, pool = admin) => {
    const base = { host: '127.0.0.1', port: 0, log: false } as const;
    const cluster = await joinCluster({ ...base, persist: postgresStore(pool), ...options });
    onTestFinished(() => cluster.close());
    return { cluster, map: cluster.map('m') };
  };
  const stored = async (options: object, pool = admin) => {
    const { cluster, map } = await open(options, pool);
    const entries = Object.fromEntries(await map.entries());
    await cluster.close();
    return entries;
  };

  test(
    'behind PgBouncer and through a crash of the database, no acknowledged write is lost',
    async () => {
      const connectionString = await postgres.bouncer({ address: '127.0.0.1' }, await freePort());
      await killRounds({ postgres: { connectionString } }, async (count) => {
        await postgres.crash();
        // PgBouncer queues new queries, so unless one was in flight, the first write fails only at its timeout.
        await expect.poll(() => count('rejected'), SOON).toBeGreaterThan(0);
        await postgres.start();
        const before = count('deleted');
        await expect.poll(() => count('deleted'), SOON).toBeGreaterThan(before);
      });
    },
    ROUNDS * 60_000,
  );

  test('labels are apart, any text is stored in any encoding, and TTLs count the downtime', async () => {
    await admin.query("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
    const pool = postgres.pool({ database: 'latin' });
    const label = "o'$1\\";
    const odd = { "'; DROP TABLE ml_maps; -- $2 \0 \uD800 😀": '\0 😀\n', large: 'x'.repeat(2e6) };
    const { cluster, map } = await open({ label }, pool);
    for (const [key, value] of Object.entries(odd)) await map.set(key, value);
    await map.set('short', 1, { ttlMs: 300 });
    await cluster.shutdown();
    await sleep(300);
    expect(await stored({ label }, pool)).toEqual(odd);
    expect(await stored({ label: 'other' }, pool)).toEqual({});
  });

  test('a secret can be set and rotated, and a wrong one is refused', async () => {
    const label = 'rotated';
    const { cluster, map } = await open({ label });
    await map.set('a', 1, WAIT);
    await cluster.close();
    for (const secret of [OLD, [OLD, NEXT], NEXT])
      expect(await stored({ label, secret })).toEqual({ a: 1 });
    for (const wrong of [{ secret: OLD }, {}])
      await expect(open({ label, ...wrong })).rejects.toThrow('another secret');
    expect(await stored({ label, secret: NEXT })).toEqual({ a: 1 });
  });

  test('dropped tables are written again, and a damaged row or a newer schema is reported', async () => {
    const persist = postgresStore(admin, { table: 'odd' });
    const { cluster, map } = await open({ persist });
    await map.set('a', 1, WAIT);
    // The member's transactions use the tables in several orders, so a DROP that waits for a lock can deadlock.
    const tables = 'odd_maps_writers, odd_maps_keys, odd_maps';
    await eventually(() => admin.query(`LOCK TABLE ${tables} NOWAIT; DROP TABLE ${tables}`), {
      what: 'the tables are dropped',
    });
    await map.set('b', 2, WAIT);
    await cluster.shutdown();
    expect(await stored({ persist })).toEqual({ a: 1, b: 2 });
    await admin.query('UPDATE odd_maps SET data = reverse(data)');
    await expect(stored({ persist })).rejects.toThrow('is damaged');
    await admin.query("COMMENT ON TABLE odd_maps IS 'ml-maps schema 2'");
    await expect(open({ persist })).rejects.toThrow(PersistError);
  });

  test('a save is durable although the server has synchronous_commit off', async () => {
    const persist = postgresStore(postgres.pool({ options: '-c synchronous_commit=off' }), {
      table: 'lax',
    });
    const { map } = await open({ persist });
    await admin.query(
      "ALTER TABLE lax_maps ADD setting text DEFAULT current_setting('synchronous_commit')",
    );
    await map.set('a', 1, WAIT);
    expect((await admin.query('SELECT setting FROM lax_maps')).rows).toEqual([{ setting: 'on' }]);
  });

  test('so are the grants of jobs and locks', async () => {
    const store = postgresStore(postgres.pool({ options: '-c synchronous_commit=off' }), {
      table: 'slack',
    });
    const { cluster } = await open({});
    const [once, locks] = [cluster.once({ store }), cluster.locks({ store })];
    const work = (job) => locks.request('stock', () => once.run(job, new Date(), () => {}));
    await work('creates the tables');
    await admin.query(`
      CREATE TABLE commits (what text);
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO commits VALUES (concat_ws(' ', TG_TABLE_NAME, TG_OP, current_setting('synchronous_commit')));
        RETURN NULL;
      END $$;
      CREATE TRIGGER note AFTER INSERT OR UPDATE ON slack FOR EACH ROW EXECUTE FUNCTION note();
      CREATE TRIGGER note AFTER INSERT ON slack_locks FOR EACH ROW EXECUTE FUNCTION note()`);
    await work('report');
    await cluster.shutdown();
    const { rows } = await admin.query('SELECT DISTINCT what FROM commits');
    expect(rows.map(({ what }) => what).sort((a, b) => a.localeCompare(b))).toEqual([
      'slack INSERT on',
      'slack UPDATE on',
      'slack_locks INSERT on',
    ]);
  });

  test('the later version stays, whatever the order of the saves', async () => {
    const scope = { label: 'order', member: 'a', secrets: [] };
    const database = postgresStore(admin).openMaps(scope as never) as {
      open(): Promise<unknown>;
      save(items: object[]): Promise<unknown>;
      prune(before: number): Promise<boolean>;
    };
    const item = (key: string, stamp: number, json?: string, ttlMs = 0, more = {}) => ({
      ...{ map: 'm', key, stamp, json, ttlMs, leftMs: 600_000 },
      ...more,
    });
    await database.open();
    await database.save([
      item('a', 2, '2'),
      item('b', 1),
      item('c', 1, '1', 9),
      item('d', 1, '1', 9),
    ]);
    await database.save([
      item('a', 1, '1'),
      item('b', 1, '1'),
      item('c', 1, '1', 5, { leftMs: -1 }),
    ]);
    await database.save([
      item('d', 1, '2', 0, { isTieWinner: true }),
      item('e', 1, '1', 5, { leftMs: -1 }),
    ]);
    await database.prune(Date.now());
    expect(await stored({ label: 'order' })).toEqual({ a: 2, c: 1, d: 2 });
    expect((await admin.query("SELECT FROM ml_maps WHERE label = 'order'")).rowCount).toBe(4);
  });
});
