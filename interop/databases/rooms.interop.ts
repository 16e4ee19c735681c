/** The rooms example behind HAProxy, judged by what its WebSocket clients were told and by what it stored. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Postgres } from '../harness/postgres.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { Painter } from './rooms/painter.ts';
import { Route } from './rooms/route.ts';
import { Site } from './rooms/site.ts';

const ROOMS = Array.from({ length: 20 }, (_, at) => `room-${at}`);
const STROKE_INTERVAL_MS = 100;
const HANG_MS = 20_000;
const LONG = { timeout: 600_000 };
const SOON = { timeout: 120_000 };

/** A board only grows. This records each write that takes a stroke away, even if a later write brings it back. */
const WATCH_WRITES = `
  CREATE TABLE overwrites (name text);
  CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN INSERT INTO overwrites VALUES (OLD.name); RETURN NULL; END';
  CREATE TRIGGER note AFTER UPDATE ON rooms FOR EACH ROW
    WHEN (NOT starts_with(NEW.strokes::text, rtrim(OLD.strokes::text, ']'))) EXECUTE FUNCTION note()`;

/** A quick save would end before the next home's load even without a lock. This delays it before it locks its row. */
const DELAY_SAVES = `
  CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); RETURN NULL; END';
  CREATE TRIGGER delay BEFORE UPDATE OF strokes ON rooms EXECUTE FUNCTION delay()`;

type Boards = ReadonlyMap<string, readonly string[]>;
const idsOf = (strokes) => strokes.map(({ id }) => id);

/** Three replicas, and two painters in each room, who draw until `settle()`. */
async function start(kind: 'PostgreSQL' | 'a folder') {
  const folder = scratchFolder();
  const postgres = kind === 'PostgreSQL' ? await Postgres.create() : undefined;
  onTestFinished(() => postgres?.[Symbol.asyncDispose]());
  const pool = postgres?.pool();
  const DATABASE_URL = `postgres://postgres@/postgres?host=${pool?.options.host}`;
  const site = await Site.create(folder, pool ? { DATABASE_URL } : { DATA_DIR: folder });
  onTestFinished(() => site[Symbol.asyncDispose]());
  await site.start(0, 1, 2);
  await pool?.query(WATCH_WRITES);

  const painters = ROOMS.flatMap((room) =>
    ['a', 'b'].map((name) => new Painter(site.origin, room, `${room}-${name}`)),
  );
  let isDrawing = true;
  const timer = setInterval(() => {
    for (const painter of painters) if (isDrawing && painter.pending.size < 20) painter.draw();
  }, STROKE_INTERVAL_MS);
  onTestFinished(() => {
    clearInterval(timer);
    for (const painter of painters) painter[Symbol.dispose]();
  });

  async function stored(): Promise<Boards> {
    if (pool) {
      const { rows } = await pool.query('SELECT name, strokes FROM rooms');
      return new Map(rows.map(({ name, strokes }) => [name, idsOf(strokes)]));
    }
    const read = (room) => readFile(join(folder, `room-${room}.json`), 'utf8').catch(() => '[]');
    const entries = ROOMS.map(async (room) => [room, idsOf(JSON.parse(await read(room)))]);
    return new Map(await Promise.all(entries));
  }

  /** Waits until each painter has had a new stroke acknowledged. */
  async function progress(): Promise<void> {
    const ids = painters.map((painter) => painter.draw());
    const waiting = () => ids.filter((id, at) => !painters[at].acknowledged.has(id));
    await expect.poll(waiting, SOON).toEqual([]);
  }

  /** Stops drawing, and waits until all painters see exactly what is stored. */
  async function settle(): Promise<Boards> {
    isDrawing = false;
    await progress();
    let boards: Boards;
    const differing = async () => {
      boards = await stored();
      return painters
        .filter(({ room, home, views }) => !home || `${views.at(-1).ids}` !== `${boards.get(room)}`)
        .map(({ room }) => room);
    };
    await expect.poll(differing, SOON).toEqual([]);
    if (pool) expect((await pool.query('SELECT * FROM overwrites')).rows).toEqual([]);
    return boards;
  }

  /** The acknowledged strokes that the boards lack, with the slot of the replica that acknowledged them. */
  const missingFrom = (boards: Boards) =>
    painters.flatMap(({ room, acknowledged }) => {
      const kept = new Set(boards.get(room));
      return [...acknowledged]
        .filter(([id]) => !kept.has(id))
        .map(([id, home]) => ({ id, slot: site.slotOf(home) }));
    });

  /** Two homes of one room would show their clients different histories, of which only one can be stored. */
  const forksOf = (boards: Boards) =>
    painters.flatMap(({ room, views }) =>
      views
        .filter(({ ids }) => ids.some((id, at) => boards.get(room)[at] !== id))
        .map(({ home }) => ({ room, slot: site.slotOf(home) })),
    );

  const homeSlots = () => painters.map(({ home }) => site.slotOf(home));
  await progress();
  await expect.poll(homeSlots, SOON).not.toContain(-1);
  return { site, postgres, painters, stored, progress, settle, missingFrom, forksOf, homeSlots };
}

