import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { joinKv } from '../../src/node.ts';

const secret = '6f1d0c9a7b3e4d5f8a2c1b0e9d8f7a6b';
const key = '/q3+Zk8vR1xT0bN7mYc2Hw==';
const local = { host: '127.0.0.1', port: 0 };

/** All that a member logs and looks up while it starts. */
async function outputOf(options) {
  const seen = [];
  const note = async (...args) => {
    seen.push(args);
    return [];
  };
  const log = { debug: note, info: note, warn: note, error: note, child: () => log };
  const resolver = { lookupAddresses: note, lookupSrv: note };
  await using _kv = await joinKv({ ...local, log, resolver, ...options });
  return inspect(seen, { depth: 8 });
}

test.each([
  { secret, join: secret },
  { secret: ['plaintext', secret], join: [`seed,dns+${secret}:7946`] },
  { network: 'hashicorp', keys: [key], join: key },
])('a secret in join reaches neither the log nor DNS: %j', async (options) => {
  const output = await outputOf(options);
  expect(output).toContain('join holds');
  expect(output).not.toContain(secret);
  expect(output).not.toContain(key);
});

test('a longer host name that contains the secret is still looked up', async () => {
  expect(await outputOf({ secret, join: `app.${secret}.test` })).toContain(`app.${secret}.test`);
});

test.each(['join', 'host', 'advertise', 'port', 'network'])(
  'an error does not quote the secret in %s',
  async (option) => {
    const error = await outputOf({ secret, [option]: `${secret}:x` }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(Error);
    expect(inspect(error)).not.toContain(secret);
  },
);

test.each(['name', 'label'])('a secret in the public %s fails the start', async (option) => {
  const error = await outputOf({ secret, [option]: secret }).catch((thrown) => thrown);
  expect(error.message).toContain('rotate the secret');
  expect(inspect(error)).not.toContain(secret);
  expect(await outputOf({ secret, [option]: 'shop' })).not.toContain('rotate the secret');
});
