import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { recordingLogger } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import { expect, test, vi } from 'vitest';
import { gossipPresets } from '../../src/index.ts';
import { joinMemberlist } from '../../src/node.ts';

const [KEY, NEXT] = ['0123456789abcdef', 'fedcba9876543210'].map(btoa);
const local = { host: '127.0.0.1', port: 0, log: false } as const;
const hashicorp = { ...local, network: 'hashicorp', gossip: gossipPresets.local } as const;

function logged(log): string {
  return JSON.stringify(log.lines, (_key, value) =>
    value instanceof Error ? value.message : value,
  );
}

test('members turn encryption on, rotate the key, and leave', async () => {
  const received: string[] = [];
  const onMessage = (bytes: Uint8Array) => void received.push(Buffer.from(bytes).toString());
  await using a = await joinMemberlist({ ...hashicorp, onMessage });
  await using b = await joinMemberlist({ ...hashicorp, join: formatAddress(a.self.address) });
  const steps = [['plaintext', KEY], [KEY, 'plaintext'], [KEY], [KEY, NEXT], [NEXT, KEY], [NEXT]];
  for (const [turn, member] of steps.flatMap(() => [a, b]).entries()) {
    member.setKeys(steps[Math.floor(turn / 2)]);
    b.sendBestEffort(a.self, Buffer.from('packet'));
    await b.sendReliable(a.self, Buffer.from('stream'));
    await vi.waitFor(() => expect(received).toHaveLength(2), { interval: 2, timeout: 10_000 });
    expect(new Set(received.splice(0))).toEqual(new Set(['packet', 'stream']));
  }
  await b.leave();
  await vi.waitFor(() => expect(a.member(b.self.name)?.state).toBe('left'), { timeout: 10_000 });
});

test.each([
  [
    'another key',
    { ...hashicorp, keys: KEY },
    { ...hashicorp, keys: NEXT },
    'no key decrypts',
    'no key decrypts',
  ],
  ['no key', { ...hashicorp, keys: KEY }, hashicorp, 'is not encrypted', 'has no keys'],
  ["dskit's network", hashicorp, local, "is on dskit's network", "on HashiCorp's network"],
  ["HashiCorp's network", local, hashicorp, "on HashiCorp's network", "on dskit's network"],
])(
  'a joiner with %s is named in both logs',
  async (_name, ofSeed, ofJoiner, seedSays, joinerSays) => {
    const [seedLog, joinerLog] = [recordingLogger(), recordingLogger()];
    await using seed = await joinMemberlist({ ...ofSeed, log: seedLog });
    const join = formatAddress(seed.self.address);
    await using joiner = await joinMemberlist({ ...ofJoiner, join, log: joinerLog });
    expect(joiner.memberCount).toBe(1);
    expect(logged(joinerLog)).toContain(joinerSays);
    await vi.waitFor(() => expect(logged(seedLog)).toContain(seedSays), { timeout: 10_000 });
  },
);

test.each([
  [{ keys: [KEY] }, "keys needs network: 'hashicorp'"],
  [{ network: 'udp' }, "use 'dskit' or 'hashicorp'"],
  [{ network: 'hashicorp', secret: 'x' }, "secret needs dskit's network"],
  [{ network: 'hashicorp', keys: [undefined] }, 'base64 strings'],
])('%j is refused', async (options, fault) => {
  await expect(joinMemberlist({ ...local, ...options })).rejects.toThrow(fault);
});

test('a port that is taken for UDP is named', async () => {
  await using first = await joinMemberlist(local);
  const { port } = first.self.address;
  const socket = createSocket('udp4').bind(port, '127.0.0.1');
  await once(socket, 'listening');
  await first.close();
  await expect(joinMemberlist({ ...hashicorp, port })).rejects.toThrow('(UDP): another process');
  socket.close();
});

test('a buffer that is sent again is read again, and one too long for UDP is refused', async () => {
  const received: number[] = [];
  const options = { ...hashicorp, onMessage: (bytes) => void received.push(bytes[0]) };
  await using a = await joinMemberlist(options);
  const buffer = Uint8Array.of(1);
  a.sendBestEffort(a.self, buffer);
  a.sendBestEffort(a.self, buffer.fill(2));
  await vi.waitFor(() => expect(received).toEqual([1, 2]), { timeout: 10_000 });
  expect(() => a.sendBestEffort(a.self, new Uint8Array(70_000))).toThrow('use sendReliable()');
});

test("a later chunk of a stream may begin like a connection of dskit's network", async () => {
  const received: number[] = [];
  const options = { ...hashicorp, gossip: { ...hashicorp.gossip, compression: false } };
  await using a = await joinMemberlist({
    ...options,
    onMessage: (bytes) => void received.push(bytes.length),
  });
  await using b = await joinMemberlist({ ...options, join: formatAddress(a.self.address) });
  await b.sendReliable(a.self, new Uint8Array(500_000).fill(1));
  await vi.waitFor(() => expect(received).toEqual([500_000]), { timeout: 10_000 });
});
