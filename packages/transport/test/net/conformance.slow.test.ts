import { nodeRuntime } from '@ml/runtime/node';
import { describe, expect, test } from 'vitest';
import { transportConformance } from '../../src/conformance.ts';
import { createTcpTransport, listen } from '../../src/node.ts';
import type { TcpTransportConfig } from '../../src/tcp/options.ts';
import type { Transport } from '../../src/transport.ts';
import { loopback, withTls } from '../helpers/options.ts';
import { freePort, rest } from '../helpers/real.ts';

const many = { maxConcurrentWrites: 16, acquireWriterTimeoutMs: 10_000 };

describe.each([
  ['plain', { ...loopback, ...many }],
  ['TLS', withTls('member', many)],
])('the TCP transport over %s sockets', (_name, options) => {
  test.each(transportConformance)('$name', async ({ run }) => {
    await using a = await open(options);
    await using b = await open(options);
    await run(a, b, {
      settle: async (promise) => await promise,
      rest,
      bytesToFillBuffers: 40 * 1024 * 1024,
      refused: await freePort(),
      pair: async () => [await open(options), await open(options)],
    });
  });
});

describe("HashiCorp's network", () => {
  async function open(): Promise<Transport> {
    return await listen({
      network: 'hashicorp',
      host: '127.0.0.1',
      port: 0,
      runtime: nodeRuntime(),
    });
  }

  test.each(transportConformance)('$name', async ({ run }) => {
    await using a = await open();
    await using b = await open();
    await run(a, b, {
      settle: async (promise) => await promise,
      rest,
      bytesToFillBuffers: 40 * 1024 * 1024,
      refused: await freePort(),
      pair: async () => [await open(), await open()],
    });
  });
});

test('the error of a refused dial says that nobody listens', async () => {
  await using transport = await open(loopback);
  const dialling = transport.dial(await freePort(), { timeoutMs: 5000 });
  await expect(dialling).rejects.toThrow('nobody listens there');
});

async function open(options: Partial<TcpTransportConfig>): Promise<Transport> {
  return await createTcpTransport({ ...options, runtime: nodeRuntime() });
}
