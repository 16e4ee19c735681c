import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { recordingLogger } from '@ml/runtime';
import { Registry } from 'prom-client';
import { expect, test, vi } from 'vitest';
import * as exported from '../../src/index.ts';
import { type Cluster, joinCluster } from '../../src/index.ts';

const local = { host: '127.0.0.1', port: 0 } as const;
const certificate = (name: string) =>
  fileURLToPath(new URL(`../../../transport/test/fixtures/tls/${name}.pem`, import.meta.url));

async function expectToTalk(a: Cluster, b: Cluster): Promise<void> {
  b.handle('echo', (data) => data);
  await vi.waitFor(() => expect(a.members).toHaveLength(2), 10_000);
  expect(await a.request(b.self, 'echo', 'hello')).toBe('hello');
}

test('processes on one machine need no ports of their own', async () => {
  await using a = await joinCluster({ host: '127.0.0.1', label: 'ports' });
  await using b = await joinCluster({ host: '127.0.0.1', label: 'ports', join: a.address });
  expect(b.address).not.toBe(a.address);
  await expectToTalk(a, b);
});

test('members talk over TLS, and refuse those without a certificate', async () => {
  const tls = {
    certPath: certificate('member'),
    keyPath: certificate('member-key'),
    caPath: certificate('ca'),
  };
  await using a = await joinCluster({ ...local, tls, log: false });
  await using b = await joinCluster({ ...local, tls, join: a.address });
  await expectToTalk(a, b);
  const stranger = joinCluster({ ...local, join: a.address, kv: { abortIfFastJoinFails: true } });
  await expect(stranger).rejects.toMatchObject({ code: 'ML_KV_FAST_JOIN' });
});

test('a mistake in the options is named, with the option that was meant', async () => {
  const join = (options: object) => joinCluster(options);
  await expect(join({ prot: 7946 })).rejects.toThrow('unknown option "prot", did you mean "port"?');
  await expect(join({ kv: { maxKey: 1 } })).rejects.toThrow('did you mean "maxKeys"?');
  await expect(join({ detector: 'slow' })).rejects.toThrow('use "fast" or "grafana"');
  await expect(join({ host: 'localhost:1' })).rejects.toThrow('use an IP or a host name');
  await expect(join({ ...local, advertise: 'x y' })).rejects.toThrow('advertise is "x y"');
  await expect(join({ port: '7946' })).rejects.toThrow('port is the string 7946; use a number');
  await expect(join({ log: true })).rejects.toThrow('use console');
  await expect(join({ ...local, log: { log() {} } })).rejects.toThrow('use console');
  await expect(join({ tls: true })).rejects.toThrow(
    'use an object with certPath, keyPath and caPath',
  );
  const tls = { certPath: 'none.pem', keyPath: 'none.pem', caPath: 'none.pem' };
  await expect(join({ ...local, tls })).rejects.toThrow(
    'cannot read none.pem (the option tls.caPath)',
  );
  await expect(join({ ...local, meta: { long: 'x'.repeat(600) } })).rejects.toThrow('at most 512');
  await using first = await joinCluster(local);
  const port = Number(first.address.split(':')[1]);
  await expect(join({ ...local, port })).rejects.toThrow(
    'stop it, or set the option port to another',
  );
});

test('an address that can never work is refused at once', async () => {
  const join = (address: unknown) => joinCluster({ ...local, join: address } as object);
  await expect(join('dns+shop')).rejects.toThrow('missing port in "dns+shop"');
  await expect(join('srv+shop:7946')).rejects.toThrow('unknown prefix "srv"');
  await expect(join(['127.0.0.1:7946', 'http://shop:80'])).rejects.toThrow('it is a URL');
  await expect(join([undefined])).rejects.toThrow('join needs strings such as "10.0.0.1:7946"');
});

test('console can be the log', async () => {
  const lines: unknown[][] = [];
  const take = (...line: unknown[]) => void lines.push(line);
  const log = { info: take, warn: take, error: take };
  await using a = await joinCluster({ ...local, log });
  const { port } = new URL(`http://${a.address}`);
  await using b = await joinCluster({ ...local, join: `127.0.0.1:${port}`, log });
  const fields = { member: b.self.id, address: b.address };
  expect(lines).toContainEqual(['member joined', fields]);
});

test('two clusters share a plain prom-client registry', async () => {
  const metrics = new Registry();
  await using _shop = await joinCluster({ ...local, label: 'shop', metrics });
  await using _mail = await joinCluster({ ...local, label: 'mail', metrics });
  const page = await metrics.metrics();
  for (const label of ['shop', 'mail']) {
    expect(page).toContain(`memberlist_client_cluster_members_count{cluster_label="${label}"} 1`);
  }
});

test('joining twice with the same options, as on a hot reload, says what to do', async () => {
  const log = recordingLogger();
  const warnings = () => log.lines.filter(({ level }) => level === 'warn');
  const options = { host: '127.0.0.1', label: 'reload', log };
  await (await joinCluster(options)).close();
  await using first = await joinCluster(options);
  await using _named = await joinCluster({ ...options, name: 'other' });
  expect(warnings()).toEqual([]);
  await using _second = await joinCluster(options);
  expect(warnings()).toMatchObject([
    { message: expect.stringContaining('globalThis.cluster ??=') },
  ]);
  expect(first.status().ready).toBe(true);
});

test('every error that the documentation names is exported', () => {
  const source = fileURLToPath(new URL('../../src', import.meta.url));
  const named = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((file) =>
      /(^api|node-join-cluster|types|cluster-map|topic|adapters[/\\][\w-]+)\.ts$/.test(file),
    )
    .flatMap((file) => [
      ...readFileSync(`${source}/${file}`, 'utf8').matchAll(/@throws \{(\w+)\}/g),
    ])
    .map(([, name = '']) => name);
  expect(named).toContain('BindError');
  expect(named.filter((name) => !(name in exported || name in globalThis))).toEqual([]);
});
