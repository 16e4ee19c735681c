import { recordingLogger } from '@ml/runtime';
import { resolveConfig } from '@ml/runtime/config';
import { nodeRuntime } from '@ml/runtime/node';
import { expect, test } from 'vitest';
import { selectFirstAddress, tcpTransportConfig } from '../../src/index.ts';
import { createTcpTransport } from '../../src/node.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { loopback, withTls } from '../helpers/options.ts';

const { bindAddresses: bindAddrs, ...tls } = withTls('member');
const config = resolveConfig(tcpTransportConfig, { ...tls, bindAddrs });

test('the old config turns on TLS and binds only its address', async () => {
  await using old = await createTcpTransport({ config, runtime: nodeRuntime() });
  await old.listen({ onPacket: () => {}, onStream: () => {} });
  expect(old.advertised.host).toBe('127.0.0.1');
  await using peer = await loopbackMember(withTls('member'));
  await using stream = await peer.transport.dial(old.advertised, { timeoutMs: 20_000 });
  expect(stream.remote).toEqual(old.advertised);
});

test('advertiseAddr takes effect, and undefined means the default', async () => {
  await using old = await createTcpTransport({
    config,
    runtime: nodeRuntime(),
    advertiseAddr: '127.0.0.9',
    advertisePort: undefined,
  });
  expect(old.advertised).toEqual({ host: '127.0.0.9', port: 7946 });
});

test('a misspelled option gets a warning', async () => {
  const log = recordingLogger();
  const options = { ...loopback, runtime: nodeRuntime({ log }), tlsEnable: true };
  await using _ = await createTcpTransport(options);
  expect(log.lines[0]?.message).toContain('"tlsEnable", did you mean "tlsEnabled"?');
});

test('selectFirstAddress has the results of both releases', () => {
  const ip = Uint8Array.of(169, 254, 3, 4);
  const interfaces = [{ name: 'en1', defaultRoute: false, addresses: [{ ip, prefixBits: 16 }] }];
  const found = selectFirstAddress(interfaces, { names: [], enableIpv6: false });
  expect(found).toEqual(ip);
  expect([found.ip, found.interfaceName, found.linkLocal]).toEqual([ip, 'en1', true]);
});
