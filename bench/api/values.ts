import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { freePort } from '../../interop/harness/ports.ts';
import { cpuMs, rssMiB } from '../../interop/harness/process-usage.ts';
import { etcdBinary } from '../lib/etcd.ts';
import { sized } from '../lib/quick.ts';
import { imageFlags } from '../lib/server-flags.ts';
import { verdict } from '../lib/verdict.ts';
import { type Call, sendFrom } from './load.ts';

const VALUES = sized(10_000, 100);
const ROUNDS = sized(5, 1);
const REQUESTS = sized(4000, 50);
const MAX_RSS_MIB = 130;

/** The requests of one operation on a key. */
type Operation = (key: string) => readonly Call[];

interface Side {
  readonly port: number;
  readonly server: ChildProcess;
  readonly get: Operation;
  readonly put: Operation;
  readonly list: Operation;
  readonly watch: Operation;
}

const keys = Array.from(
  { length: VALUES },
  (_, at) => `tenant-${Math.floor(at / 10)}/flag-${at % 10}`,
);
const prefixOf = (key: string): string => key.slice(0, key.indexOf('/') + 1);
const base64 = (text: string): string => Buffer.from(text).toString('base64');
/** About 200 bytes, and new each time: a write that changes nothing is cheaper. */
const newValue = (): string => JSON.stringify({ share: Math.random(), note: 'x'.repeat(160) });

const BARE_FASTIFY = `import { fastify } from 'fastify';
fastify().all('/*', async () => ({})).listen({ host: '127.0.0.1', port: Number(process.argv[1]) })`;

async function started(port: number, path: string, command: string, args: readonly string[]) {
  const server = spawn(command, args, { stdio: 'ignore' });
  process.once('exit', () => server.kill('SIGKILL'));
  const isReady = () =>
    fetch(`http://127.0.0.1:${port}${path}`).then(
      ({ ok }) => ok,
      () => false,
    );
  while (!(await isReady())) {
    if (server.exitCode !== null) throw new TypeError(`${command} has ended at its start`);
    await setTimeout(100);
  }
  return { port, server };
}

const ourCalls = (isDurable: boolean): Omit<Side, 'port' | 'server'> => ({
  get: (key) => [{ path: `/api/v1/kv/${key}` }],
  put: (key) => [
    { method: 'PUT', path: `/api/v1/kv/${key}?durable=${isDurable}`, body: newValue() },
  ],
  list: (key) => [{ path: `/api/v1/kv?prefix=${prefixOf(key)}` }],
  watch: (key) => [{ path: `/api/v1/kv-events?prefix=${prefixOf(key)}`, until: 'synced' }],
});

async function ours(folder: string, isDurable: boolean): Promise<Side> {
  const port = await freePort();
  const node = await started(port, '/api/v1/kv', process.execPath, [
    ...imageFlags('..'),
    '../apps/server/bin/ml-server.js',
    '-server.http-listen-address=127.0.0.1',
    `-server.http-listen-port=${port}`,
    '-memberlist.bind-addr=127.0.0.1',
    `-memberlist.bind-port=${await freePort()}`,
    `-values.file-path=${join(folder, 'values')}`,
  ]);
  return { ...node, ...ourCalls(isDurable) };
}

async function bare(): Promise<Side> {
  const port = await freePort();
  const args = ['--input-type=module', '--eval', BARE_FASTIFY, `${port}`];
  const calls = ourCalls(false);
  return { ...(await started(port, '/', process.execPath, args)), ...calls, watch: calls.list };
}

async function etcd(folder: string, isDurable: boolean): Promise<Side> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const node = await started(port, '/health', etcdBinary(), [
    `--data-dir=${join(folder, 'etcd')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=http://127.0.0.1:${await freePort()}`,
    `--unsafe-no-fsync=${!isDurable}`,
  ]);
  const post = (path: string, body: object): Call => ({ path, body: JSON.stringify(body) });
  const range = (key: string) => ({
    key: base64(prefixOf(key)),
    range_end: base64(prefixOf(key).replace('/', '0')),
  });
  const list: Operation = (key) => [post('/v3/kv/range', { ...range(key), serializable: true })];
  return {
    ...node,
    get: (key) => [post('/v3/kv/range', { key: base64(key), serializable: true })],
    put: (key) => [post('/v3/kv/put', { key: base64(key), value: base64(newValue()) })],
    list,
    // Its watch does not begin with the current values.
    watch: (key) => [
      ...list(key),
      { ...post('/v3/watch', { create_request: range(key) }), until: 'created' },
    ],
  };
}

/** The server's CPU time for one operation, in microseconds. */
async function costOf(
  client: ChildProcess,
  { port, server }: Side,
  operation: Operation,
  some: readonly string[],
): Promise<number> {
  const calls = some.flatMap(operation);
  const before = cpuMs(server.pid ?? 0);
  await sendFrom(client, { port, calls, requests: calls.length });
  return ((cpuMs(server.pid ?? 0) - before) * 1000) / some.length;
}

type Measured = readonly [what: string, name: 'get' | 'put' | 'list' | 'watch', limit?: number];

async function rowsOf(
  client: ChildProcess,
  isDurable: boolean,
  measured: readonly Measured[],
): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ml-bench-'));
  process.once('exit', () => rmSync(folder, { recursive: true, maxRetries: 5 }));
  const sides = [await ours(folder, isDurable), await etcd(folder, isDurable), await bare()];
  for (const side of sides) await costOf(client, side, side.put, keys);
  const rows: string[] = [];
  const peaks = sides.map(() => 0);
  for (const [what, name, limit] of measured) {
    const costs = sides.map(() => Infinity);
    for (let round = 0; round < ROUNDS; round++) {
      const some = Array.from(
        { length: REQUESTS },
        () => keys[Math.floor(Math.random() * VALUES)] as string,
      );
      for (const [at, side] of sides.entries()) {
        costs[at] = Math.min(costs[at] ?? 0, await costOf(client, side, side[name], some));
        peaks[at] = Math.max(peaks[at] ?? 0, rssMiB(side.server.pid ?? 0));
      }
    }
    rows.push(row(what, costs, 'µs', limit && limit * (costs[1] ?? 0)));
  }
  for (const { server } of sides) server.kill('SIGKILL');
  return isDurable ? rows : [...rows, row('Peak resident memory', peaks, 'MiB', MAX_RSS_MIB)];
}

function row(what: string, figures: readonly number[], unit: string, limit?: number): string {
  const cells = figures.map((figure) => `${figure.toFixed(0)} ${unit}`);
  const target =
    limit === undefined ? ' | ' : `≤ ${limit.toFixed(0)} | ${verdict((figures[0] ?? 0) <= limit)}`;
  return `| ${what} | ${cells.join(' | ')} | ${target} |`;
}

/** The values of a real `ml-server` beside etcd's HTTP gateway and an empty Fastify route, as Markdown. */
export async function valuesTable(client: ChildProcess): Promise<string> {
  return [
    `| among ${VALUES} values of 200 bytes | ml-server | etcd | bare Fastify | target | |`,
    '|---|---:|---:|---:|---|---|',
    ...(await rowsOf(client, false, [
      ['Get', 'get', 0.5],
      ['List ten keys', 'list', 0.5],
      ['Start to watch ten keys', 'watch', 0.5],
      ['Put, not durable', 'put', 0.5],
    ])),
    ...(await rowsOf(client, true, [['Put, durable', 'put']])),
  ].join('\n');
}
