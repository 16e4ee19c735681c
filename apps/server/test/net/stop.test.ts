import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@ml/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { openServer } from '../../src/server.ts';

async function start() {
  const dir = mkdtempSync(join(tmpdir(), 'ml-stop-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const flags = [
    ...['-memberlist.bind-addr', '-server.http-listen-address'].map((flag) => `${flag}=127.0.0.1`),
    ...['-memberlist.bind-port=0', '-server.http-listen-port=0'],
    `-values.file-path=${join(dir, 'values')}`,
  ];
  const server = await openServer({ ...readConfig(readFlags(flags), {}), log: silentLogger });
  await server.start({ signal: new AbortController().signal });
  return server;
}

/** A write whose body has not been sent yet, which keeps a drain going. */
async function slowWrite(url: string) {
  const headers = { expect: '100-continue' };
  const sent = request(`${url}/api/v1/kv/slow`, { method: 'PUT', headers });
  await once(sent, 'continue');
  return async () => (await once(sent.end('1'), 'response'))[0].resume();
}

test('a lone server shows no changed option that nobody set, and loses nothing by leaving', async () => {
  await using server = await start();
  const diff = await (await fetch(`${server.url}/config?mode=diff`)).text();
  expect(diff).toContain('bind_port: 0');
  expect(diff).not.toContain('compression_algorithm');
  await server.member.kv.ephemeral({ ttlMs: 60_000 }).set('k', 1);
  expect(await server.leave()).toEqual({ mayHaveLostData: false });
});

test('a stop fails /ready first, and answers the requests that still come', async () => {
  await using server = await start();
  const finish = await slowWrite(server.url);
  const leaving = server.leave();
  expect((await fetch(`${server.url}/ready`)).status).toBe(503);
  for (const [path, init] of [
    ['kv/plan', { method: 'PUT', body: '2' }],
    ['kv/plan', {}],
  ]) {
    const { status, headers } = await fetch(`${server.url}/api/v1/${path}`, init);
    expect([status, headers.get('connection')]).toEqual([200, 'close']);
  }
  expect(await finish()).toMatchObject({ statusCode: 200, headers: { connection: 'close' } });
  await leaving;
});

test('a stop ends each watch as a complete response, after the last write', async () => {
  const server = await start();
  const watches = await Promise.all(
    ['kv-events', 'events'].map((path) => fetch(`${server.url}/api/v1/${path}`)),
  );
  const texts = Promise.all(watches.map((watch) => watch.text()));
  const finish = await slowWrite(server.url);
  const leaving = server.leave();
  await finish();
  await leaving;
  await server[Symbol.asyncDispose]();
  expect(await texts).toEqual([
    expect.stringMatching(/"key":"slow".*\n\n$/),
    expect.stringMatching(/^event: cluster.*\n\n$/s),
  ]);
});
