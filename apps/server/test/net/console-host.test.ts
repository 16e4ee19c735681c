import { once } from 'node:events';
import { get } from 'node:http';
import { silentLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { readConsoleConfig } from '../../src/cli/console-command.ts';
import { openServer } from '../../src/server.ts';

const VALUES = [
  '/api/v1/kv',
  '/api/v1/kv/plans',
  '/api/v1/%6bv/plans',
  '/api/v1/kv-events',
  '/api/v1/store',
  '/api/v1/store/ml/values',
  '/memberlist?downloadKey=ml/values',
];
const OTHERS = ['/ready', '/metrics', '/api/v1/cluster'];

test.each([
  ['a console under a foreign name', 'other.example', [], true, VALUES],
  ['a console at localhost', 'localhost:4040', [], true, []],
  ['a console behind a proxy', 'proxy.example', ['-server.allowed-hosts=proxy.example'], true, []],
  ['another server', 'other.example', [], false, VALUES],
])('the reads that %s refuses', async (_, host, flags, showsWorkers, expected) => {
  const { config, knowledge } = readConsoleConfig(
    ['127.0.0.1:7946', '-server.http-listen-port=0', ...flags],
    {},
  );
  // It is never started, so it contacts no seed.
  await using server = await openServer({
    config,
    knowledge: { ...knowledge, showsWorkers },
    log: silentLogger,
  });
  const refused = [];
  for (const path of [...VALUES, ...OTHERS]) {
    const [answer] = await once(get(server.url + path, { headers: { host } }), 'response');
    const body = (await answer.toArray()).join('');
    if (answer.statusCode === 403 && body.includes('-server.allowed-hosts')) refused.push(path);
  }
  expect(refused).toEqual(expected);
});
