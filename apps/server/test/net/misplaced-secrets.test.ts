import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { loadConfig } from '@ml/config';
import { describeOptions, renderYaml } from '@ml/config/internal';
import { joinMemberlist } from '@ml/gossip/node';
import { joinKv } from '@ml/kv/node';
import { recordingLogger } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { tlsFixture } from '../../../../packages/transport/test/helpers/options.ts';
import { serverSection } from '../../src/config/server-config.ts';
import { readTokens } from '../../src/http/token-file.ts';

const tls = {
  certPath: tlsFixture('member.pem'),
  keyPath: tlsFixture('member-key.pem'),
  caPath: tlsFixture('ca.pem'),
};
const KEY = readFileSync(tls.keyPath, 'utf8');
const resolver = { lookupAddresses: async () => [], lookupSrv: async () => [] };

/** All that a call returns, throws or logs. */
async function outputOf(call): Promise<string> {
  const log = recordingLogger();
  const [outcome] = await Promise.allSettled([(async () => call(log))()]);
  return inspect([outcome, log.lines], { depth: 9 });
}

const joining = (join, options) =>
  outputOf(async (log) => {
    await using _member = await join({ host: '127.0.0.1', port: 0, resolver, log, ...options });
  });
const printing = (argument: string) =>
  outputOf(() => renderYaml(serverSection, loadConfig(serverSection, { argv: [argument] })));

describe.each([
  ['a private key', KEY, KEY.split('\n')[2]],
  ['a private key in base64', btoa(KEY), btoa(KEY).slice(90, 120)],
  ['a password in a URL', 'postgres://app:correct-horse@db.test/shop', 'correct-horse'],
])('%s is not shown', (_, value, secret) => {
  test.each([joinCluster, joinKv, joinMemberlist])('by %o', async (join) => {
    const names = [
      'host',
      'port',
      'advertise',
      'join',
      'name',
      'label',
      'tls',
      'secret',
      'keys',
      'network',
    ];
    for (const name of names) {
      expect.soft(await joining(join, { [name]: value }), name).not.toContain(secret);
    }
    for (const name of [...Object.keys(tls), 'serverName', 'allowedNames']) {
      for (const given of [value, Buffer.from(value)]) {
        expect
          .soft(await joining(join, { tls: { ...tls, [name]: given } }), name)
          .not.toContain(secret);
      }
    }
  });

  test('by the configuration, whichever flag has it', async () => {
    for (const { flag } of describeOptions(serverSection)) {
      expect.soft(await printing(`-${flag}=${value}`), flag).not.toContain(secret);
    }
    expect(await printing(value)).not.toContain(secret);
  });
});

test('a random secret in place of its file is not shown', async () => {
  const secret = 'k3Jd9+Qx7/Lm2Vb8Zr4Tn6Yw1Hs5Pc0=';
  for (const flag of ['secret.file', 'server.admin-token-file', 'memberlist.tls-key-path']) {
    expect(await printing(`-${flag}=${secret}`)).not.toContain(secret);
    expect(await printing(`-${flag}=/run/secrets/one`)).toContain('/run/secrets/one');
  }
  expect(await outputOf(() => readTokens(secret))).not.toContain(secret);
  expect(await joining(joinKv, { tls: { ...tls, keyPath: secret } })).not.toContain(secret);
});
