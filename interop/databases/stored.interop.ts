// What operators do to databases, on real processes. The simulation in packages/cluster/test/maps combines these at random.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { BUILD_LIMIT_MS } from '../harness/build.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { Postgres } from '../harness/postgres.ts';
import { scratchFolder } from '../harness/scratch.ts';
import {
  type Replica,
  readyReplica,
  replace,
  startReplica,
  storedKeys,
} from './persistence/operated.ts';

vi.setConfig({ testTimeout: 400_000 });

const SOON = { timeout: 60_000, interval: 100 };
const maps = { tombstoneTtlMs: 500 };
/** Tombstones are purged once a second. */
const outliveTombstones = () => sleep(2500);
const [OLD, NEXT] = ['0123456789abcdef', 'fedcba9876543210'].map((text) => `x${text}${text}`);
const heap = (mib: number) => ({ flags: [`--max-old-space-size=${mib}`] });

const read = (page: string) => readFileSync(join(REPOSITORY_DIR, 'docs', page), 'utf8');
/** The block of the guide that follows these words. */
function commandsAfter(words: string): string {
  const [, commands] =
    /```sh\n(.*?)```/s.exec(read('cluster/persistence.md').split(words)[1] ?? '') ?? [];
  return commands ?? expect.fail(`the guide has no commands after "${words}"`);
}

/** Ann stays, Bob logs out, and Cem logs in. `between` runs when only the first two have logged in. */
async function useSessions(replica: Replica, between: () => unknown) {
  await replica.call('set', 'ann');
  await replica.call('set', 'bob');
  await between();
  await replica.call('delete', 'bob');
  await replica.call('set', 'cem');
}

async function droppedBatch({ process }: Replica) {
  const pattern = /batch\W+([\w:.-]+)/;
  return pattern.exec(String(await process.line(pattern, SOON.timeout)))?.[1];
}

