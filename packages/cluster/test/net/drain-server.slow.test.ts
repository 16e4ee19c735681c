import { once } from 'node:events';
import { Agent, createServer, get } from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import tls from 'node:tls';
import { Server } from 'socket.io';
import { io as client } from 'socket.io-client';
import { describe, test } from 'vitest';
import { deriveIdentity } from '../../../transport/src/tls/node-secret-certificate.ts';
import { socketIoAdapter } from '../../src/adapters/socket-io/socket-io.ts';
import { joinCluster } from '../../src/index.ts';

async function serve(listener?, identity?) {
  const warnings = [];
  const note = (...line) => warnings.push(line);
  const log = { debug() {}, info() {}, warn: note, error: note };
  const cluster = await joinCluster({ host: '127.0.0.1', port: 0, log });
  const server = (identity ? https.createServer(identity) : createServer(listener)).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  return { cluster, server, warnings, port: server.address().port };
}

const request = (options) =>
  new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', ...options }, (response) => {
      response.on('error', reject).on('end', () => resolve(response));
      response.resume();
    }).on('error', reject);
  });

describe.concurrent('a shutdown', () => {
  test('moves a busy keep-alive client away without an error', async ({ expect }) => {
    const { cluster, server, port, warnings } = await serve(async (_request, response) => {
      await cluster.map('visits').set('ann', 1);
      response.end();
    });
    const agent = new Agent({ keepAlive: true });
    expect((await request({ port, agent })).headers.connection).toBe('keep-alive');
    const stopped = cluster.shutdown({ server });
    expect((await request({ port, agent })).headers.connection).toBe('close');
    await stopped;
    expect(server.listening).toBe(false);
    expect(JSON.stringify(warnings)).not.toContain('shutdown');
  });

  test.for(['http', 'https'])(
    'closes upgraded and unused %s connections, and answers a slow request',
    async (protocol, { expect }) => {
      const isTls = protocol === 'https';
      const identity = deriveIdentity('any', 'shop.invalid');
      const { cluster, server, port, warnings } = await serve(undefined, isTls && identity);
      const to = { host: '127.0.0.1', port, ca: identity.cert, servername: 'shop.invalid' };
      const open = () => (isTls ? tls.connect(to) : connect(to)).resume();
      const [unused, upgraded] = [open(), open()];
      upgraded.write(
        'GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
      );
      await once(server, 'upgrade');
      const agent = new (isTls ? https.Agent : Agent)({ keepAlive: true });
      const answer = request({ ...to, protocol: `${protocol}:`, agent });
      const [, response] = await once(server, 'request');
      const stopped = cluster.shutdown({ server: [server] });
      await Promise.all([once(unused, 'close'), once(upgraded, 'close')]);
      response.end();
      expect((await answer).statusCode).toBe(200);
      await stopped;
      expect(warnings).toEqual([]);
    },
  );

  test('cuts an endless response at its deadline', async ({ expect }) => {
    const { cluster, server, port } = await serve((_request, response) => response.write('a'));
    const answer = request({ port }).catch(({ code }) => code);
    await once(server, 'request');
    await cluster.shutdown({ server, timeoutMs: 600 });
    expect([await answer, server.listening]).toEqual(['ECONNRESET', false]);
  });

  test.for(['server', 'drain'])(
    'waits for disconnect handlers with %s',
    async (option, { expect }) => {
      const { cluster, server, port } = await serve();
      const io = new Server(server, { adapter: socketIoAdapter(cluster) });
      client(`http://127.0.0.1:${port}`, { transports: ['websocket'], reconnection: false });
      const [socket] = await once(io.sockets, 'connection');
      const finished = [];
      for (const event of ['disconnecting', 'disconnect']) {
        socket.on(event, async () => {
          await new Promise((resolve) => setTimeout(resolve, 300));
          finished.push(cluster.kv.state.type);
        });
      }
      await cluster.shutdown(option === 'server' ? { server: io } : { drain: () => io.close() });
      expect(finished).toEqual(['running', 'running']);
    },
  );
});
