import { recordingLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { expect, test } from 'vitest';
import { createTcpTransport, listen } from '../../src/node.ts';
import { listenFault } from '../../src/node-listen.ts';

const RECORDS = {
  'one.test': ['2001:db8::1', '192.0.2.1'],
  'many.test': ['203.0.113.201', '203.0.113.202'],
  'mine.test': ['192.0.2.1', '127.0.0.1'],
};

async function open(options) {
  const log = recordingLogger();
  const resolveHost = async (name) => RECORDS[name] ?? [];
  const runtime = nodeRuntime({ log });
  await using transport = await listen({
    host: '127.0.0.1',
    port: 0,
    runtime,
    resolveHost,
    ...options,
  });
  return { ...transport.advertised, log: JSON.stringify(log.lines) };
}

// T-16
test.each([
  ['one.test:9100', '192.0.2.1'],
  ['mine.test:9100', '127.0.0.1'],
])('advertise %s is resolved to %s', async (advertise, host) => {
  expect(await open({ advertise })).toEqual({ host, port: 9100, log: '[]' });
});

test("the system resolves the names in the transport's settings", async () => {
  await using transport = await createTcpTransport({
    bindAddresses: ['localhost'],
    bindPort: 0,
    advertiseAddress: 'localhost',
    runtime: nodeRuntime(),
  });
  expect(transport.advertised).toEqual({ host: '127.0.0.1', port: 7946 });
});

test('a name with several addresses gets a warning', async () => {
  expect((await open({ advertise: 'many.test:1' })).log).toContain('has several addresses');
});

test('a name without an address is refused', async () => {
  await expect(open({ advertise: 'none.test:1' })).rejects.toThrow(
    'advertise address "none.test" has no IP address; set the option advertise to an IP',
  );
});

test.each(['10.0.1', '010.0.0.1', '0x7f000001', 'http://a.test', 'a.test:99999', ''])(
  'advertise %j is no address, and listen() says so',
  async (advertise) => {
    expect(listenFault({ advertise })).toContain('use an IP or a host name');
    await expect(open({ advertise })).rejects.toThrow('advertise is');
  },
);