describe('PostgreSQL', () => {
  let postgres: Postgres;
  let databases = 0;
  beforeAll(async () => {
    postgres = await Postgres.create();
    await postgres.pool().query('CREATE ROLE shop LOGIN');
  }, BUILD_LIMIT_MS);
  afterAll(() => postgres[Symbol.asyncDispose]());

  /** `owner`: the service creates its tables. `grants`: it has only what the reference's DDL gives it. */
  async function database(role: 'owner' | 'grants' = 'owner', cwd = scratchFolder()) {
    databases += 1;
    const name = `db${databases}`;
    const { host } = postgres.pool().options;
    await postgres.pool().query(`CREATE DATABASE ${name} ${role === 'owner' ? 'OWNER shop' : ''}`);
    if (role === 'grants')
      await postgres.pool({ database: name }).query(read('reference/postgres.sql'));
    const env = { ...process.env, PGHOST: host, PGUSER: 'shop', PGDATABASE: name };
    const run = (commands: string) => spawnSync('sh', ['-c', commands], { cwd, env }).status;
    const store = { host, user: 'shop', database: name };
    return { run, cwd, store, options: { maps, persist: { store } } };
  }
  const backUp = commandsAfter('Back up PostgreSQL');
  const restore = commandsAfter('Restore one label');

  test.each(['owner', 'grants'] as const)(
    "the guide's commands restore one label into a used and an empty database, or fail, with the role's %s",
    async (role) => {
      const used = await database(role);
      const empty = await database(role, used.cwd);
      expect(used.run(restore)).not.toBe(0);
      const replica = await readyReplica(used.options);
      const other = { ...used.options, label: 'shop 2' };
      const neighbour = await readyReplica(other);
      await neighbour.call('set', 'before');
      await useSessions(replica, () => expect(used.run(backUp)).toBe(0));
      await replica.stop();
      await neighbour.call('set', 'after');
      await neighbour.stop();
      expect(used.run(restore.replace('=shop', '=sho'))).not.toBe(0);

      const file = join(used.cwd, 'backup.dump');
      const whole = readFileSync(file);
      truncateSync(file, whole.length - 100);
      expect(used.run(restore)).not.toBe(0);
      expect(await storedKeys(used.options)).toEqual(['ann', 'cem']);
      writeFileSync(file, whole);
      for (const { run, options } of [used, empty]) {
        expect(run(restore)).toBe(0);
        expect(await storedKeys(options)).toEqual(['ann', 'bob']);
      }
      expect(await storedKeys(other)).toEqual(['after', 'before']);
    },
  );

  test('a move to a copy, to an empty database and back keeps every write and delete', async () => {
    const first = await database();
    const [copy, empty] = [await database('owner', first.cwd), await database()];
    let replica = await readyReplica(first.options);
    await useSessions(replica, () =>
      expect([first.run(backUp), copy.run(restore)]).toEqual([0, 0]),
    );
    await outliveTombstones();
    for (const [{ options }, key, keys] of [
      [copy, 'dan', ['ann', 'cem']],
      [empty, 'eva', ['cem', 'dan']],
      [first, 'fay', ['dan', 'eva']],
    ] as const) {
      await (await replace(replica, options)).stop();
      replica = await readyReplica(options);
      expect(await replica.call('keys')).toEqual(keys);
      await replica.call('delete', keys[0]);
      await replica.call('set', key);
      await outliveTombstones();
    }
  });

  test("staging's database is refused and stays as it is, until it is merged on purpose", async () => {
    const [production, staging] = [await database(), await database()];
    const replica = await readyReplica({ ...production.options, secret: OLD });
    const tester = await readyReplica(staging.options);
    await replica.call('set', 'ann');
    await tester.call('set', 'tester');
    await tester.stop();
    const dump = "psql -c 'TABLE ml_maps' -c 'TABLE ml_maps_keys' -c 'TABLE ml_maps_writers'";
    expect(staging.run(`${dump} >before`)).toBe(0);
    const mistaken = await startReplica({ ...staging.options, secret: OLD }, [replica]);
    const refusal = await mistaken.call('ready', SOON.timeout).catch(String);
    const [, mergeLineage] = /PersistError.*mergeLineage: "(\w+)"/.exec(refusal);
    await mistaken.stop();
    expect(staging.run(`${dump} | cmp - before`)).toBe(0);
    expect(await replica.call('keys')).toEqual(['ann']);
    await readyReplica({ secret: OLD, persist: { store: staging.store, mergeLineage } }, [replica]);
    expect(await replica.call('keys')).toEqual(['ann', 'tester']);
  });

  test.each([
    [6, ['ann', 'bob', 'cem']],
    [8, ['ann', 'cem']],
  ])('dropped values can be recovered for 7 days: after %i', async (days, keys) => {
    const { run, options, store } = await database('grants');
    const replica = await readyReplica(options);
    await useSessions(replica, () => expect(run(backUp)).toBe(0));
    await outliveTombstones();
    expect(run(restore)).toBe(0);
    const recoverDropped = await droppedBatch(replica);
    await replica.stop();
    expect(run(`psql -c 'UPDATE ml_maps SET saved = saved - ${days * 86_400_000}'`)).toBe(0);
    const pruning = await readyReplica(options);
    await outliveTombstones();
    await (await replace(pruning, { persist: { store, recoverDropped } })).stop();
    expect(await storedKeys(options)).toEqual(keys);
  });

  test('a failover that loses the last writes is repaired, even by a replica that stops at once', async () => {
    const { run, options } = await database();
    const replica = await readyReplica(options);
    await useSessions(replica, () => expect(run(backUp)).toBe(0));
    await outliveTombstones();
    expect(run(restore)).toBe(0);
    await replica.stop();
    expect(await storedKeys(options)).toEqual(['ann', 'cem']);
  });

  test('the secret is rotated, and a process with another one neither locks the cluster out nor goes unnoticed', async () => {
    const { options } = await database();
    const open = await readyReplica(options);
    await open.call('set', 'ann');
    await (await readyReplica({ ...options, secret: OLD })).stop();
    await open.process.kill();
    expect(await storedKeys(options)).toEqual(['ann']);
    let replica = await readyReplica({ ...options, secret: [OLD, NEXT] });
    for (const secret of [[NEXT, OLD], [NEXT]])
      replica = await replace(replica, { ...options, secret });
    const twin = await readyReplica({ ...options, secret: NEXT });
    await replica.process.line(/give each cluster its own label/, SOON.timeout);
    for (const each of [twin, replica]) await each.stop();
    expect(await storedKeys({ ...options, secret: NEXT })).toEqual(['ann']);
    await expect(startReplica({ ...options, secret: OLD })).rejects.toThrow('another secret');
  });

  test('a replica that was frozen reads what only the database has', async () => {
    const { options } = await database();
    const writer = await readyReplica({ ...options, busyTimeoutMs: 1000 });
    const frozen = await readyReplica(options, [writer]);
    await useSessions(writer, async () => {
      frozen.process.pause();
      await expect.poll(() => writer.call('status'), SOON).toMatchObject({ members: 1 });
    });
    await writer.process.kill();
    frozen.process.resume();
    expect(await frozen.call('keys')).toEqual(['ann', 'cem']);
  });
});

