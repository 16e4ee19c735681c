import { nodeRuntime } from '@ml/runtime/node';
import { expect, test } from 'vitest';
import { formatAddress } from '../../src/address.ts';
import { isLoopback } from '../../src/interfaces.ts';
import { createTcpTransport, listen } from '../../src/node.ts';
import { listenFault } from '../../src/node-listen.ts';
import { until } from '../helpers/real.ts';

const runtime = nodeRuntime();

test.each(['dskit', 'hashicorp'] as const)(
  'a packet can be text on the network %s',
  async (network) => {
    await using transport = await listen({ host: '127.0.0.1', port: 0, runtime, network });
    const received: string[] = [];
    await transport.listen({
      onPacket: ({ bytes }) => received.push(Buffer.from(bytes).toString()),
      onStream: () => {},
    });
    transport.sendPacket(transport.advertised, 'é');
    await until(() => received.length > 0);
    expect(received).toEqual(['é']);
    expect(() => transport.sendPacket(transport.advertised, {})).toThrow(/pass a Uint8Array/);
    expect(() => transport.sendPacket('127.0.0.1:1', 'x')).toThrow(/an object with host and port/);
  },
);

test('IPv6 can be in brackets, one address needs no list, and a number cannot be text', async () => {
  expect(listenFault({ host: '[::1]', advertise: '[::1]' })).toBeUndefined();
  expect(formatAddress({ host: '[::1]', port: 1 })).toBe('[::1]:1');
  expect(isLoopback('127.0.0.1')).toBe(true);
  await using transport = await createTcpTransport({
    runtime,
    bindAddresses: '127.0.0.1',
    bindPort: 0,
    advertiseAddress: '[::1]',
  });
  expect(transport.advertised).toEqual({ host: '::1', port: 7946 });
  await expect(createTcpTransport({ runtime, bindPort: '0' })).rejects.toThrow(
    /bindPort is the string/,
  );
});
