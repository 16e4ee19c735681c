import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { Duplex } from 'node:stream';
import { connect, createServer } from 'node:tls';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, onTestFinished, test } from 'vitest';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { authority, type Files, filesOf, leaf, saved } from '../helpers/pki.ts';
import { until } from '../helpers/real.ts';

const root = authority('root');
const next = authority('next');
const issuing = authority('issuing', { issuer: root });
const renewed = (request = {}) => filesOf([leaf(issuing, request), issuing], [root]);
const usual = renewed();
const IN_USE = 'tls files changed and are in use';

async function start(first: Files, settings = {}) {
  const files = saved(first);
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed: 1, log });
  const member = await loopbackMember({ ...files.settings, ...settings, runtime });
  onTestFinished(async () => {
    await member[Symbol.asyncDispose]();
    files[Symbol.dispose]();
  });
  return {
    ...member,
    log,
    messages: () => log.lines.map(({ message }) => message),
    async reload(changed: Partial<Files>) {
      files.replace(changed);
      await runtime.runFor(10_000);
    },
    async dialItself() {
      const before = member.streams.length;
      await member.transport.dial(member.transport.advertised, { timeoutMs: 0 });
      await until(() => member.streams.length > before);
    },
  };
}

test.each([[[]], [['member.test']]])(
  'connections through an intermediate outlast changes of the CA file, with allowed names %j',
  async (tlsAllowedNames) => {
    const member = await start(usual, { tlsAllowedNames });
    await member.dialItself();
    for (const ca of [root.cert + next.cert, root.cert, issuing.cert]) {
      await member.reload({ ca });
      await member.dialItself();
    }
    expect(member.messages()).toEqual([IN_USE, IN_USE, IN_USE]);
    expect(member.count('ml_tcp_transport_open_streams')).toBe(8);
  },
);

// T-42
test.each([
  ['half a CA file', { ca: root.cert.slice(0, 200) }, /truncated/],
  ['half of a second CA', { ca: root.cert + next.cert.slice(0, 200) }, /truncated/],
  ['a CA file cut in a marker', { ca: `${root.cert}-----BE` }, /truncated/],
  ['a CA that lacks a line', { ca: root.cert + next.cert.replace(/\n.*/, '') }, /damaged/],
  ['a CA file without our root', { ca: next.cert }, /no chain to a trusted CA/],
  ['half an intermediate', { cert: usual.cert.slice(0, -200) }, /truncated/],
  ['a leaf without its intermediate', filesOf([leaf(issuing)], [root]), /no chain/],
  ['half a key', { key: usual.key.slice(0, 100) }, /truncated/],
  ['a key of another type', { key: renewed({ keyType: 'Ed25519' }).key }, /mismatch/],
  ['an expired leaf', renewed({ days: [-9, -1] }), /expired/],
  ['a leaf from the future', renewed({ days: [1, 9] }), /not valid before/],
  ['a leaf for servers', renewed({ usages: ['serverAuth'] }), /clientAuth/],
  ['a leaf without IPs', renewed({ names: ['member.test'] }), /lacks an IP/],
])('the old files stay in use after %s, until good ones come', async (_, changed, reason) => {
  const member = await start(usual);
  await member.reload(changed);
  await member.reload({});
  await member.dialItself();
  expect(member.count('ml_tcp_transport_tls_reload_errors_total')).toBe(2);
  expect(member.log.lines.map(({ fields }) => String(fields.err))).toEqual([
    expect.stringMatching(reason),
  ]);
  await member.reload(renewed());
  expect(member.messages().at(-1)).toBe(IN_USE);
});

test('faults that a member has started with do not block a renewal', async () => {
  const ca = next.cert + root.cert.slice(0, 200);
  const member = await start({ ...usual, ca });
  await member.reload({ ...renewed(), ca });
  expect(member.messages().at(-1)).toBe(IN_USE);
});

test('a slow handshake does not outlast the removal of its CA', async () => {
  const member = await start({ ...usual, ca: root.cert + next.cert });
  const raw = connectTcp(member.transport.advertised).on('error', () => {});
  const socket = new Duplex({ read() {}, write: (chunk, _, done) => raw.write(chunk, done) });
  const client = connect({ socket, servername: 'member.test', ...filesOf([leaf(next)], [root]) });
  onTestFinished(() => void client.on('error', () => {}).destroy());
  await once(raw, 'readable');
  await member.reload({ ca: root.cert });
  await new Promise((closed) =>
    raw
      .on('data', (chunk) => socket.push(chunk))
      .resume()
      .on('close', closed),
  );
  expect(member.messages()).toEqual([IN_USE, expect.stringContaining('no longer trusted')]);
});

const soon = { days: [-1, 2] } as const;
const shortRoot = authority('root', { pair: root.pair, ...soon });
const shortIssuing = authority('issuing', { issuer: root, pair: issuing.pair, ...soon });

test.each([
  ['the root', 2, [issuing], [shortRoot]],
  ['the intermediate', 2, [shortIssuing], [root]],
  ['a root that was renewed', 90, [issuing], [shortRoot, root]],
  ['an unrelated root', 90, [issuing], [authority('old', soon), root]],
])('if %s ends in 2 days, the expiry metric is %i days ahead', async (_, days, chain, trusted) => {
  const member = await start(filesOf([leaf(issuing), ...chain], trusted));
  const unixS = member.count('ml_tcp_transport_tls_certificate_expiry_timestamp_seconds');
  expect(Math.round((unixS - Date.now() / 1000) / 86_400)).toBe(days);
});

const ofNext = filesOf([leaf(next)], [root, next]);

test.each(['TLSv1.2', 'TLSv1.3'])(
  'packets resume a session of %s, until its CA is removed, T-55',
  async (maxVersion) => {
    const member = await start({ ...usual, ca: ofNext.ca });
    const resumed = [];
    const server = createServer({ ...ofNext, maxVersion }, (socket) => {
      socket.on('error', () => {}).once('data', () => resumed.push(socket.isSessionReused()));
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const outcomes = () => resumed.length + member.count('packets_sent_errors_total');
    const send = async () => {
      const before = outcomes();
      member.transport.sendPacket({ host: '127.0.0.1', port: server.address().port }, 'hello');
      await until(() => outcomes() > before);
    };
    for (let packet = 0; packet < 10; packet++) await send();
    expect([resumed[0], resumed[9]]).toEqual([false, true]);
    await member.reload({ ca: root.cert });
    await send();
    expect(resumed).toHaveLength(10);
  },
);

test('a client that offers its session is refused once its CA is removed, T-55', async () => {
  const member = await start({ ...usual, ca: ofNext.ca }, { tlsAllowedNames: ['member.test'] });
  const client = await start(ofNext);
  const send = () => client.transport.sendPacket(member.transport.advertised, 'hello');
  for (let packet = 1; packet <= 10; packet++) {
    send();
    await until(() => member.packets.length === packet);
  }
  await member.reload({ ca: root.cert });
  send();
  await until(() => member.messages().includes('tls handshake with a peer failed'));
  expect(member.packets).toHaveLength(10);
});
