import { copyFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { type Runtime, recordingLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { describe, expect, test } from 'vitest';
import { DialError } from '../../src/errors.ts';
import { createTcpTransport } from '../../src/node.ts';
import { type LoopbackMember, loopbackMember } from '../helpers/loopback-member.ts';
import { loopback, tlsFixture, withTls } from '../helpers/options.ts';
import { until } from '../helpers/real.ts';

async function dial(from: LoopbackMember, to: LoopbackMember): Promise<string> {
  try {
    const stream = await from.transport.dial(to.transport.advertised, { timeoutMs: 5000 });
    await stream[Symbol.asyncDispose]();
    return 'connected';
  } catch (error) {
    return error instanceof DialError ? `${error.reason}: ${error.message}` : String(error);
  }
}

async function between(
  server: Parameters<typeof withTls>,
  client: Parameters<typeof withTls>,
): Promise<string> {
  await using b = await loopbackMember({ ...withTls(...server) });
  await using a = await loopbackMember({ ...withTls(...client) });
  return await dial(a, b);
}

// T-40, T-44
describe('a TLS client', () => {
  test('accepts a certificate with the dialled IP', async () => {
    expect(await between(['member'], ['member'])).toBe('connected');
  });

  test('accepts certificates of both authorities in a file', async () => {
    const bundle = { tlsCaPath: tlsFixture('two-ca.pem') };
    expect(await between(['member'], ['member', bundle])).toBe('connected');
    expect(await between(['stranger'], ['member', bundle])).toBe('connected');
  });

  test.each([
    ['expired', /^tls: .*has expired; renew it/],
    ['stranger', /^tls: .*not issued by a trusted CA; set the CA path/],
    ['nosan', /^tls: .*no subject alternative name/],
    ['named', /^tls: .*set the TLS server name/],
  ])('refuses the certificate "%s" and says why', async (name, reason) => {
    expect(await between([name], ['member'])).toMatch(reason);
  });

  test('accepts a certificate without an IP if its name is configured', async () => {
    const expected = { tlsServerName: 'member.test' };
    expect(await between(['named'], ['member', expected])).toBe('connected');
  });

  test('never takes the common name for the configured name', async () => {
    const client = { tlsServerName: 'member.test', tlsCaPath: tlsFixture('uri-only.pem') };
    expect(await between(['uri-only'], ['member', client])).toMatch(/^tls: .*another name/);
  });

  test('refuses a certificate with another name than the configured one', async () => {
    const other = { tlsServerName: 'other.test' };
    expect(await between(['member'], ['member', other])).toMatch(
      /^tls: .*set the TLS server name.*other\.test/,
    );
  });

  test('accepts any certificate with tlsInsecureSkipVerify', async () => {
    const skip = { tlsInsecureSkipVerify: true };
    expect(await between(['expired'], ['member', skip])).toBe('connected');
    expect(await between(['stranger'], ['member', skip])).toBe('connected');
  });

  test('fails if its TLS version is too old', async () => {
    const old = await loopbackMember({
      ...withTls('member', { tlsMinVersion: 'VersionTLS13' }),
    });
    const { host, port } = old.transport.advertised;
    const socket = connectTls({ host, port, rejectUnauthorized: false, maxVersion: 'TLSv1.2' });
    const failed = await new Promise<boolean>((resolve) => {
      socket.once('secureConnect', () => resolve(false));
      socket.once('error', () => resolve(true));
    });
    expect(failed).toBe(true);
    await old.transport[Symbol.asyncDispose]();
  });
});

describe('a TLS server', () => {
  test('does not ask clients for a certificate, as in dskit', async () => {
    await using member = await loopbackMember({ ...withTls('member') });
    await using guest = await loopbackMember({ ...withTls('stranger') });
    expect(await dial(guest, member)).toBe('connected');
  });

  test('and a client say what to do if only one of them has TLS', async () => {
    await using member = await loopbackMember({ ...withTls('member') });
    await using plain = await loopbackMember({});
    expect(await dial(member, plain)).toMatch(/^tls: .*use TLS on all members/);
    plain.transport.sendPacket(member.transport.advertised, Uint8Array.of(1));
    await until(() => member.count('ml_tcp_transport_inbound_rejected_total', 'handshake') === 1);
    expect(member.log.lines).toMatchObject([
      {
        level: 'warn',
        fields: { err: expect.stringMatching(/does not speak TLS; use TLS on all/) },
      },
    ]);
  });

  test('with requireClientCertificate refuses clients of another authority', async () => {
    await using member = await loopbackMember({
      ...withTls('member'),
      requireClientCertificate: true,
    });
    await using friend = await loopbackMember({ ...withTls('named') });
    await using guest = await loopbackMember({ ...withTls('stranger') });
    guest.transport.sendPacket(member.transport.advertised, Uint8Array.of(1));
    await until(() => member.count('ml_tcp_transport_inbound_rejected_total', 'handshake') === 1);
    friend.transport.sendPacket(member.transport.advertised, Uint8Array.of(2));
    await until(() => member.packets.length === 1);
    expect(member.packets[0]?.bytes).toEqual(Uint8Array.of(2));
  });

  test('with requireClientCertificate refuses clients that show none', async () => {
    await using member = await loopbackMember({
      ...withTls('member'),
      requireClientCertificate: true,
    });
    const { host, port } = member.transport.advertised;
    const socket = connectTls({ host, port, rejectUnauthorized: false });
    const read: Uint8Array[] = [];
    socket.on('data', (chunk) => read.push(chunk));
    socket.on('error', () => {});
    socket.write(Uint8Array.of(2, 6));
    await new Promise((resolve) => socket.once('close', resolve));
    expect(read).toEqual([]);
    expect(member.log.lines).toMatchObject([
      { fields: { err: expect.stringMatching(/presents no certificate; give it a certificate/) } },
    ]);
  });

  test('says why it refuses the certificate of a client', async () => {
    await using member = await loopbackMember({
      ...withTls('member'),
      requireClientCertificate: true,
    });
    await using guest = await loopbackMember({ ...withTls('expired') });
    guest.transport.sendPacket(member.transport.advertised, Uint8Array.of(1));
    await until(() => member.log.lines.length === 1);
    expect(member.log.lines[0]?.fields).toMatchObject({
      remote: expect.stringMatching(/^127\.0\.0\.1:\d{4,}$/),
      err: expect.stringMatching(/has expired; renew it/),
    });
  });

  test('has a metric for the expiry of its certificate', async () => {
    await using member = await loopbackMember({ ...withTls('expired') });
    const name = 'ml_tcp_transport_tls_certificate_expiry_timestamp_seconds';
    expect(member.metrics.value(name)).toBe(Date.UTC(2020, 0, 2) / 1000);
  });
});

describe('with tlsAllowedNames', () => {
  const onlyThisIp = { tlsAllowedNames: ['other.test', '127.0.0.1'] };

  test('a server refuses clients with another name', async () => {
    await using member = await loopbackMember({ ...withTls('member'), ...onlyThisIp });
    await using friend = await loopbackMember({ ...withTls('member') });
    await using guest = await loopbackMember({ ...withTls('named') });
    guest.transport.sendPacket(member.transport.advertised, Uint8Array.of(1));
    await until(() => member.count('ml_tcp_transport_inbound_rejected_total', 'handshake') === 1);
    expect(member.log.lines[0]?.fields).toMatchObject({
      err: expect.stringMatching(
        /for DNS:member\.test, and none of that is in the option tls.allowedNames/,
      ),
    });
    friend.transport.sendPacket(member.transport.advertised, Uint8Array.of(2));
    await until(() => member.packets.length === 1);
    expect(member.packets[0]?.bytes).toEqual(Uint8Array.of(2));
  });

  test('a client refuses servers with another name', async () => {
    await using server = await loopbackMember({ ...withTls('named') });
    await using client = await loopbackMember({
      ...withTls('member', { tlsServerName: 'member.test' }),
      ...onlyThisIp,
    });
    expect(await dial(client, server)).toMatch(/^tls: .*the option tls.allowedNames/);
  });

  test.each([
    ['named', 'member.test', /^connected/],
    ['named', 'other.test', /^tls: .*the option tls.allowedNames/],
    ['stranger', '127.0.0.1', /^tls: .*not issued by a trusted CA/],
  ])(
    'tlsInsecureSkipVerify skips only the dialled address: "%s" where %s is allowed',
    async (certificate, allowed, outcome) => {
      await using server = await loopbackMember({ ...withTls(certificate) });
      await using client = await loopbackMember({
        ...withTls('member', { tlsInsecureSkipVerify: true }),
        tlsAllowedNames: [allowed],
      });
      expect(await dial(client, server)).toMatch(outcome);
    },
  );
});

test.each([
  [{ requireClientCertificate: true }, /TLS is off; set the option tlsEnabled/],
  [
    { ...withTls('member', { tlsCaPath: '' }), tlsAllowedNames: ['a'] },
    /the option tls.caPath is not set/,
  ],
])('a setting that would keep nobody out is refused at the start: %j', async (options, reason) => {
  const opening = createTcpTransport({ ...loopback, ...options, runtime: nodeRuntime() });
  await expect(opening).rejects.toThrow(reason);
});

test('a certificate without TLS is warned of, because messages are sent in plain text', async () => {
  const log = recordingLogger();
  const options = { ...withTls('member'), tlsEnabled: false, runtime: nodeRuntime({ log }) };
  await using _transport = await createTcpTransport({ ...loopback, ...options });
  expect(log.lines).toMatchObject([
    { level: 'warn', message: expect.stringContaining('set the option tlsEnabled') },
  ]);
});

describe('TLS files', () => {
  const runtime = nodeRuntime();

  test.each([
    ['tlsCertPath', 'missing.pem', /missing\.pem \(the option tls.certPath\)/],
    ['tlsKeyPath', 'missing.pem', /missing\.pem \(the option tls.keyPath\)/],
    ['tlsCaPath', 'missing.pem', /missing\.pem \(the option tls.caPath\)/],
    ['tlsCaPath', 'empty.pem', /empty\.pem \(the option tls.caPath\) holds no PEM certificate/],
    ['tlsCertPath', 'member-key.pem', /the option tls.certPath\) holds no PEM certificate/],
    ['tlsKeyPath', 'member.pem', /the option tls.keyPath\) holds no PEM private key/],
    ['tlsKeyPath', 'named-key.pem', /cannot be used together/],
  ])('%s = %s is refused at the start', async (setting, file, message) => {
    const options = withTls('member', { [setting]: tlsFixture(file) });
    const opening = createTcpTransport({ ...options, runtime });
    await expect(opening).rejects.toMatchObject({ code: 'ML_TRANSPORT_TLS_CONFIG' });
    await expect(opening).rejects.toThrow(message);
  });

  test('with a cipher suite that OpenSSL does not have cause a warning', async () => {
    const log = recordingLogger();
    const options = withTls('member', {
      tlsCipherSuites: 'TLS_RSA_WITH_RC4_128_SHA,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
    });
    const transport = await createTcpTransport({ ...options, runtime: nodeRuntime({ log }) });
    expect(log.lines).toMatchObject([{ level: 'warn', fields: { ciphers: ['RC4-SHA'] } }]);
    await transport[Symbol.asyncDispose]();
  });

  test('are used for new connections as soon as they change', async () => {
    await using server = await loopbackMember({
      ...withTls('member'),
      requireClientCertificate: true,
    });
    const files = changingFiles('stranger');
    const virtual = new VirtualRuntime({ seed: 1 });
    await using client = await loopbackMember({ ...files.options, runtime: virtual });
    client.transport.sendPacket(server.transport.advertised, Uint8Array.of(1));
    await until(() => server.count('ml_tcp_transport_inbound_rejected_total', 'handshake') === 1);
    files.install('member');
    await virtual.runFor(1000);
    client.transport.sendPacket(server.transport.advertised, Uint8Array.of(2));
    await until(() => server.packets.length === 1);
  });

  test('are used when they change, unless the new ones are bad', async () => {
    const { install, options, key } = changingFiles('member');
    const log = recordingLogger();
    const virtual = new VirtualRuntime({ seed: 1, log });
    await using member = await loopbackMember({
      ...options,
      requireClientCertificate: false,
      runtime: virtual satisfies Runtime,
    });
    const before = await serialOf(member);
    install('renewed');
    await virtual.runFor(10_000);
    const after = await serialOf(member);
    expect(after).not.toBe(before);
    writeFileSync(key, 'nothing');
    await virtual.runFor(20_000);
    expect(await serialOf(member)).toBe(after);
    expect(member.count('ml_tcp_transport_tls_reload_errors_total')).toBe(2);
    expect(log.lines.map(({ message }) => message)).toEqual([
      'tls files changed and are in use',
      'changed tls files are unusable, keeping the former',
    ]);
  });
});

