import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { nodeRuntime } from '@ml/runtime/node';
import { expect, onTestFinished, test } from 'vitest';
import { listen } from '../../src/tcp/node-listener.ts';

const HOST = '127.0.0.1';

async function open(port = 0) {
  const seen = { accepted: 0, failures: [] };
  const events = {
    onAccept() {
      seen.accepted += 1;
      return false;
    },
    onFailure: (error) => seen.failures.push(error),
  };
  const listener = await listen({ host: HOST, port }, events, { timers: nodeRuntime().timers });
  onTestFinished(() => listener.close());
  return { listener, seen };
}

/** Fills the accept queue while this process's event loop is blocked. */
function queueConnections(port, count) {
  const program = `for (let at = 0; at < ${count}; at++) {
    const socket = require('node:net').connect(${port}, '${HOST}', () => socket.destroy());
  }`;
  expect(spawnSync(process.execPath, ['-e', program]).status).toBe(0);
}

test.runIf(process.platform === 'linux')(
  'after a reset of its queue, a listener accepts 100 connections within ten turns, T-54',
  async () => {
    const { listener, seen } = await open();
    queueConnections(listener.port, 100);
    listener.shed();
    await nextTurn();
    expect([seen.accepted, listener.sockets]).toEqual([0, 128]);
    queueConnections(listener.port, 100);
    for (let turn = 0; turn < 10; turn++) await nextTurn();
    expect(seen).toEqual({ accepted: 100, failures: [] });
  },
);

test.runIf(process.platform === 'linux')(
  'a listener that runs out of file descriptors in a reset goes on with one socket',
  () => {
    const program = `
      import { listen } from '${new URL('../../src/tcp/node-listener.ts', import.meta.url)}';
      const events = { onFailure: ({ cause }) => console.log(cause.code) };
      const listener = await listen({ host: '${HOST}', port: 0 }, events, {});
      listener.shed();
      await new Promise(setImmediate);
      console.log(listener.sockets);
      await listener.close();`;
    const node = [process.execPath, '--conditions=@ml/source', '-e', program];
    const { stdout } = spawnSync('sh', ['-c', 'ulimit -n 100 && exec "$@"', 'sh', ...node]);
    expect(String(stdout)).toBe('EMFILE\n1\n');
  },
);

test('a second member cannot take the port of one that has reset its queue', async () => {
  const { listener, seen } = await open();
  for (let reset = 0; reset < 2; reset++) {
    listener.shed();
    await nextTurn();
    await expect(open(listener.port)).rejects.toThrow('another process has the port');
  }
  expect(seen.failures).toEqual([]);
});

test.each([0, 1, 2, 3, 10, 1000])(
  'no socket listens after a close that comes %i ticks after a reset',
  async (ticks) => {
    const { listener } = await open();
    listener.shed();
    for (let tick = 0; tick < ticks; tick++) await new Promise(process.nextTick);
    await listener.close();
    await nextTurn();
    await expect(once(connect(listener.port, HOST), 'connect')).rejects.toThrow('ECONNREFUSED');
  },
);
