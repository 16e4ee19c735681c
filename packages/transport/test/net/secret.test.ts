import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { recordingLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { describe, expect, test } from 'vitest';
import { createTcpTransport } from '../../src/node.ts';
import { listenFault } from '../../src/node-listen.ts';
import { deriveIdentity } from '../../src/tls/node-secret-certificate.ts';
import { type LoopbackMember, loopbackMember } from '../helpers/loopback-member.ts';
import { loopback, withTls } from '../helpers/options.ts';
import { freePort, until } from '../helpers/real.ts';

const OLD = '6f1d0c7be2a94c58a3b07d91e45f28c6';
const NEXT = 'b83e5a19c7d2406f9e1b4c8a70d3f562';

const refusals = (member: LoopbackMember): number =>
  member.count('ml_tcp_transport_inbound_rejected_total', 'handshake') +
  member.count('unknown_connections_total');

/** Whether a packet arrives. Waits until it does, or is refused. */
async function reaches(from: LoopbackMember, to: LoopbackMember): Promise<boolean> {
  from.transport.sendPacket(to.transport.advertised, Uint8Array.of(7));
  await until(() => to.packets.length + refusals(to) > 0);
  return to.packets.length > 0;
}

// T-50
test('the certificate of a secret never changes, or a rolling upgrade would split the cluster', () => {
  const { cert } = deriveIdentity(OLD, 'member.invalid');
  expect(createHash('sha256').update(cert).digest('hex')).toBe(
    '7618fd899fd01fde02f5f5e0ba6a6ba829152cee9e64aa6409120d50e9851256',
  );
});

test.each([
  [OLD, `${OLD}\n`],
  [OLD, [OLD, NEXT]],
  [[OLD, NEXT], `${NEXT}, ${OLD}`],
  [`${NEXT}\r\n${OLD}\r\n`, NEXT],
  [undefined, ['plaintext', NEXT]],
  [
    ['plaintext', NEXT],
    [NEXT, 'plaintext'],
  ],
  [[NEXT, 'plaintext'], NEXT],
])('members with %j and %j reach each other', async (first, second) => {
  await using a = await loopbackMember({ secret: first });
  await using b = await loopbackMember({ secret: second });
  expect([await reaches(a, b), await reaches(b, a)]).toEqual([true, true]);
});

describe('a member with a secret refuses, with address and cause,', () => {
  test.each([
    ['another secret', NEXT, /another secret/],
    ['another secret that trusts ours', [NEXT, OLD], /has another secret; give all/],
    ['no secret', undefined, /has no secret; give it the secret/],
  ])('a peer with %s', async (_what, secret, cause) => {
    await using member = await loopbackMember({ secret: OLD });
    await using peer = await loopbackMember({ secret });
    expect(await reaches(peer, member)).toBe(false);
    expect(member.log.lines).toMatchObject([
      {
        fields: {
          remote: expect.stringMatching(/^127\.0\.0\.1:\d{4,}$/),
          err: expect.stringMatching(cause),
        },
      },
    ]);
  });

  test('a TLS client without a certificate', async () => {
    await using member = await loopbackMember({ secret: OLD });
    const socket = connectTls({ ...member.transport.advertised, rejectUnauthorized: false });
    socket.on('error', () => {}).write(Uint8Array.of(2));
    await until(() => refusals(member) > 0);
    socket.destroy();
    expect(member.streams).toEqual([]);
    expect(member.log.lines[0]?.fields).toMatchObject({ err: expect.stringMatching(/no secret/) });
  });
});

test('a dialler says that the secret differs', async () => {
  await using a = await loopbackMember({ secret: OLD });
  await using b = await loopbackMember({ secret: NEXT });
  await expect(a.transport.dial(b.transport.advertised, { timeoutMs: 5000 })).rejects.toThrow(
    // Node.js would add the advice to trust the system's CAs.
    /127\.0\.0\.1:\d+: the peer has another secret(?!.*--use-system-ca)/s,
  );
});

test('a TCP health check is closed at once, without a warning', async () => {
  await using member = await loopbackMember({ secret: OLD });
  await once(connect(member.transport.advertised).end().resume(), 'close');
  expect(member.log.lines).toEqual([]);
});

test.each([
  ['', 'secret is empty'],
  [[], 'secret holds no secret'],
  ['tulip7', 'secret is shorter than 32 characters'],
  [`${OLD},`, 'secret 2 of 2 is empty'],
  [[OLD, 'tulip7'], 'secret 2 of 2 is shorter than 32 characters'],
  [[OLD, undefined], 'secret must be a string or a list of strings'],
  [Buffer.from(OLD), 'secret must be a string or a list of strings'],
  ['a'.repeat(64), 'secret is repetitive and easy to guess'],
  ['password123!'.repeat(3), 'secret is repetitive and easy to guess'],
])('the secret %j is refused', (secret, fault) => {
  // A JavaScript program can pass anything.
  expect(listenFault({ secret: secret as string })).toBe(
    `${fault}; generate one with \`openssl rand -hex 32\``,
  );
});

test('a secret does not go with TLS files', async () => {
  await expect(loopbackMember({ ...withTls('member'), secret: OLD })).rejects.toThrow(
    'exclude each other',
  );
});

test.each([
  [
    'on all addresses, open',
    { bindAddresses: [], secret: 'plaintext' },
    [/anybody who reaches the gossip port/],
  ],
  ['on all addresses, with a secret', { bindAddresses: [], secret: OLD }, []],
  ['on loopback, open', {}, []],
  ['that still accepts plaintext', { bindAddresses: [], secret: [OLD, 'plaintext'] }, [/anybody/]],
  ['with only an advertise port', { advertiseAddress: '', advertisePort: 80 }, [/has no effect/]],
])('the warnings of a member %s', async (_what, options, warnings) => {
  const log = recordingLogger();
  await using _transport = await createTcpTransport({
    ...loopback,
    advertiseAddress: '127.0.0.1',
    ...options,
    runtime: nodeRuntime({ log }),
  });
  expect(log.lines.map(({ message }) => message)).toEqual(
    warnings.map((warning) => expect.stringMatching(warning)),
  );
});

test.each([
  ['no secret', {}],
  ['a secret from an unset variable', { secret: undefined }],
  ['a second address beside loopback', { bindAddresses: ['127.0.0.1', '0.0.0.0'] }],
  ['TLS without a CA', { ...withTls('member', { tlsCaPath: '' }), bindAddresses: [] }],
])('a member with %s does not start, and names three remedies', async (_what, options) => {
  const error = await loopbackMember({ bindAddresses: [], ...options }).catch((thrown) => thrown);
  expect(error.code).toBe('ML_TRANSPORT_OPEN');
  expect(error.message.split('\n').slice(1)).toEqual([
    expect.stringContaining('127.0.0.1'),
    expect.stringMatching(/openssl rand|clientAuth/),
    expect.stringContaining('plaintext'),
  ]);
});

test.each([
  ['member', true],
  ['stranger', false],
])(
  'a member with a CA starts on all addresses; the certificate of a %s gets in: %s',
  async (name, getsIn) => {
    const { port } = await freePort();
    const where = {
      bindAddresses: [],
      bindPort: port,
      advertiseAddress: '127.0.0.1',
      advertisePort: port,
    };
    await using member = await loopbackMember(withTls('member', where));
    await using client = await loopbackMember(withTls(name));
    expect(await reaches(client, member)).toBe(getsIn);
  },
);

test('a comment that two secret files share lets nobody in', async () => {
  const comment = '# Gossip secret. The first line is the one in use.';
  await using production = await loopbackMember({ secret: `${comment}\n${OLD}\n` });
  await using staging = await loopbackMember({ secret: `${comment}\n${NEXT}\n` });
  expect(await reaches(staging, production)).toBe(false);
});
