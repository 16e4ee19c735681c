import { createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { nodeRuntime } from '@ml/runtime/node';
import { describe, expect, test } from 'vitest';
import { AdvertiseError, BindError } from '../../src/errors.ts';
import { createTcpTransport } from '../../src/node.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { loopback } from '../helpers/options.ts';
import { freePort, until } from '../helpers/real.ts';

const runtime = nodeRuntime();
const hasIpv6 = Object.values(networkInterfaces()).some((infos) =>
  infos?.some(({ address }) => address === '::1'),
);
/** macOS has no 127.0.0.2, and a Linux container may have no IPv6. */
const SECOND_LOOPBACK = hasIpv6 ? '::1' : '127.0.0.2';

function listening(port: number, host: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(port, host, () => resolve(server));
  });
}

describe('binding', () => {
  test('to port 0 takes a free port and advertises it', async () => {
    await using member = await loopbackMember();
    expect(member.transport.advertised.host).toBe('127.0.0.1');
    expect(member.transport.advertised.port).toBeGreaterThan(0);
    expect(member.transport.advertisedIp).toEqual(Uint8Array.of(127, 0, 0, 1));
  });

  test('to port 0 with several addresses uses one port for all', async () => {
    await using member = await loopbackMember({
      bindAddresses: ['127.0.0.1', SECOND_LOOPBACK],
    });
    const { port } = member.transport.advertised;
    await using sender = await loopbackMember();
    sender.transport.sendPacket({ host: SECOND_LOOPBACK, port }, Uint8Array.of(1));
    await until(() => member.packets.length === 1);
    expect(member.packets[0]?.from).toMatchObject(sender.transport.advertised);
  });

  test('to one address that is given twice listens once', async () => {
    await using member = await loopbackMember({ bindAddresses: ['127.0.0.1', '127.0.0.1'] });
    member.transport.sendPacket(member.transport.advertised, Uint8Array.of(1));
    await until(() => member.packets.length === 1);
    expect([...(member.packets[0]?.bytes ?? [])]).toEqual([1]);
  });

  // T-14
  test.skipIf(!hasIpv6)('to 0.0.0.0 accepts IPv4 and IPv6', async () => {
    const { port } = await freePort();
    await using member = await loopbackMember({
      bindAddresses: ['0.0.0.0'],
      secret: 'plaintext',
      bindPort: port,
      advertiseAddress: '127.0.0.1',
    });
    await using sender = await loopbackMember({ bindAddresses: ['::1'] });
    sender.transport.sendPacket({ host: '127.0.0.1', port }, Uint8Array.of(4));
    sender.transport.sendPacket({ host: '::1', port }, Uint8Array.of(6));
    await until(() => member.packets.length === 2);
    expect(member.packets.map(({ bytes }) => bytes[0]).sort((a = 0, b = 0) => a - b)).toEqual([
      4, 6,
    ]);
    expect(member.packets[0]?.from).toMatchObject(sender.transport.advertised);
  });

  // T-11
  test('with an advertise address advertises the advertise port, not the port that it listens on', async () => {
    await using member = await loopbackMember({ advertiseAddress: '10.9.9.9' });
    expect(member.transport.advertised).toEqual({ host: '10.9.9.9', port: 7946 });
    expect(member.transport.advertisedIp).toHaveLength(16);
  });

  test('to a host name with a port fails', async () => {
    const options = { ...loopback, bindAddresses: ['localhost:1'], secret: 'plaintext' };
    const opening = createTcpTransport({ ...options, runtime });
    await expect(opening).rejects.toThrow(BindError);
    await expect(opening).rejects.toThrow(/"localhost:1".*the option bindAddresses/);
  });

  test('to a port in use fails and says what to do', async () => {
    const { port } = await freePort();
    const other = await listening(port, '127.0.0.1');
    const opening = createTcpTransport({ ...loopback, bindPort: port, runtime });
    await expect(opening).rejects.toThrow(/127\.0\.0\.1:\d+.*the option bindPort/);
    other.close();
  });

  test('to an address of another machine fails and says so', async () => {
    const options = { ...loopback, bindAddresses: ['192.0.2.1'], secret: 'plaintext' };
    await expect(createTcpTransport({ ...options, runtime })).rejects.toThrow(
      /does not have that address/,
    );
  });

  test('to two addresses listens on none if the second is in use', async () => {
    const { port } = await freePort();
    const other = await listening(port, SECOND_LOOPBACK);
    const options = { ...loopback, bindAddresses: ['127.0.0.1', SECOND_LOOPBACK], bindPort: port };
    await expect(createTcpTransport({ ...options, runtime })).rejects.toThrow(SECOND_LOOPBACK);
    const again = await listening(port, '127.0.0.1');
    again.close();
    other.close();
  });

  test('with a bad advertise address listens on nothing', async () => {
    const { port } = await freePort();
    const options = { ...loopback, bindPort: port, resolveHost: async () => [] };
    const opening = createTcpTransport({ ...options, runtime, advertiseAddress: 'node-1' });
    await expect(opening).rejects.toThrow(AdvertiseError);
    const again = await listening(port, '127.0.0.1');
    again.close();
  });

  test('without a private address fails and asks for an advertise address', async () => {
    const options = { ...loopback, bindAddresses: [], secret: 'plaintext' };
    const opening = createTcpTransport({ ...options, runtime, interfaces: [] });
    await expect(opening).rejects.toThrow(/the option advertiseAddress/);
  });

  test('ends when the transport is closed', async () => {
    const member = await loopbackMember();
    const { port } = member.transport.advertised;
    await member.transport[Symbol.asyncDispose]();
    const again = await listening(port, '127.0.0.1');
    again.close();
  });
});
