import { expect, test } from 'vitest';
import { isAlone } from '../../src/join/state.ts';

const [LOOPBACK, IP] = ['127.0.0.1', '10.0.0.1'];
const at = (host, ...ports) => ports.map((port) => `${host}:${port}`);

test.each([
  ['loopback seeds', LOOPBACK, at(LOOPBACK, 7946, 7947), {}, true],
  [
    'localhost under the default host',
    IP,
    ['localhost:7946'],
    { addresses: at(LOOPBACK, 7946) },
    true,
  ],
  ['several ports of its IP', IP, at(IP, 7946, 7947), {}, true],
  ['only its own IP and port', IP, at(IP, 7946), {}, false],
  ['a seed on another machine', IP, [...at(IP, 7946, 7947), '10.0.0.2:7946'], {}, false],
  [
    'a host name that means loopback only here',
    IP,
    ['node-1:7946'],
    { addresses: ['127.0.1.1:7946'] },
    false,
  ],
  ['discovery by DNS', LOOPBACK, ['dns+app:7946'], { addresses: at(LOOPBACK, 7946) }, false],
  ['seeds that do not list it', LOOPBACK, at(LOOPBACK, 8000), {}, false],
  ['the same in a cluster', LOOPBACK, at(LOOPBACK, 8000), { mayBeUnlisted: true }, true],
  [
    'a loopback seed on which it does not listen',
    IP,
    at(LOOPBACK, 7946),
    { found: { 7946: 'refused' } },
    false,
  ],
  ['a forwarded port', LOOPBACK, at(LOOPBACK, 8000), { found: { 8000: 'self' } }, false],
  ['a seed that hangs', LOOPBACK, at(LOOPBACK, 7946, 7947), { found: { 7947: 'silent' } }, false],
  [
    'another cluster at a seed',
    LOOPBACK,
    at(LOOPBACK, 7946, 7947),
    { found: { 7947: 'foreign' } },
    true,
  ],
  [
    'a member at an unlisted port',
    LOOPBACK,
    at(LOOPBACK, 7946),
    { found: { 7954: 'member' } },
    false,
  ],
  [
    'a silent program at an unlisted port',
    LOOPBACK,
    at(LOOPBACK, 7946),
    { found: { 7950: 'silent' } },
    true,
  ],
  ['a failed lookup', LOOPBACK, at(LOOPBACK, 7946), { failures: [new Error('SERVFAIL')] }, false],
])('whether a member with %s is certainly alone', async (_, host, entries, more, expected) => {
  const { addresses = entries, failures = [], found = {}, mayBeUnlisted = false } = more;
  const result = await isAlone({
    own: { host, port: 7946 },
    entries,
    mayBeUnlisted,
    lookUp: () => ({ addresses, failures, notFound: [] }),
    identify: async ({ port }) => found[port] ?? (port === 7946 ? 'self' : 'refused'),
  });
  expect(result).toBe(expected);
});
