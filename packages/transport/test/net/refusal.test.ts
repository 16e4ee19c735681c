import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { listen } from '../../src/node.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';

/** A probe ignores what answers at its own IP. Only Linux has a second one on loopback. */
const ELSEWHERE = '127.0.0.2';

// T-25
test.runIf(process.platform === 'linux')(
  'a newcomer recognises a member behind a proxy that rewrites HTTP',
  async ({ onTestFinished }) => {
    await using member = await loopbackMember();
    await using newcomer = await loopbackMember();
    const proxy = createServer((client) => {
      const pod = connect(member.transport.advertised);
      for (const socket of [client, pod]) socket.on('error', () => {});
      client.on('close', () => pod.destroy());
      pod.on('close', () => client.end());
      client.once('data', (first) => {
        const isHttp = /^[A-Z]+ [!-~]+ HTTP\/1\.[01]\r\n/.test(first.toString('latin1'));
        pod.write(first);
        pod.on('data', (bytes) =>
          client.write(isHttp ? `${bytes}`.replace('\r\n', '\r\nserver: envoy\r\n') : bytes),
        );
      });
    });
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, ELSEWHERE), 'listening');
    const seed = { host: ELSEWHERE, port: proxy.address().port };
    expect(await newcomer.transport.explainRefusal(seed, new AbortController().signal)).toMatch(
      /another label/,
    );
  },
);

const pem = (name) => fileURLToPath(new URL(`../fixtures/tls/${name}.pem`, import.meta.url));
const tlsOf = (name, ca, more = {}) => ({
  tls: {
    certPath: pem(name),
    keyPath: pem(`${name}-key`),
    caPath: pem(ca),
    serverName: 'member.test',
    ...more,
  },
});
const TLS = tlsOf('member', 'ca');
const SECRET = { secret: 'Vq3kR8xZp1Lm7TgYc5Hn0WsJd9BfEu2A' };

test.runIf(process.platform === 'linux').each([
  ['has TLS certificates, and this member has none', TLS, {}],
  ['has TLS certificates, and this member has a secret', TLS, SECRET],
  ['has no TLS', {}, TLS],
  ['has a secret, and this member has TLS certificates', SECRET, TLS],
  ['not issued by a trusted CA', TLS, tlsOf('stranger', 'other-ca')],
  ['for another name', TLS, tlsOf('member', 'ca', { serverName: 'other.test' })],
  ["does not accept this member's certificate", TLS, tlsOf('stranger', 'two-ca')],
  ['has another label', TLS, TLS],
])('a newcomer finds out about a member: %s', async (cause, theirs, ours) => {
  await using member = await listen({ host: ELSEWHERE, port: 0, ...theirs });
  await member.listen({ onPacket: () => {}, onStream: () => {} });
  await using newcomer = await listen({ host: '127.0.0.1', port: 0, ...ours });
  const { signal } = new AbortController();
  expect(await newcomer.explainRefusal(member.advertised, signal)).toContain(cause);
});

test.runIf(process.platform === 'linux')(
  'a newcomer with TLS takes no proxy without a backend for a member',
  async ({ onTestFinished }) => {
    const proxy = createServer((client) => client.destroy());
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, ELSEWHERE), 'listening');
    await using newcomer = await listen({ host: '127.0.0.1', port: 0, ...TLS });
    const seed = { host: ELSEWHERE, port: proxy.address().port };
    expect(await newcomer.explainRefusal(seed, new AbortController().signal)).toBeUndefined();
  },
);
