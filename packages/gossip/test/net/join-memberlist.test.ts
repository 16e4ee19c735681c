import { formatAddress } from '@ml/transport/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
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
  await expect.poll(() => received).toEqual(['hello']);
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

const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();
const patiently = { timeout: 20_000 };

test.each(['dskit', 'hashicorp'] as const)(
  'broadcasts of any size that are relayed reach all members on the network %s',
  async (network) => {
    // The origin sends each message to one member, once.
    const gossip = {
      retransmitFactor: 1,
      gossipNodes: 1,
      gossipIntervalMs: 20,
      probeIntervalMs: 0,
    };
    const seen = [0, 1, 2, 3].map(() => new Set<string>());
    const members = [];
    onTestFinished(() => Promise.all(members.map((member) => member.close())));
    for (const own of seen) {
      const onMessage = (bytes, _from, relay) => {
        if (own.has(textOf(bytes))) return;
        own.add(textOf(bytes));
        relay();
      };
      const join = members.map(({ self }) => formatAddress(self.address));
      members.push(await joinMemberlist({ ...local, network, gossip, onMessage }));
      await members.at(-1).join(join);
    }
    const messages = Array.from({ length: 20 }, (_, at) => `${at}`.padEnd(100 * at, 'é'));
    for (const message of messages) members[0].broadcast(message);
    await vi.waitFor(() => {
      for (const own of seen.slice(1)) expect(own).toEqual(new Set(messages));
    }, patiently);
  },
);

test('text and buffers of any kind are sent as their bytes, also from inside onMessage', async () => {
  const received: string[] = [];
  const onMessage = (bytes: Uint8Array) => void received.push(textOf(bytes));
  await using a = await joinMemberlist({ ...local, onMessage, meta: () => 'rôle' });
  await using b = await joinMemberlist({
    ...local,
    onMessage: (bytes) => b.sendBestEffort(a.self, `re: ${textOf(bytes)}`),
  });
  await b.join(formatAddress(a.self.address));
  expect(textOf(b.member(a.self.name).meta)).toBe('rôle');
  const { buffer } = new TextEncoder().encode('buffer');
  for (const message of ['é', buffer, new DataView(buffer, 3)])
    await a.sendReliable(b.self, message);
  a.sendBestEffort(b.self, 'packet');
  const wanted = ['re: buffer', 're: fer', 're: packet', 're: é'];
  await vi.waitFor(() => expect(new Set(received)).toEqual(new Set(wanted)), patiently);
});

test('what is no message or no member is refused at the call', async () => {
  await using a = await joinMemberlist(local);
  await expect(a.sendReliable(a.self, new Uint8Array(21 * 2 ** 20))).rejects.toThrow('split it');
  await expect(a.sendReliable(a.self, { a: 1 })).rejects.toThrow('the message is of type object');
  expect(() => a.sendBestEffort(a.self, 7)).toThrow('the message is of type number');
  expect(() => a.sendBestEffort('b', 'x')).toThrow('the recipient is the string "b"');
  await expect(a.ping(a.self.name)).rejects.toThrow('pass one from members()');
  await expect(joinMemberlist({ ...local, meta: 'x' })).rejects.toThrow('meta is the string x');
  await expect(joinMemberlist({ ...local, gossip: { gossipNodes: '3' } })).rejects.toThrow(
    'gossipNodes is the string "3"',
  );
  await a.close();
  expect(() => a.broadcast('x')).toThrow('the memberlist is closed');
});

test.each([
  [{ meta: async () => 'x' }, 'the result of meta() is of type object'],
  [{ onMessage: {} }, 'onMessage is an object; use a function'],
  [{ gossip: { newsAtOnce: 'false' } }, 'newsAtOnce is the string "false": use true or false'],
])('%o is refused', async (options, message) => {
  await expect(joinMemberlist({ ...local, ...options })).rejects.toThrow(message);
});

test.each(['dskit', 'hashicorp'])(
  'close() sends a long broadcast on the network %s',
  async (network) => {
    const options = { host: '127.0.0.1', port: 0, log: false, network };
    const lengths = [];
    await using a = await joinMemberlist({
      ...options,
      onMessage: ({ length }) => void lengths.push(length),
    });
    const b = await joinMemberlist({ ...options, join: `127.0.0.1:${a.self.address.port}` });
    b.broadcast(new Uint8Array(2 ** 20));
    await b.close();
    await expect.poll(() => lengths).toContain(2 ** 20);
  },
);
