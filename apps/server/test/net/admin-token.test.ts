import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@ml/runtime';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { kvPut } from '../../src/cli/verbs/kv.ts';
import { runVerb } from '../../src/cli/verbs/run-verb.ts';
import { readAdminTokens } from '../../src/http/admin-token.ts';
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
  expect(await readAdminTokens(tokenFile(text))).toEqual([OLD, NEXT]);
});

test('a comma does not split a password into parts that are easy to guess', async () => {
  expect(await readAdminTokens(tokenFile(`x,${OLD}`))).toEqual([`x,${OLD}`]);
});

test.each([
  ['', 'it is empty'],
  [`${OLD} ${NEXT}`, 'a line of its own'],
  [`${OLD}\n`.repeat(9), 'at most 8'],
])('%j is refused', async (text, reason) => {
  await expect(readAdminTokens(tokenFile(text))).rejects.toThrow(reason);
});

async function start() {
  const flags = [
    ...['-memberlist.bind-addr', '-server.http-listen-address'].map((flag) => `${flag}=127.0.0.1`),
    ...['-memberlist.bind-port=0', '-server.http-listen-port=0'],
    `-values.file-path=${join(dir, 'values')}`,
    `-server.admin-token-file=${tokenFile(OLD)}`,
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