/** Reads the rooms over plain HTTP until the result is called, which returns the statuses. */
function keepReading(origin: string): () => Promise<Set<number | string>> {
  const statuses = new Set<number | string>();
  let isReading = true;
  const readers = ROOMS.slice(0, 10).map(async (room) => {
    for (; isReading; await sleep(100)) {
      const response = await fetch(`${origin}/rooms/${room}/strokes`).catch(String);
      statuses.add(typeof response === 'string' ? response : response.status);
      await response.arrayBuffer?.();
    }
  });
  return async () => {
    isReading = false;
    await Promise.all(readers);
    return statuses;
  };
}

test.for(['PostgreSQL', 'a folder'] as const)(
  'with %s, a deploy and scaling lose no stroke, fork no room and fail no request',
  LONG,
  async (kind) => {
    const { site, postgres, painters, stored, progress, settle, missingFrom, forksOf } =
      await start(kind);
    await postgres?.pool().query(DELAY_SAVES);
    const stop = async (slot: number) => expect((await site.replica(slot).stop()).code).toBe(0);
    const stopReading = keepReading(site.origin);
    for (const slot of [0, 1, 2]) {
      await stop(slot);
      await site.start(slot);
      await progress();
    }
    await site.start(3, 4);
    await progress();
    await Promise.all([stop(0), stop(1)]);
    await progress();

    expect(await stopReading()).toEqual(new Set([200]));
    const boards = await settle();
    expect(missingFrom(boards)).toEqual([]);
    expect(forksOf(boards)).toEqual([]);
    for (const { views } of painters)
      expect(new Set(views.map(({ home }) => home)).size).toBeGreaterThan(1);

    await progress();
    await Promise.all([2, 3, 4].map(stop));
    expect(missingFrom(await stored())).toEqual([]);
  },
);

test('a kill loses only strokes that its victim had not saved', LONG, async () => {
  const { site, painters, stored, progress, settle, missingFrom, forksOf, homeSlots } =
    await start('PostgreSQL');
  const [victim] = homeSlots();
  const early = painters.flatMap(({ acknowledged }) => [...acknowledged.keys()]);
  const unsaved = async () => missingFrom(await stored()).filter(({ id }) => early.includes(id));
  await expect.poll(unsaved, SOON).toEqual([]);
  await progress();
  const saved = new Set([...(await stored()).values()].flat());
  await site.replica(victim).kill();

  const boards = await settle();
  expect(missingFrom(boards).filter(({ id, slot }) => slot !== victim || saved.has(id))).toEqual(
    [],
  );
  expect(forksOf(boards).filter(({ slot }) => slot !== victim)).toEqual([]);
});