describe('SQLite', () => {
  const using = (store: string, more = {}) => ({ maps, persist: { store, ...more } });

  test("the guide's commands restore into a used and an empty folder, or fail", async () => {
    const cwd = scratchFolder();
    const run = (words: string) => spawnSync('sh', ['-c', commandsAfter(words)], { cwd }).status;
    const options = using(join(cwd, 'data/cluster.db'));
    const replica = await readyReplica(options);
    await useSessions(replica, () => expect(run('Back up SQLite')).toBe(0));
    await replica.stop();
    const whole = readFileSync(join(cwd, 'backup.db'));
    const damaged = Buffer.from(whole).fill('x', 4096, 8192);
    for (const bytes of [undefined, '', whole.subarray(0, -4096), damaged]) {
      rmSync(join(cwd, 'backup.db'), { force: true });
      if (bytes !== undefined) writeFileSync(join(cwd, 'backup.db'), bytes);
      expect(run('Restore it')).not.toBe(0);
    }
    expect(await storedKeys(options)).toEqual(['ann', 'cem']);
    writeFileSync(join(cwd, 'backup.db'), whole);
    for (let round = 0; round < 2; round += 1) {
      expect(run('Restore it')).toBe(0);
      expect(await storedKeys(options)).toEqual(['ann', 'bob']);
      rmSync(join(cwd, 'data'), { recursive: true });
    }
  });

  test("the guide's backup finishes under traffic, and replaces the last one", async () => {
    const cwd = scratchFolder();
    const replica = await readyReplica(using(join(cwd, 'data/cluster.db')));
    for (let at = 0; at < 20; at += 1) {
      await replica.call('fill', `pages ${at}`, 30, 50_000, '.');
      await replica.call('set', 'last', `pages ${at}`);
    }
    writeFileSync(join(cwd, 'backup.db'), 'the last one');
    const backup = spawn('timeout', ['60', 'sh', '-c', commandsAfter('Back up SQLite')], { cwd });
    while (backup.exitCode === null) await replica.call('set', 'ann');
    expect(backup.exitCode).toBe(0);
    expect(await storedKeys(using(join(cwd, 'backup.db')), 'pages 19')).toHaveLength(31);
  });

  test('a full replica loads its maps with the same heap, and fails cleanly with less', async () => {
    const options = using(join(scratchFolder(), 'cluster.db'));
    const full = await readyReplica(options, [], heap(64));
    const count = await full.call('logInUntilFull');
    expect(count).toBeGreaterThan(60_000);
    await full.stop();
    await expect(readyReplica(options, [], heap(48))).rejects.toThrow(/PersistError.*heap/);
    const restarted = await readyReplica(options, [], heap(64));
    const moved = await replace(restarted, using(join(scratchFolder(), 'cluster.db')), heap(64));
    expect(await moved.call('countSessions')).toBe(count);
  }, 600_000);

  test('a stale volume undoes no delete, whether it joins or starts first after a long downtime', async () => {
    const folder = scratchFolder();
    const [fresh, stale, copy] = ['0.db', '1.db', '2.db'].map((file) => join(folder, file));
    const first = await readyReplica(using(fresh));
    const second = await readyReplica(using(stale), [first]);
    await useSessions(first, () => second.stop());
    execFileSync('sqlite3', [stale, `.backup ${copy}`]);
    await outliveTombstones();
    const back = await readyReplica(using(stale), [first]);
    expect(await back.call('keys')).toEqual(['ann', 'cem']);
    await Promise.all([back.process.kill(), first.process.kill()]);
    await outliveTombstones();

    const early = await startReplica(using(copy));
    await expect(early.call('ready', 500)).rejects.toThrow('may be out of date');
    const keys = early.call('keys');
    await readyReplica(using(fresh), [early]);
    expect(await keys).toEqual(['ann', 'cem']);
  });

  test('a map is stored when it leaves exclude, without what was deleted meanwhile', async () => {
    const file = join(scratchFolder(), 'cluster.db');
    let replica = await readyReplica(using(file));
    for (const key of ['ann', 'bob']) await replica.call('set', key);
    replica = await replace(replica, using(file, { exclude: ['sessions'] }));
    await replica.call('delete', 'bob');
    await replica.call('set', 'cem');
    await outliveTombstones();
    await (await replace(replica, using(file))).process.kill();
    expect(await storedKeys(using(file))).toEqual(['ann', 'cem']);
  });

  test('a replica starts while the disk is full, and saves when there is room', async () => {
    const disk = scratchFolder();
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', disk]);
    onTestFinished(() => void execFileSync('umount', ['--lazy', disk]));
    const options = using(join(disk, 'cluster.db'));
    const old = await readyReplica(options);
    await old.call('set', 'ann');
    spawnSync('cp', ['/dev/zero', join(disk, 'log')]);
    await expect(old.call('set', 'bob')).rejects.toThrow('free space');
    const next = await replace(old, options);
    expect(await next.call('keys')).toEqual(['ann', 'bob']);
    rmSync(join(disk, 'log'));
    await expect.poll(() => next.call('status'), SOON).toMatchObject({ healthy: true });
    await next.stop();
    expect(await storedKeys(options)).toEqual(['ann', 'bob']);
  });

  test('a damaged page is refused at the start', async () => {
    const file = join(scratchFolder(), 'cluster.db');
    const replica = await readyReplica(using(file));
    await replica.call('fill', 'pages', 2000, 100, '.');
    await replica.stop();
    execFileSync('sqlite3', [file, 'PRAGMA wal_checkpoint(TRUNCATE)']);
    writeFileSync(file, readFileSync(file).fill(0xff, 40 * 4096, 41 * 4096));
    await expect(startReplica(using(file))).rejects.toThrow(
      /PersistError.*move.*then restore a backup/,
    );
  });

  test('a file: URL names the file, and a preloaded module is not run again for the database', async () => {
    const folder = join(scratchFolder(), 'a volume');
    mkdirSync(folder);
    const [file, preload] = [join(folder, 'cluster.db'), join(folder, 'once.cjs')];
    writeFileSync(preload, "require('node:fs').mkdirSync(__filename + '.ran');");
    const env = { NODE_OPTIONS: `--require "${preload}"` };
    const replica = await readyReplica(using(pathToFileURL(file).href), [], { env });
    await replica.call('set', 'ann');
    expect([existsSync(file), existsSync(`${preload}.ran`)]).toEqual([true, true]);
  });
});

test('text that fills the heap to two thirds fits, and a smaller replica is not ready', async () => {
  const old = await readyReplica({}, [], heap(128));
  // With the program itself, that is 88 MiB.
  await old.call('fill', 'pages', 7400, 10_000, 'Grüße aus Köln. ');
  const small = await startReplica({}, [old], heap(80));
  await small.process.line(/no memory for other members/, SOON.timeout);
  await expect(small.call('ready', 500)).rejects.toThrow('do not fit memory.maxBytes');
  await small.process.kill();
  const next = await replace(old, {}, heap(128));
  await next.call('set', 'ann');
  expect(await next.call('size', 'pages')).toBe(7400);
});
