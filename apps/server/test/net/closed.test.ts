import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { portOf } from '@ml/kv/internal';
import { silentLogger } from '@ml/runtime';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { runDoctor } from '../../src/cli/doctor.ts';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { VALUES_KEY } from '../../src/contract/values-key.ts';
import { membersOf } from '../../src/member/store.ts';
import { openServer, type Server } from '../../src/server.ts';

const dir = mkdtempSync(join(tmpdir(), 'ml-closed-'));
afterAll(() => rmSync(dir, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const LOOPBACK = '-memberlist.bind-addr=127.0.0.1';
const EVERYWHERE = '-memberlist.advertise-addr=127.0.0.1';
const PORTS =
  '-memberlist.bind-port=0 -server.http-listen-address=127.0.0.1 -server.http-listen-port=0';
const fileFlag = (name: string) => `-values.file-path=${join(dir, name)}`;
const read = (...flags: string[]) => readConfig(readFlags([...PORTS.split(' '), ...flags]), {});

async function start(...flags: string[]): Promise<Server> {
  const server = await openServer({ ...read(...flags), log: silentLogger });
  await server.start({ signal: new AbortController().signal });
  return server;
}

const put = ({ url }: Server) => fetch(`${url}/api/v1/kv/plan`, { method: 'PUT', body: '"gold"' });

test('with only gossip flags a server starts open, and takes no writes of values', async () => {
  await using server = await start(EVERYWHERE);
  const answer = await put(server);
  expect([answer.status, await answer.text()]).toEqual([
    403,
    expect.stringContaining('-values.file-path'),
  ]);
});

test('a write is in the values file when it is answered', async () => {
  await using server = await start(LOOPBACK, fileFlag('saved'));
  expect((await put(server)).status).toBe(200);
  expect(readFileSync(join(dir, 'saved'), 'utf8')).toContain('gold');
});

test.each([fileFlag('open'), '-secret.file='])(
  'with %s an open server starts only with the secret plaintext',
  async (flag) => {
    await expect(start(EVERYWHERE, flag)).rejects.toMatchObject({
      code: 'ML_TRANSPORT_OPEN',
      message: expect.stringMatching(/bind-addr=127.0.0.1.*\n.*-secret.file.*\n.*=plaintext/),
    });
    vi.stubEnv('ML_CLUSTER_SECRET', 'plaintext');
    await using server = await start(EVERYWHERE, flag);
    expect(membersOf(server.member.kv)).toHaveLength(1);
  },
);

function fileOf(name: string, text: string): string {
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}

async function doctorOf(seed: Server, flags: readonly string[]) {
  using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const entries = [seed.member.kv.identity.addr];
  const code = await runDoctor({ ...read(...flags), entries, json: false });
  return { code, text: String(write.mock.lastCall?.[0]) };
}

test.each([
  ['is open with a values file', [EVERYWHERE, fileFlag('doctor')]],
  ['lacks its admin token', [LOOPBACK, `-server.admin-token-file=${join(dir, 'none')}`]],
  ['has a damaged values file', [LOOPBACK, `-values.file-path=${fileOf('damaged', 'text\n')}`]],
  [
    'has the values file of another label',
    [
      LOOPBACK,
      `-values.file-path=${fileOf('other', '{"format":"ml-values","version":1,"label":"other"}\n')}`,
    ],
  ],
])('doctor join reports that a node which %s would not start', async (_what, flags) => {
  await using seed = await start(LOOPBACK);
  expect(await doctorOf(seed, [LOOPBACK])).toMatchObject({ code: 0 });
  expect(await doctorOf(seed, flags)).toEqual({
    code: 1,
    text: expect.stringContaining('WRONG  this node would not start'),
  });
  await expect(start(...flags)).rejects.toThrow();
});

test('doctor join accepts an empty values file in a folder that it cannot write, as the node does', async () => {
  const folder = join(dir, 'mounted');
  mkdirSync(folder);
  const flag = `-values.file-path=${fileOf('mounted/empty', '')}`;
  chmodSync(folder, 0o555);
  onTestFinished(() => chmodSync(folder, 0o755));
  await using seed = await start(LOOPBACK);
  expect(await doctorOf(seed, [LOOPBACK, flag])).toMatchObject({ code: 0 });
  await using _node = await start(LOOPBACK, flag);
});

test.each(['-memberlist.left-ingesters-timeout=20s', '-memberlist.pullpush-interval=10m'])(
  'with %s a server starts, as Pyroscope does',
  async (flag) => {
    await using server = await start(LOOPBACK, flag);
    expect(membersOf(server.member.kv)).toHaveLength(1);
  },
);

test('a server that is open without the word plaintext holds no values, and says why', async () => {
  await using closed = await start(LOOPBACK, fileFlag('closed'));
  await put(closed);
  await using open = await start(EVERYWHERE, `-memberlist.join=${closed.member.kv.identity.addr}`);
  const answer = await fetch(`${open.url}/api/v1/kv/plan`);
  expect([answer.status, await answer.text()]).toEqual([403, expect.stringContaining('Strangers')]);
  expect(membersOf(open.member.kv)).toHaveLength(2);
  expect(portOf(open.member.kv).entry(VALUES_KEY)).toBeUndefined();
  expect(portOf(closed.member.kv).entry(VALUES_KEY)).toBeDefined();
});

test('no page names the key of a value or a counter to a client without the token', async () => {
  const token = `-server.admin-token-file=${fileOf('token', 'a-token')}`;
  await using server = await start(LOOPBACK, fileFlag('named'), token);
  const { kv } = server.member;
  await kv.values().set('alice/plan', 'alice');
  for (const key of ['alice/logins', 'alice/visits']) await kv.counter(key).add(1);
  const headers = { authorization: 'Bearer a-token' };
  const deletion = `${server.url}/api/v1/store/alice/visits?confirm=alice/visits`;
  expect((await fetch(deletion, { method: 'DELETE', headers })).status).toBe(200);
  const { paths } = await (await fetch(`${server.url}/api/v1/openapi.json`)).json();
  const api = Object.keys(paths).filter((path) => paths[path].get && !path.endsWith('events'));
  const pages = ['/metrics', '/admin', '/ring', '/services', '/memberlist', '/partition-ring'];
  const naming = async (init: RequestInit) => {
    const found = [];
    for (const path of [...api.map((one) => one.replace(/^(\/api\/v1)?/, '/api/v1')), ...pages])
      if ((await (await fetch(server.url + path, init)).text()).includes('alice')) found.push(path);
    return found;
  };
  expect(await naming({ headers })).toEqual(
    expect.arrayContaining(['/api/v1/store', '/api/v1/kv']),
  );
  expect(await naming({})).toEqual([]);
});
