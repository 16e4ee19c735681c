import { Server } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { listen } from '../../src/node.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { until } from '../helpers/real.ts';

const ONE = Uint8Array.of(1);

describe.each(['dskit', 'hashicorp'] as const)('on the network %s', (network) => {
  async function open() {
    const transport = await listen({ host: '127.0.0.1', port: 0, network });
    onTestFinished(() => transport.close());
    const received: string[] = [];
    await transport.listen({
      onPacket: ({ bytes }) => received.push(Buffer.from(bytes).toString()),
      onStream: (stream) => stream.close(),
    });
    return { transport, received, at: transport.advertised };
  }

  test('a burst beyond the queue of sendPacket() arrives whole', async () => {
    const { transport, received, at } = await open();
    const texts = Array.from({ length: 1100 }, (_, index) => String(index));
    await Promise.all(texts.map((text) => transport.send(at, Buffer.from(text))));
    await until(() => received.length === texts.length);
    expect(new Set(received)).toEqual(new Set(texts));
  });

  test('packets and streams reach localhost', async () => {
    const { transport, received, at } = await open();
    const to = { host: 'localhost', port: at.port };
    transport.sendPacket(to, ONE);
    await transport.send(to, ONE);
    await until(() => received.length === 2);
    const stream = await transport.dial(to);
    expect(stream.remote).toEqual(at);
    await stream.close();
    await expect(stream.write(ONE)).rejects.toThrow('closed');
  });

  test('send() says why a packet cannot leave', async () => {
    const { transport, at } = await open();
    const large = new Uint8Array(network === 'dskit' ? 11 * 2 ** 20 : 70_000);
    const outcomes = await Promise.allSettled([transport.send(at, large), transport.send(at, ONE)]);
    expect(outcomes).toMatchObject([{ reason: { reason: 'invalid' } }, { status: 'fulfilled' }]);
    await transport.close();
    await expect(transport.send(at, ONE)).rejects.toMatchObject({ reason: 'closed' });
  });
});

test('a name without an address is reported, and looked up once', async () => {
  const resolveHost = vi.fn(async () => []);
  await using member = await loopbackMember({ resolveHost });
  const to = { host: 'nowhere.test', port: 1 };
  member.transport.sendPacket(to, ONE);
  await expect(member.transport.send(to, ONE)).rejects.toThrow('nowhere.test has no IP address');
  expect(member.log.lines).toMatchObject([{ level: 'warn', fields: { to: 'nowhere.test:1' } }]);
  expect(resolveHost).toHaveBeenCalledOnce();
});

test('a lookup that hangs ends with the timeout of a dial, or with the transport', async () => {
  const { transport } = await loopbackMember({
    resolveHost: () => new Promise(() => {}),
    closeTimeoutMs: 20,
  });
  const to = { host: 'slow.test', port: 1 };
  await expect(transport.dial(to, { timeoutMs: 1 })).rejects.toMatchObject({ reason: 'timeout' });
  const [sent] = await Promise.allSettled([transport.send(to, ONE), transport.close()]);
  expect(sent).toMatchObject({ reason: { reason: 'closed' } });
});

test('the search for a port skips one that the system reserves', async () => {
  const bind = vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (this: Server) {
    this.emit('error', Object.assign(new Error('reserved'), { code: 'EACCES' }));
    return this;
  });
  onTestFinished(() => bind.mockRestore());
  await using transport = await listen({ host: '127.0.0.1' });
  expect(transport.advertised.port).toBeGreaterThan(7946);
});
