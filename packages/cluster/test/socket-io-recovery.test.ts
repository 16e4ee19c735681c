import { Server } from 'socket.io';
import { expect, test } from 'vitest';
import { socketIoAdapter } from '../src/adapters/socket-io/socket-io.ts';
import { World } from './support/world.ts';

const SESSION = { sid: 'sid', pid: 'pid', rooms: ['sid', 'news'], data: { user: 7 } };

/** Three servers, and a client of the first. `got` has what that server sent to it, each with its offset. */
async function setUp() {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const [a, b, c] = processes.map(({ cluster }) =>
    new Server({ adapter: socketIoAdapter(cluster), connectionStateRecovery: {} }).of('/'),
  );
  const got = [];
  a.sockets.set('sid', {
    id: 'sid',
    client: { writeToEngine() {} },
    notifyOutgoingListeners: ({ data }) => got.push(data),
  });
  a.adapter.addAll('sid', new Set(SESSION.rooms));
  const settle = () => world.runtime.runFor(100);
  await settle();
  const disconnect = () => {
    a.sockets.delete('sid');
    a.adapter.persistSession(SESSION);
  };
  const missedAt = async (nsp, offset) => {
    const session = await world.runtime.settle(nsp.adapter.restoreSession('pid', offset));
    return session?.missedPackets.map(([name]) => name);
  };
  return { world, processes, a, b, c, got, settle, disconnect, missedAt };
}

test('a client misses and repeats nothing on any server, although each saw another order', async () => {
  const { a, b, c, got, settle, disconnect, missedAt } = await setUp();
  for (const nsp of [c, b, a]) nsp.to('news').emit(`concurrent ${[a, b, c].indexOf(nsp)}`);
  b.to('sport').emit('other room');
  b.except('news').emit('excluded');
  await settle();
  disconnect();
  c.emit('later', Buffer.of(1));
  c.volatile.emit('volatile');
  await settle();
  expect(got).toHaveLength(3);
  for (const [at, packet] of got.entries()) {
    const expected = [...got.slice(at + 1).map(([name]) => name), 'later'];
    for (const nsp of [a, b, c]) expect(await missedAt(nsp, packet.at(-1))).toEqual(expected);
  }
});

test('after its server has left, only a client that is known to be complete is recovered', async () => {
  const { world, processes, a, b, got, settle, disconnect, missedAt } = await setUp();
  a.emit('one');
  a.emit('two');
  disconnect();
  await world.runtime.settle(processes[0].cluster.leave());
  await settle();
  b.emit('three');
  expect(await missedAt(b, got[1].at(-1))).toEqual(['three']);
  expect(await b.adapter.restoreSession('pid', got[1].at(-1))).toMatchObject(SESSION);
  expect(await missedAt(b, got[0].at(-1))).toBeUndefined();
});

test('a client is not recovered once its session has expired', async () => {
  const { world, a, b, got, disconnect, missedAt } = await setUp();
  a.emit('one');
  disconnect();
  await world.runtime.runFor(121_000);
  for (const nsp of [a, b]) expect(await missedAt(nsp, got[0].at(-1))).toBeUndefined();
});

test('a client is not recovered when the log has overflowed', async () => {
  const { a, b, got, settle, disconnect, missedAt } = await setUp();
  a.emit('one');
  disconnect();
  await settle();
  for (let at = 0; at < 70; at += 1) b.local.emit('large', Buffer.alloc(2 ** 20));
  expect(await missedAt(b, got[0].at(-1))).toBeUndefined();
});