test('a replaced CA ends the connections that it does not vouch for, in both directions', async () => {
  const tlsCaPath = join(mkdtempSync(join(tmpdir(), 'ml-tls-')), 'ca.pem');
  copyFileSync(tlsFixture('two-ca.pem'), tlsCaPath);
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed: 1, log });
  await using member = await loopbackMember({
    ...withTls('member', { tlsCaPath }),
    requireClientCertificate: true,
    runtime,
  });
  await using friend = await loopbackMember(withTls('renewed'));
  await using evicted = await loopbackMember(withTls('stranger'));
  for (const peer of [friend, evicted]) {
    await peer.transport.dial(member.transport.advertised, { timeoutMs: 0 });
    await member.transport.dial(peer.transport.advertised, { timeoutMs: 0 });
  }
  const open = (): number => member.count('ml_tcp_transport_open_streams');
  await until(() => open() === 4);

  copyFileSync(tlsFixture('ca.pem'), tlsCaPath);
  await runtime.runFor(10_000);
  await until(() => open() === 2);
  const closed = log.lines.filter(({ message }) => message.includes('no longer trusted'));
  expect(closed.map(({ fields: { remote } }) => remote)).toContain(
    `127.0.0.1:${evicted.transport.advertised.port}`,
  );
  expect(closed).toHaveLength(2);
});

/** A copy of a certificate and its key, which can be replaced by others. */
function changingFiles(first: string): {
  readonly install: (name: string) => void;
  readonly options: ReturnType<typeof withTls>;
  readonly key: string;
} {
  const folder = mkdtempSync(join(tmpdir(), 'ml-tls-'));
  const cert = join(folder, 'cert.pem');
  const key = join(folder, 'key.pem');
  const install = (name: string): void => {
    copyFileSync(tlsFixture(`${name}.pem`), cert);
    copyFileSync(tlsFixture(`${name}-key.pem`), key);
  };
  install(first);
  return { install, key, options: withTls('member', { tlsCertPath: cert, tlsKeyPath: key }) };
}

function serialOf(member: LoopbackMember): Promise<string> {
  const { host, port } = member.transport.advertised;
  return new Promise((resolve, reject) => {
    const socket = connectTls({ host, port, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate().serialNumber);
      socket.end();
    });
    socket.once('error', reject);
  });
}
