import { dirname } from 'node:path';
import { joinKv } from '@ml/kv/node';
import { beforeAll, expect, test } from 'vitest';

import { LAYOUTS } from '../../packages/transport/test/helpers/layouts.ts';
import { authority, filesOf, leaf, saved } from '../../packages/transport/test/helpers/pki.ts';
import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { GoPeers } from '../harness/go-peer.ts';
import { flagArguments } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';

beforeAll(async () => {
  await goBinary('peer');
}, BUILD_LIMIT_MS);

const startGo = (name: string, flags, bindAddress = '127.0.0.1') =>
  GoPeers.start({ name, bindAddress, flags: { ...flags, 'ring.lifecycler': 'none' } });

// The unit tests hold our own members to `failure`.
test.each(LAYOUTS)('dskit has our outcome, or a listed difference: %s', async (_, layout) => {
  const { cert, key, ca, serverName, host = '127.0.0.1', failure, differs } = layout;
  using files = saved({ cert, key, ca });
  const flags = { ...files.flags, 'memberlist.tls-server-name': serverName };
  const joinAll = async () => {
    await using seed = await startGo('seed', flags, host);
    await using late = await startGo('late', flags, host);
    await late.first.join(seed.first.gossipAddress);
    if (failure !== undefined) return;
    await using ours = await joinKv({
      host,
      port: 0,
      tls: { ...files.paths, serverName },
      join: seed.first.gossipAddress,
      abortIfFastJoinFails: true,
      log: false,
    });
    expect(await late.first.join(ours.identity.addr)).toBe(1);
  };
  const worksInGo = (failure === undefined) === (differs === undefined);
  if (worksInGo) await joinAll();
  else await expect(joinAll()).rejects.toThrow(/x509: |tls: /);
});

const root = authority('root');
const good = filesOf([leaf(root)], [root]);

async function doctor(flags, seed: GoPeers, env = {}): Promise<string> {
  const local = { 'memberlist.bind-addr': '127.0.0.1', 'memberlist.bind-port': 0 };
  const args = flagArguments({ ...flags, ...local });
  const command = [
    process.execPath,
    await serverMain(),
    'doctor',
    'join',
    seed.first.gossipAddress,
    ...args,
  ];
  return await runCommand(command, REPOSITORY_DIR, env).catch((error) => error.message);
}

test.each([
  [
    'half a CA file',
    { ca: root.cert.slice(0, 200) },
    /truncated or damaged\.\nFix: +Copy it again/,
  ],
  [
    'a missing intermediate',
    filesOf([leaf(authority('issuing', { issuer: root }))], [root]),
    /no chain to a trusted CA\.\nFix: +Append/,
  ],
  [
    'a wrong key usage',
    filesOf([leaf(root, { usages: ['clientAuth'] })], [root]),
    /usage serverAuth\.\nFix: +Reissue/,
  ],
])('the doctor explains %s on its own node', async (_, changed, verdict) => {
  using theirs = saved(good);
  using ours = saved({ ...good, ...changed });
  await using seed = await startGo('seed', theirs.flags);
  expect(await doctor(ours.flags, seed)).toMatch(verdict);
});

test('without a CA file, SSL_CERT_FILE and SSL_CERT_DIR name the CAs', async () => {
  using files = saved(good);
  await using seed = await startGo('seed', files.flags);
  const { caPath } = files.paths;
  const flags = { ...files.flags, 'memberlist.tls-ca-path': undefined };
  expect(await doctor(flags, seed)).toMatch(/not issued by a trusted CA/);
  for (const env of [{ SSL_CERT_FILE: caPath }, { SSL_CERT_DIR: dirname(caPath) }]) {
    expect(await doctor(flags, seed, env)).toMatch(/members reach this node/);
  }
});
