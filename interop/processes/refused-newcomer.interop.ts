// A refusal counts only if the seed is on another machine, so the seed runs in a network namespace.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { joinKv } from '@ml/kv/node';
import { expect, test } from 'vitest';

import { Namespace } from '../harness/netns.ts';

const pem = (name) =>
  join(import.meta.dirname, `../../packages/transport/test/fixtures/tls/${name}.pem`);
const tlsOf = (name, ca) => ({
  tls: {
    certPath: pem(name),
    keyPath: pem(`${name}-key`),
    caPath: pem(ca),
    serverName: 'member.test',
  },
});
const TLS = tlsOf('member', 'ca');
const PLAIN = { secret: 'plaintext' };
const keysOf = (keys) => ({ network: 'hashicorp', keys });
const SEED = `import { joinKv } from '@ml/kv/node';
  await joinKv(JSON.parse(process.argv[1]));
  console.log('listening');`;

test.each([
  ['has TLS certificates', TLS, PLAIN],
  ['has no TLS', PLAIN, TLS],
  ['not issued by a trusted CA', TLS, tlsOf('stranger', 'other-ca')],
  ["does not accept this member's certificate", TLS, tlsOf('stranger', 'two-ca')],
  ['has no keys', keysOf('plaintext'), keysOf(Buffer.alloc(32, 'a key').toString('base64'))],
])('a newcomer waits, and says: %s', async (cause, running, added) => {
  await using machine = await Namespace.create();
  const [command, ...prefix] = machine.execPrefix;
  const options = JSON.stringify({ host: machine.address, port: 7946, log: false, ...running });
  using seed = spawn(
    command,
    [...prefix, process.execPath, '--input-type=module', '-e', SEED, options],
    {
      cwd: import.meta.dirname,
    },
  );
  await once(seed.stdout, 'data');
  const seeds = [machine.address, machine.hostAddress].map((host) => `${host}:7946`);
  await using kv = await joinKv({
    host: machine.hostAddress,
    port: 7946,
    join: seeds,
    log: false,
    ...added,
  });
  await expect
    .poll(() => kv.joinState, { timeout: 20_000 })
    .toMatchObject({ isRefused: true, reason: expect.stringContaining(cause) });
});
