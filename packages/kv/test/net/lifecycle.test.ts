import { once } from 'node:events';
import { createServer } from 'node:net';
import { joinMemberlist } from '@ml/gossip/node';
import { describe, expect, onTestFinished, test } from 'vitest';
import { joinKv } from '../../src/node.ts';

const local = { host: '127.0.0.1', port: 0, log: false };

describe.each([
  ['joinMemberlist', joinMemberlist],
  ['joinKv', joinKv],
])('%s', (_, join) => {
  test('rejects with the reason of a signal that aborts its start', async () => {
    const stop = new AbortController();
    const seed = createServer((socket) => {
      socket.on('error', () => {}).resume();
      stop.abort(new RangeError('enough'));
    });
    onTestFinished(() => seed.close());
    await once(seed.listen(0, local.host), 'listening');
    const options = { ...local, join: `127.0.0.1:${seed.address().port}`, signal: stop.signal };
    await expect(join(options)).rejects.toThrow('enough');
    await expect(join(options)).rejects.toThrow('enough');
  });

  test('ignores its signal after the start, gets ready, and leaves at shutdown()', async () => {
    const stop = new AbortController();
    await using first = await join({ ...local, signal: stop.signal });
    stop.abort();
    const memberlist = first.memberlist ?? first;
    const second = await join({ ...local, join: `127.0.0.1:${memberlist.self.address.port}` });
    await Promise.all([first.ready(), second.ready()]);
    await Promise.all([second.shutdown(), second.shutdown()]);
    const { name } = second.self ?? second;
    await expect.poll(() => memberlist.member(name)?.state).toBe('left');
    await expect(second.ready()).rejects.toThrow(/closed/);
  });
});