test('after a hang of 20 s, PostgreSQL refuses the stale save', LONG, async () => {
  const { site, progress, settle, missingFrom, homeSlots } = await start('PostgreSQL');
  const [victim] = homeSlots();
  // Each room has been drawing, so the victim has strokes that it has yet to save.
  await progress();
  site.replica(victim).pause();
  await Promise.all([sleep(HANG_MS), progress()]);
  expect(homeSlots()).not.toContain(victim);
  const lostInHang = missingFrom(await settle());
  expect(lostInHang.filter(({ slot }) => slot !== victim)).toEqual([]);

  site.replica(victim).resume();
  await site.replica(victim).line(/a stale save was refused/);
  await expect.poll(homeSlots, SOON).toContain(victim);
  expect(missingFrom(await settle())).toEqual(lostInHang);
});

test('rooms whose locks end with an outage of the database save, and open anew', LONG, async () => {
  const { site, postgres, settle, missingFrom, forksOf, homeSlots } = await start('PostgreSQL');
  const slots = new Set(homeSlots());
  await postgres.crash();
  for (const slot of slots) await site.replica(slot).line(/a lock was lost while it was held/);
  await postgres.start();

  const boards = await settle();
  expect(missingFrom(boards)).toEqual([]);
  expect(forksOf(boards)).toEqual([]);
});

test('a replica that loses the database keeps its rooms, and loses no stroke', LONG, async () => {
  const { site, postgres, painters, progress, settle, missingFrom, forksOf, homeSlots } =
    await start('PostgreSQL');
  await using route = await Route.to(`${postgres.pool().options.host}/.s.PGSQL.5432`);
  await site.replica(0).stop();
  await site.startWith({ DATABASE_URL: `postgres://postgres@${route.address}/postgres` }, 0);
  await expect.poll(homeSlots, SOON).toContain(0);
  await progress();

  route.cut();
  const viewsBefore = painters.map(({ views }) => views.length);
  const stranded = painters.filter(({ home }) => site.slotOf(home) === 0);
  await site.replica(0).line(/a lock was lost while it was held/);
  await site.replica(0).line(/close\(\) of "home:room-\d+" has taken/);
  for (const painter of stranded) {
    const since = painter.views.slice(viewsBefore[painters.indexOf(painter)]);
    expect(since.filter(({ home }) => site.slotOf(home) !== 0)).toEqual([]);
  }
  route.heal();

  const boards = await settle();
  expect(missingFrom(boards)).toEqual([]);
  expect(forksOf(boards)).toEqual([]);
});

test('only the event streams of moved rooms end, and none holds up a shutdown', LONG, async () => {
  const { site, settle } = await start('a folder');
  await settle();
  const streams = [];
  // Round robin takes the streams of a room through every replica.
  for (const room of ROOMS.flatMap((each) => [each, each, each])) {
    const stream = { text: '', hasEnded: false };
    const { body } = await fetch(`${site.origin}/rooms/${room}/events`);
    const sink = new WritableStream({
      write(text) {
        stream.text += text;
      },
    });
    body
      .pipeThrough(new TextDecoderStream())
      .pipeTo(sink)
      .then(
        () => {
          stream.hasEnded = true;
        },
        (_cutByItsEntry) => {},
      );
    streams.push(stream);
  }
  const homeOf = ({ text }) => site.slotOf(/"home":"(.*?)"/.exec(text)?.[1]);
  await expect.poll(() => streams.map(homeOf), SOON).not.toContain(-1);
  const leaver = homeOf(streams[0]);
  await site.replica(leaver).stop();

  const moved = streams.filter((stream) => homeOf(stream) === leaver);
  await expect.poll(() => streams.filter(({ hasEnded }) => hasEnded), SOON).toEqual(moved);
  expect(site.replica(leaver).lines().join('\n')).not.toContain('draining the server');
});
