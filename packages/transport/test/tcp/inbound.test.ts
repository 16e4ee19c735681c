import { readFileSync } from 'node:fs';
import { md5 } from '@ml/wire/internal';
import { describe, expect, test } from 'vitest';
import type { Stream } from '../../src/transport.ts';
import { memoryMember } from '../helpers/memory-member.ts';

const SENDER = [...Buffer.from('10.1.2.3:7946')];
const PAYLOAD = [...Buffer.from('test')];
const DIGEST = [...md5(Uint8Array.from(PAYLOAD))];
const PACKET = [1, SENDER.length, ...SENDER, ...PAYLOAD, ...DIGEST];

function packetFrom(sender: readonly number[]): number[] {
  return [1, sender.length, ...sender, ...PAYLOAD, ...DIGEST];
}

// These tests expect what dskit does, and where we differ on purpose, what we do (T-22).
describe('a packet connection', () => {
  test('delivers the payload with the address of its sender, and the IP of its connection', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(...PACKET);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toEqual([
      {
        bytes: Uint8Array.from(PAYLOAD),
        from: { host: '10.1.2.3', port: 7946, source: '127.0.0.1' },
        receivedAt: expect.any(Number),
      },
    ]);
    expect(member.count('packets_received_total')).toBe(1);
    expect(member.count('packets_received_bytes_total')).toBe(4);
    expect(member.count('received_bytes_total')).toBe(PACKET.length);
    expect(member.count('packets_received_errors_total')).toBe(0);
    expect(peer.received).toEqual([]);
  });

  test('can arrive one byte at a time', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    for (const byte of PACKET) {
      peer.send(byte);
      await member.runtime.runFor(3);
    }
    expect(member.packets).toEqual([]);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toHaveLength(1);
  });

  test('with a wrong digest is counted and dropped', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(...PACKET.slice(0, -1), 0);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toEqual([]);
    expect(member.count('packets_received_total')).toBe(1);
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(member.count('ml_tcp_transport_digest_mismatches_total')).toBe(1);
  });

  test('with a wrong digest is delivered if dropBadDigest is false, as in dskit', async () => {
    const member = await memoryMember({ dropBadDigest: false });
    const peer = await member.connect();
    peer.send(...PACKET.slice(0, -1), 0);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toHaveLength(1);
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(member.count('packets_received_bytes_total')).toBe(4);
  });

  test.each([
    ['only the type', [1]],
    ['a sender longer than what comes', [1, 200, 1, 2, 3]],
    ['fewer than 16 bytes after the sender', [1, 0, ...Array<number>(15).fill(0)]],
  ])('with %s counts as an error', async (_what, bytes) => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(...bytes);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toEqual([]);
    expect(member.count('packets_received_total')).toBe(1);
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(member.log.lines).toMatchObject([
      { level: 'warn', fields: { remote: expect.stringMatching(/^127\.0\.0\.1:\d+$/) } },
    ]);
  });

  test.each([
    ['empty', []],
    ['not an address', [...Buffer.from('who knows')]],
    ['255 bytes', Array<number>(255).fill(0x31)],
    ['a forged log line', [...Buffer.from('x\n{"level":"error"}')]],
    ['not ASCII', [0xff, 0xfe, 0x00]],
  ])('whose sender is %s gets the address of its connection', async (_what, sender) => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(...packetFrom(sender));
    peer.end();
    await member.runtime.runFor(10);
    expect(member.packets).toMatchObject([{ from: { host: '127.0.0.1' } }]);
  });

  test('with control characters in its sender is logged in quotes', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(...packetFrom([0x61, 0x0a, 0x22, 0xff]), 0);
    peer.end();
    await member.runtime.runFor(10);
    expect(member.log.lines).toMatchObject([{ fields: { sender: '"a\\n\\"\\u00ff"' } }]);
  });

  test('that does not end is cut after the dial timeout, the write timeout and three seconds', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(1, 0, 42);
    await member.runtime.runFor(9990);
    expect(peer.socket.closed).toBe(false);
    await member.runtime.runFor(20);
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'timeout' }),
    ).toBe(1);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
  });

  test('that arrives slowly gets no more time', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    for (let second = 0; second < 12; second++) {
      peer.send(1);
      await member.runtime.runFor(1000);
    }
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
  });

  test('above the size limit is cut', async () => {
    const member = await memoryMember({ maxInboundPacketBytes: 100 });
    const peer = await member.connect();
    peer.send(1, 0, ...Array<number>(100).fill(7));
    await member.runtime.runFor(10);
    expect(member.count('packets_received_errors_total')).toBe(1);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'too_large' }),
    ).toBe(1);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
  });

  test('is cut if all unfinished packets together are too large, and others can arrive then', async () => {
    const member = await memoryMember({ maxBufferedBytes: 100 });
    const first = await member.connect();
    const second = await member.connect();
    first.send(1, 0, ...Array<number>(60).fill(7));
    second.send(1, 0, ...Array<number>(60).fill(7));
    await member.runtime.runFor(10);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'memory' }),
    ).toBe(1);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(1);
    const third = await member.connect();
    third.send(...PACKET);
    third.end();
    await member.runtime.runFor(10);
    expect(member.packets).toHaveLength(1);
  });

  test('is not cut for a larger one that comes later', async () => {
    const member = await memoryMember({ maxBufferedBytes: 100 });
    const small = await member.connect();
    small.send(...PACKET);
    const large = await member.connect();
    large.send(1, 0, ...Array<number>(95).fill(7));
    await member.runtime.runFor(10);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(1);
    small.end();
    await member.runtime.runFor(10);
    expect(member.packets).toHaveLength(1);
  });

  test('whose receiver throws an error does not stop the transport', async () => {
    const member = await memoryMember({
      onPacket: () => {
        throw new TypeError('receiver');
      },
    });
    for (let times = 0; times < 2; times++) {
      const peer = await member.connect();
      peer.send(...PACKET);
      peer.end();
      await member.runtime.runFor(10);
    }
    expect(member.packets).toHaveLength(2);
    expect(member.count('ml_tcp_transport_handler_errors_total')).toBe(2);
  });
});

