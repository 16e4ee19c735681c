import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { type RemoteSocket, Server, type Socket } from 'socket.io';
import { type Socket as Client, io } from 'socket.io-client';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { socketIoAdapter } from '../../src/adapters/socket-io/socket-io.ts';
import { WebFleet, type WebMember } from '../support/web-fleet.ts';

/** A process with one client. */
interface Node {
  readonly member: WebMember;
  readonly server: Server;
  readonly socket: Socket;
  readonly client: Client;
}

/** Most tests share three processes; each gets new clients. */
let fleet: WebFleet;
const servers = new Map<WebMember, Server>();
let nodes: readonly [Node, Node, Node];

function serve(member: WebMember): Server {
  const server = new Server(member.server, { adapter: socketIoAdapter(member.cluster) });
  server.of('/other');
  servers.set(member, server);
  return server;
}

async function connect(member: WebMember): Promise<Node> {
  const server = servers.get(member) ?? serve(member);
  const client = io(member.url, { forceNew: true, transports: ['websocket'] });
  const [socket]: Socket[] = await once(server, 'connection');
  if (socket === undefined) throw new TypeError('no socket');
  return { member, server, socket, client };
}

async function connectAll({ members: [a, b, c] }: WebFleet): Promise<typeof nodes> {
  if (!a || !b || !c) throw new TypeError('three members');
  return [await connect(a), await connect(b), await connect(c)];
}

/** What each client gets as event `test`, until the next test. */
function received(): readonly unknown[][] {
  return nodes.map(({ client }) => {
    const events: unknown[] = [];
    client.on('test', (...values: unknown[]) => events.push(...values));
    return events;
  });
}

async function eventually(check: () => unknown): Promise<void> {
  await vi.waitFor(check, 10_000);
}

const roomsOf = ({ socket }: Node) => [...socket.rooms].filter((room) => room !== socket.id);
const idsOf = (sockets: readonly RemoteSocket<object, unknown>[]) =>
  new Set(sockets.map(({ id }) => id));

beforeAll(async () => {
  fleet = await WebFleet.start(3, serve);
});
beforeEach(async () => {
  nodes = await connectAll(fleet);
  const [{ server }] = nodes;
  await eventually(async () => expect(await server.of('/').adapter.serverCount()).toBe(3));
  return async () => {
    for (const { client } of nodes) client.disconnect();
    await eventually(async () => expect(await server.fetchSockets()).toEqual([]));
  };
});
afterAll(async () => {
  await Promise.all([...servers.values()].map((server) => server.close()));
  await fleet[Symbol.asyncDispose]();
});

test('a broadcast reaches the clients of all processes, with bytes as bytes', async () => {
  const events = received();
  const data = { list: [1, null], at: new Date(5), bytes: Buffer.from([1, 2]) };
  nodes[0].server.emit('test', 'one', Buffer.from([3, 4]), data);
  const expected = ['one', Buffer.from([3, 4]), { ...data, at: data.at.toISOString() }];
  await eventually(() => expect(events).toEqual([expected, expected, expected]));
});

test('a broadcast reaches the rooms it is meant for, and nobody else', async () => {
  const events = received();
  await nodes[1].socket.join(['a', 'b']);
  await nodes[2].socket.join('b');
  nodes[0].server.to('a').emit('test', 1);
  nodes[0].server.to('b').except('a').emit('test', 2);
  nodes[0].server.local.emit('test', 3);
  nodes[0].socket.broadcast.emit('test', 4);
  nodes[0].server.of('/other').emit('test', 5);
  await eventually(() => expect(events).toEqual([[3], [1, 4], [2, 4]]));
});

test('a broadcast collects the answers of all clients', async () => {
  for (const [at, { client }] of nodes.entries()) {
    client.on('test', (answer: (value: unknown) => void) => answer(at === 2 ? Buffer.of(7) : at));
  }
  const answers: unknown[] = await nodes[0].server.timeout(10_000).emitWithAck('test');
  expect(answers).toHaveLength(3);
  expect(answers).toEqual(expect.arrayContaining([0, 1, Buffer.of(7)]));
});

test('a broadcast fails if a client does not answer in time', async () => {
  nodes[1].client.on('test', (answer: (value: unknown) => void) => answer(1));
  const answers = nodes[0].server.timeout(500).emitWithAck('test');
  await expect(answers).rejects.toMatchObject({ responses: [1] });
});

test('sockets of all processes join and leave rooms', async () => {
  nodes[0].server.socketsJoin('a');
  await eventually(() => expect(nodes.map(roomsOf)).toEqual([['a'], ['a'], ['a']]));
  nodes[0].server.in(nodes[1].socket.id).socketsJoin('b');
  await eventually(() => expect(nodes.map(roomsOf)).toEqual([['a'], ['a', 'b'], ['a']]));
  nodes[0].server.in('b').socketsLeave('a');
  await eventually(() => expect(nodes.map(roomsOf)).toEqual([['a'], ['b'], ['a']]));
});

test('sockets are disconnected after what was sent to them before', async () => {
  const events = received();
  for (let at = 0; at < 100; at += 1) nodes[0].server.emit('test', at);
  nodes[0].server.disconnectSockets(true);
  const expected = Array.from({ length: 100 }, (_, at) => at);
  await eventually(() => expect(nodes.some(({ client }) => client.connected)).toBe(false));
  expect(events).toEqual([expected, expected, expected]);
});

test('sockets of all processes are found, with their data', async () => {
  const [a, b] = nodes;
  b.socket.data = { user: 'ann' };
  await b.socket.join('x');
  expect(idsOf(await a.server.fetchSockets())).toEqual(
    new Set(nodes.map(({ socket }) => socket.id)),
  );
  expect(idsOf(await a.server.local.fetchSockets())).toEqual(new Set([a.socket.id]));
  const [found] = await a.server.in('x').fetchSockets();
  expect(found).toMatchObject({ id: b.socket.id, data: { user: 'ann' } });
  expect(found?.rooms.has('x')).toBe(true);
  expect(found?.handshake.headers.host).toBe(b.socket.handshake.headers.host);
});

test('servers send events to each other, and get answers', async () => {
  const seen: unknown[] = [];
  for (const [at, { server }] of nodes.entries()) {
    server.on('hello', (value: unknown, answer?: (value: unknown) => void) => {
      seen.push([at, value]);
      answer?.(at);
    });
  }
  nodes[0].server.serverSideEmit('hello', Buffer.of(1));
  await eventually(() => expect(seen).toHaveLength(2));
  expect(seen).toEqual(
    expect.arrayContaining([
      [1, Buffer.of(1)],
      [2, Buffer.of(1)],
    ]),
  );
  const answers: unknown[] = await nodes[0].server.serverSideEmitWithAck('hello', 2);
  expect(new Set(answers)).toEqual(new Set([1, 2]));
});

test('nobody waits for a process that is killed', async () => {
  await using small = await WebFleet.start(3, serve, 'fast');
  const [a, b, c] = await connectAll(small);
  await eventually(async () => expect(await a.server.of('/').adapter.serverCount()).toBe(3));
  b.server.on('hello', (answer: (value: unknown) => void) => answer('b'));
  const answers = a.server.serverSideEmitWithAck('hello');
  // Only the third process has not answered. Without the news of its death this would fail after 5 s.
  await c.member.kill();
  expect(await answers).toEqual(['b']);
  expect(idsOf(await a.server.fetchSockets())).toEqual(new Set([a.socket.id, b.socket.id]));
  for (const { client, server } of [a, b, c]) {
    client.disconnect();
    await server.close();
  }
});
