import { Server } from 'socket.io';
import { expect, test } from 'vitest';
import { socketIoAdapter } from '../src/adapters/socket-io.ts';
import { World } from './support/world.ts';

test('a process that stands still does not delay the clients of another one', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b']);
  const [a, b] = processes.map(({ cluster }) =>
    new Server({ adapter: socketIoAdapter(cluster) }).of('/'),
  );
  await world.runtime.runFor(100);
  expect(await a?.adapter.serverCount()).toBe(2);
  processes[1].freeze();
  const everybody = { rooms: new Set<string>(), except: new Set<string>() };
  // Far more than can wait for the other process. No virtual time passes here.
  for (let at = 0; at < 500; at += 1) {
    const packet = { type: 2, data: ['news', new Uint8Array(100_000)] };
    await a?.adapter.broadcast(packet, everybody);
  }
  expect(processes[0].log.lines).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('dropped a message') }),
  );
  await a?.adapter.close();
  await b?.adapter.close();
});

test('data that has a toJSON arrives as its clients would see it', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b']);
  const [a, b] = processes.map(({ cluster }) =>
    new Server({ adapter: socketIoAdapter(cluster) }).of('/'),
  );
  const seen: unknown[] = [];
  b?.on('order', (...values: unknown[]) => seen.push(...values));
  const id = { toJSON: () => '5f1d', bytes: new Uint8Array(12) };
  a?.serverSideEmit('order', { id, at: new Date(0), total: undefined }, Uint16Array.of(1).buffer);
  await world.runtime.runFor(100);
  expect(seen).toEqual([{ id: '5f1d', at: '1970-01-01T00:00:00.000Z' }, Buffer.of(1, 0)]);
  await a?.adapter.close();
  await b?.adapter.close();
});

test('nobody waits for answers of a process that has left, whatever it still sends', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b']);
  const [a, b] = processes.map(({ cluster }) =>
    new Server({ adapter: socketIoAdapter(cluster) }).of('/'),
  );
  const seen: unknown[] = [];
  a?.on('bye', (text) => seen.push(text));
  await world.runtime.settle(processes[1].cluster.leave());
  await world.runtime.runFor(100);
  b?.serverSideEmit('bye', 'still here');
  await world.runtime.runFor(100);
  expect(seen).toEqual(['still here']);
  expect(await a?.adapter.serverCount()).toBe(1);
  await a?.adapter.close();
  await b?.adapter.close();
});