describe('an inbound connection', () => {
  test('that closes without a byte changes no counter', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.end();
    await member.runtime.runFor(10);
    expect(member.count('packets_received_total')).toBe(0);
    expect(member.count('unknown_connections_total')).toBe(0);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
    expect(member.log.lines).toEqual([]);
  });

  test('that sends no byte is cut after a while', async () => {
    const member = await memoryMember();
    await member.connect();
    await member.runtime.runFor(10_010);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'timeout' }),
    ).toBe(1);
  });

  test.each([
    ['0x00', [0], 'unknown'],
    ['0x03', [3], 'unknown'],
    ['a TLS hello', [0x16, 3, 1, 2, 0, 1], 'tls'],
    ['another memberlist', [0xf4, 1, 0x61], 'memberlist'],
  ])(
    'that starts with %s is logged with the protocol that it seems to be',
    async (_what, bytes, protocol) => {
      const member = await memoryMember();
      const peer = await member.connect();
      peer.send(...bytes);
      await member.runtime.runFor(10);
      expect(member.count('unknown_connections_total')).toBe(1);
      expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
      expect(member.log.lines).toMatchObject([
        { level: 'error', message: 'unknown connection', fields: { protocol } },
      ]);
    },
  );

  test('with an HTTP request gets an answer and is logged once an hour', async () => {
    const member = await memoryMember();
    for (let times = 0; times < 3; times++) {
      const peer = await member.connect();
      peer.send(...Buffer.from('GET /metrics HTTP/1.1\r\n\r\n'));
      await member.runtime.runFor(100);
      peer.end();
      expect(Buffer.from(peer.received).toString()).toMatch(/^HTTP\/1\.1 400 .*gossip port/s);
      await member.runtime.runFor(2000);
    }
    expect(member.count('unknown_connections_total')).toBe(3);
    expect(member.log.lines).toHaveLength(1);
    await member.runtime.runFor(3_600_000);
    const late = await member.connect();
    late.send(...Buffer.from('HEAD / HTTP/1.1\r\n\r\n'));
    await member.runtime.runFor(2000);
    expect(member.log.lines).toHaveLength(2);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
  });

  test('above the limit is refused until another one has closed', async () => {
    const member = await memoryMember({ maxInboundConnections: 3 });
    const peers = [];
    for (let at = 0; at < 5; at++) peers.push(await member.connect());
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(3);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'connections' }),
    ).toBe(2);
    peers[0]?.end();
    await member.runtime.runFor(10);
    const next = await member.connect();
    next.send(...PACKET);
    next.end();
    await member.runtime.runFor(10);
    expect(member.packets).toHaveLength(1);
  });
});

test('one address gets only its part of the connections', async () => {
  const member = await memoryMember({ maxConnectionsPerAddress: 2 });
  const peers = [];
  for (let at = 0; at < 4; at++) peers.push(await member.connect());
  expect(member.count('ml_tcp_transport_inbound_connections')).toBe(2);
  peers[0]?.end();
  await member.runtime.runFor(10);
  (await member.connect()).send(2);
  await member.runtime.runFor(10);
  expect(member.streams).toHaveLength(1);
});

