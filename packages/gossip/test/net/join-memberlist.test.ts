import { formatAddress } from '@ml/transport';
import { expect, test, vi } from 'vitest';
import { joinMemberlist } from '../../src/node.ts';

const local = { host: '127.0.0.1', port: 0 } as const;

test('two calls make a cluster that knows its members and carries messages', async () => {
  const received: string[] = [];
  const onMessage = (bytes: Uint8Array) => void received.push(Buffer.from(bytes).toString());
  await using a = await joinMemberlist({ ...local, name: 'a', onMessage });
  const join = formatAddress(a.self.address);
  const meta = () => Buffer.from('http=3000');
  await using b = await joinMemberlist({ ...local, name: 'b', join, meta });
  expect(a.members().map(({ name }) => name.slice(0, 2))).toEqual(
    expect.arrayContaining(['a-', 'b-']),
  );
  expect(Buffer.from(a.member(b.self.name)?.meta ?? []).toString()).toBe('http=3000');
  await b.sendReliable(a.self, Buffer.from('hello'));
  await vi.waitFor(() => expect(received).toEqual(['hello']));
});

test('a mistake in the options is named, with the option that was meant', async () => {
  const join = (options: object) => joinMemberlist(options);
  await expect(join({ jion: 'x:1' })).rejects.toThrow('unknown option "jion", did you mean "join"');
  await expect(join({ gossip: { probeInterval: 1 } })).rejects.toThrow('"probeIntervalMs"');
  await expect(join({ port: 70_000 })).rejects.toThrow(
    'port is the number 70000; use a number from 0 to 65535',
  );
  await expect(join({ join: [undefined] })).rejects.toThrow('join needs strings');
  await expect(join({ tls: { cert: 'x' } })).rejects.toThrow('tls has the unknown option "cert"');
});

test('console can be the log, and is told when nobody answers', async () => {
  const lines: unknown[] = [];
  const take = (message: unknown) => void lines.push(message);
  const log = { info: take, warn: take, error: take };
  await using alone = await joinMemberlist({ ...local, join: '127.0.0.1:1', log });
  expect(alone.memberCount).toBe(1);
  expect(lines).toContain('no member answered the join: trying again');
});
