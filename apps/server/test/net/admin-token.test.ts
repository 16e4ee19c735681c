import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@ml/runtime';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { kvPut } from '../../src/cli/verbs/kv.ts';
import { runVerb } from '../../src/cli/verbs/run-verb.ts';
import { endpoints } from '../../src/http/api/endpoints/index.ts';
import { readTokens } from '../../src/http/token-file.ts';
import { openServer } from '../../src/server.ts';

const dir = mkdtempSync(join(tmpdir(), 'ml-token-'));
afterAll(() => rmSync(dir, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const [OLD, NEXT] = ['a1'.repeat(16), 'b2'.repeat(16)];

function tokenFile(text: string | Buffer): string {
  writeFileSync(join(dir, 'token'), text);
  return join(dir, 'token');
}

test.each([
  `${OLD}\n${NEXT}`,
  `\ufeff${OLD}\r\n\r\n${NEXT}\r\n`,
  `${OLD},${NEXT}\n`,
  `${OLD}, ${NEXT}`,
  `${OLD},\n${NEXT},\n`,
  `# until May\n  ${OLD} # ops\n${NEXT}\n`,
])('%j is a list of two', async (text) => {
  expect(await readTokens(tokenFile(text))).toEqual([OLD, NEXT]);
});

test('a comma does not split a password into parts that are easy to guess', async () => {
  expect(await readTokens(tokenFile(`x,${OLD}`))).toEqual([`x,${OLD}`]);
});

test.each([
  ['', 'it is empty'],
  [`${OLD} ${NEXT}`, 'a line of its own'],
  [`${OLD}\n`.repeat(9), 'at most 8'],
])('%j is refused', async (text, reason) => {
  await expect(readTokens(tokenFile(text))).rejects.toThrow(reason);
});

async function start(...more: string[]) {
  const flags = [
    ...['-memberlist.bind-addr', '-server.http-listen-address'].map((flag) => `${flag}=127.0.0.1`),
    ...['-memberlist.bind-port=0', '-server.http-listen-port=0'],
    `-values.file-path=${join(dir, 'values')}`,
    `-server.admin-token-file=${tokenFile(OLD)}`,
    ...more,
  ];
  const server = await openServer({ ...readConfig(readFlags(flags), {}), log: silentLogger });
  await server.start({ signal: new AbortController().signal });
  return server;
}

test('a running server follows each step of a rotation', async () => {
  await using server = await start();
  const statusWith = async (token: string) =>
    (await fetch(`${server.url}/api/v1/kv`, { headers: { authorization: `Bearer ${token}` } }))
      .status;
  const statuses = () => Promise.all([OLD, NEXT, `${OLD},${NEXT}`, ''].map(statusWith));
  expect(await statuses()).toEqual([200, 401, 200, 401]);
  tokenFile(`${OLD}\n${NEXT}\n`);
  expect(await statuses()).toEqual([200, 200, 200, 401]);
  tokenFile(NEXT);
  expect(await statuses()).toEqual([401, 200, 401, 401]);
});

test('a command finds the token through ML_SERVER_TOKEN_FILE', async () => {
  await using server = await start();
  using _out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  using _err = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const put = () => runVerb({ verb: kvPut, args: ['plan', '1'], options: { url: server.url } });
  expect(await put()).toBe(1);
  vi.stubEnv('ML_SERVER_TOKEN_FILE', tokenFile(`${NEXT}\n${OLD}`));
  expect(await put()).toBe(0);
});

const READER = 'c3'.repeat(16);

test('a read-only token reads all that the admin token reads, changes nothing, and rotates', async () => {
  const file = join(dir, 'read-token');
  writeFileSync(file, READER);
  await using server = await start(`-server.read-token-file=${file}`);
  const ask = async (token: string, method: string, path: string) => {
    const headers = { authorization: `Bearer ${token}` };
    const body = method === 'GET' ? undefined : '1';
    const answer = await fetch(server.url + path, { method, headers, body });
    await answer.body?.cancel();
    return answer.status;
  };
  expect(await ask(OLD, 'PUT', '/api/v1/kv/k')).toBe(200);
  for (const path of ['kv/k', 'kv-events', 'ephemeral', 'counters', 'store', 'tasks'])
    expect([path, await ask(READER, 'GET', `/api/v1/${path}`)]).toEqual([path, 200]);
  expect(await ask(READER, 'GET', '/config')).toBe(200);
  for (const { method, path, readsOnly } of endpoints) {
    if (method === 'GET' || readsOnly) continue;
    const url = `/api/v1${path.replace('{key}', 'k')}`;
    expect([url, await ask(READER, method, url)]).toEqual([url, 403]);
  }
  expect(await ask(READER, 'POST', '/ring?forget=a')).toBe(401);

  const reads = () => Promise.all([READER, NEXT, OLD].map((one) => ask(one, 'GET', '/api/v1/kv')));
  writeFileSync(file, `${READER}\n${NEXT}\n`);
  expect(await reads()).toEqual([200, 200, 200]);
  writeFileSync(file, NEXT);
  expect(await reads()).toEqual([401, 200, 200]);
  rmSync(file);
  expect(await reads()).toEqual([500, 500, 200]);
});

test('a read-only token is refused if it would allow changes, or if nothing guards them', async () => {
  await expect(start(`-server.read-token-file=${tokenFile(OLD)}`)).rejects.toThrow(
    'lists an admin token',
  );
  expect(() => readConfig(readFlags(['-server.read-token-file=file']), {})).toThrow(
    'needs -server.admin-token-file',
  );
});

test('the metrics count requests by route and status, and the streams that are open', async () => {
  await using server = await start();
  const headers = { authorization: `Bearer ${OLD}` };
  const metrics = async () => await (await fetch(`${server.url}/metrics`)).text();
  for (const path of ['api/v1/kv/secret-1', 'api/v1/kv/secret-2', 'secret-3'])
    await fetch(`${server.url}/${path}`);
  const stream = await fetch(`${server.url}/api/v1/kv-events`, { headers });
  const text = await metrics();
  for (const line of [
    '_count{method="GET",route="/api/v1/kv/*",status_code="401"} 2',
    '_count{method="GET",route="other",status_code="404"} 1',
    '_count{method="GET",route="/api/v1/kv-events",status_code="200"} 1',
    'ml_http_open_streams{route="/api/v1/kv-events"} 1',
    'ml_http_open_streams{route="/api/v1/events"} 0',
  ])
    expect(text).toContain(line);
  expect(text).not.toContain('secret-');
  await stream.body.cancel();
  await expect.poll(metrics).toContain('ml_http_open_streams{route="/api/v1/kv-events"} 0');
});