describe('an inbound stream', () => {
  test('is cut if it takes too much memory, with what its reader keeps', async () => {
    const member = await memoryMember({ maxBufferedBytes: 100 });
    for (let at = 0; at < 2; at++) (await member.connect()).send(2);
    await member.runtime.runFor(10);
    expect(member.streams).toHaveLength(2);
    const [first, second] = member.streams;
    first?.hold?.(60);
    second?.hold?.(50);
    await expect(first?.write(Uint8Array.of(1))).rejects.toThrow('closed');
    await member.runtime.runFor(10);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'memory' }),
    ).toBe(1);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(1);
    const third = await member.connect();
    third.send(2);
    third.send(...Array<number>(40).fill(7));
    await member.runtime.runFor(10);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(2);
  });

  test('takes memory only for the bytes that have not been read', async () => {
    const member = await memoryMember({ maxBufferedBytes: 100 });
    const peer = await member.connect();
    peer.send(2);
    const isOpenAfterSend = async (): Promise<boolean> => {
      peer.send(...Array<number>(60).fill(7));
      await member.runtime.runFor(10);
      return member.count('ml_tcp_transport_inbound_connections') === 1;
    };
    for (let times = 0; times < 5; times++) {
      expect(await isOpenAfterSend()).toBe(true);
      await member.streams[0]?.source[Symbol.asyncIterator]().next();
    }
    expect([await isOpenAfterSend(), await isOpenAfterSend()]).toEqual([true, false]);
  });

  test('for messages stays open however much it has brought', async () => {
    const received: number[] = [];
    const read = async (stream: Stream): Promise<void> => {
      for await (const chunk of stream.source) received.push(...chunk);
    };
    const member = await memoryMember({
      maxBufferedBytes: 100,
      onMessages: (stream) => void read(stream),
    });
    const peer = await member.connect();
    peer.send(3);
    for (let times = 0; times < 5; times++) {
      peer.send(...Array<number>(60).fill(7));
      await member.runtime.runFor(10);
    }
    expect(received).toHaveLength(300);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(1);
  });

  test('for messages is cut if its reader keeps too much', async () => {
    const streams: Stream[] = [];
    const member = await memoryMember({
      maxBufferedBytes: 100,
      onMessages: (stream) => void streams.push(stream),
    });
    (await member.connect()).send(3);
    await member.runtime.runFor(10);
    const [stream] = streams;
    for (const bytes of [80, -80, 80, -30, 50]) stream?.hold?.(bytes);
    await member.runtime.runFor(10);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(1);
    stream?.hold?.(1);
    await member.runtime.runFor(10);
    expect(member.count('ml_tcp_transport_inbound_connections')).toBe(0);
  });

  test('can arrive in any pieces and has no time limit', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(2);
    await member.runtime.runFor(60_000);
    const [stream] = member.streams;
    expect(stream).toBeDefined();
    peer.send(0xf4, 1);
    await member.runtime.runFor(5);
    peer.send(0x61);
    peer.end();
    await member.runtime.runFor(5);
    const got: number[] = [];
    for await (const chunk of stream?.source ?? []) got.push(...chunk);
    expect(got).toEqual([0xf4, 1, 0x61]);
    expect(member.count('incoming_streams_total')).toBe(1);
  });

  test('can bring its first bytes together with the type byte', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(2, 5, 6);
    peer.end();
    await member.runtime.runFor(5);
    const got: number[] = [];
    for await (const chunk of member.streams[0]?.source ?? []) got.push(...chunk);
    expect(got).toEqual([5, 6]);
  });

  test('above the limit is refused until another one has ended', async () => {
    const member = await memoryMember({ maxInboundStreams: 2 });
    for (let at = 0; at < 3; at++) (await member.connect()).send(2);
    await member.runtime.runFor(10);
    expect(member.streams).toHaveLength(2);
    expect(
      member.metrics.sum('ml_tcp_transport_inbound_rejected_total', { reason: 'streams' }),
    ).toBe(1);
    const disposed = member.streams[0]?.[Symbol.asyncDispose]();
    await member.runtime.runFor(2000);
    await disposed;
    (await member.connect()).send(2);
    await member.runtime.runFor(10);
    expect(member.streams).toHaveLength(3);
  });

  test('reads nothing from its connection while its reader does not read', async () => {
    const member = await memoryMember();
    const peer = await member.connect();
    peer.send(2);
    const state = { written: 0 };
    for (let at = 0; at < 10; at++) {
      peer.socket.write(new Uint8Array(32 * 1024), () => {
        state.written++;
      });
    }
    await member.runtime.runFor(100);
    expect(state.written).toBe(3);
  });
});

test('the transport has all metrics of dskit, and no others with its prefix', async () => {
  const facts: { metrics: readonly string[] } = JSON.parse(
    readFileSync(new URL('../vectors/metrics.json', import.meta.url), 'utf8'),
  );
  const member = await memoryMember();
  const names = member.metrics.names().filter((name) => name.startsWith('memberlist_'));
  expect(new Set(names)).toEqual(new Set(facts.metrics));
});
