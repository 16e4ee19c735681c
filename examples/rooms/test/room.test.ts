import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Lock } from '@ml/cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { folderStorage } from '../src/folder-storage.ts';
import { MAX_MESSAGE_BYTES, type Stroke, strokeSchema, type Update } from '../src/protocol.ts';
import { Room } from '../src/room.ts';

const strokeOf = (id: string, count = 1): Stroke => ({
  id,
  color: '#000000',
  points: Array.from({ length: count }, () => [1000, 1000]),
});

/** A room in an empty folder, with one client. */
async function start() {
  const folder = await mkdtemp(join(tmpdir(), 'rooms-'));
  const log = vi.spyOn(console, 'error').mockImplementation(() => {});
  const storage = await folderStorage(folder);
  const lease = new AbortController();
  const lock = { signal: lease.signal } as Lock;
  const room = await Room.open({ name: 'x', home: 'a', lock, storage });
  onTestFinished(async () => {
    await room.close();
    await rm(folder, { recursive: true });
    log.mockRestore();
  });
  const updates: Update[] = [];
  const client = { send: (json: string) => updates.push(JSON.parse(json)), end: vi.fn() };
  room.enter(client);
  return {
    ...{ folder, log, storage, lease, room, client, updates },
    draw: (id: string, count?: number) => room.draw(client, strokeOf(id, count)),
    acknowledged: () => updates.flatMap((each) => (each.type === 'stroke' ? each.stroke.id : [])),
    saved: async () => (await storage.load('x', lock)).map(({ id }) => id),
  };
}

test('a room saves what it has acknowledged, and acknowledges nothing once it closes', async () => {
  const { room, client, draw, acknowledged, saved } = await start();
  for (const id of ['one', 'two', 'one']) draw(id);
  const closed = room.close();
  draw('late');
  await closed;
  expect(acknowledged()).toEqual(['one', 'two']);
  expect(await saved()).toEqual(['one', 'two']);
  expect(client.end).toHaveBeenCalled();
});

test('a room without its lock acknowledges nothing, saves nothing, and says so', async () => {
  const { room, lease, draw, acknowledged, folder, log } = await start();
  draw('one');
  lease.abort();
  draw('late');
  await room.close();
  expect(acknowledged()).toEqual(['one']);
  expect(await readdir(folder)).toEqual([]);
  expect(log).toHaveBeenCalledWith(expect.stringContaining('a stale save was refused'));
});

test('while its saves fail, a room acknowledges nothing and keeps trying', async () => {
  const { room, storage, draw, acknowledged, saved, log } = await start();
  const save = vi.spyOn(storage, 'save').mockRejectedValue(new Error('the disk is full'));
  draw('one');
  // The room saves after a second, which is also the default timeout.
  await expect
    .poll(() => log, { timeout: 5000 })
    .toHaveBeenCalledWith(expect.stringContaining('the disk is full'));
  draw('late');
  const closed = room.close();
  save.mockRestore();
  await closed;
  expect(acknowledged()).toEqual(['one']);
  expect(await saved()).toEqual(['one']);
});

test('a full board refuses a stroke by its id', async () => {
  const { draw, updates } = await start();
  for (let at = 0; at < 200; at += 1) draw(`${at}`, 500);
  expect(updates.at(-1)).toMatchObject({ type: 'refused', id: '199' });
});

test('the longest valid stroke fits in a message', () => {
  const longest = strokeSchema.parse(strokeOf('x'.repeat(40), 500));
  expect(JSON.stringify(longest).length).toBeLessThan(MAX_MESSAGE_BYTES);
});

test('a damaged file is named, and not taken for an empty board', async () => {
  const { folder, saved } = await start();
  await writeFile(join(folder, 'room-x.json'), '[{');
  await expect(saved()).rejects.toThrow(/cannot read .*room-x\.json/);
});
