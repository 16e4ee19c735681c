/** Clusters of three processes on loopback. All end with this process. */
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Pool } from 'undici';
import { freePort } from '../../interop/harness/ports.ts';
import { etcdBinary } from '../lib/etcd.ts';
import { imageFlags } from '../lib/server-flags.ts';

const ROOT = join(import.meta.dirname, '../..');
const START_LIMIT_MS = 60_000;
export const CONNECTIONS = 128;

export interface Cluster {
  readonly processes: readonly ChildProcess[];
  /** The HTTP address of each member. The first is etcd's leader. */
  readonly urls: readonly string[];
}

const children: ChildProcess[] = [];
export const folder: string = mkdtempSync(join(tmpdir(), 'ml-bench-'));
process.once('SIGTERM', () => process.exit(1));
process.once('exit', () => {
  stop(children);
  rmSync(folder, { recursive: true, maxRetries: 5 });
});

export function stop(processes: readonly ChildProcess[]): void {
  for (const child of processes) child.kill('SIGKILL');
}

function run(command: string, args: readonly string[]): ChildProcess {
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  children.push(child);
  return child;
}

/** Repeats a request until it succeeds, and returns its answer. */
async function answerOf(url: string, init?: RequestInit): Promise<string> {
  for (const end = Date.now() + START_LIMIT_MS; Date.now() < end; await setTimeout(100)) {
    const answer = await fetch(url, init).catch((_notListening) => undefined);
    if (answer?.ok) return await answer.text();
  }
  throw new TypeError(`${url} does not answer`);
}

/** Each server has an address of its own, because a member limits the CPU time that it spends on each address. */
export async function servers(): Promise<Cluster> {
  const [port, gossipPort] = [await freePort(), await freePort()];
  const hosts = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
  const processes: ChildProcess[] = [];
  for (const host of hosts) {
    processes.push(
      run(process.execPath, [
        ...imageFlags(ROOT),
        join(ROOT, 'apps/server/bin/ml-server.js'),
        '-log.level=warn',
        `-server.http-listen-address=${host}`,
        `-server.http-listen-port=${port}`,
        `-memberlist.bind-addr=${host}`,
        `-memberlist.bind-port=${gossipPort}`,
        `-ring.instance-id=${host}`,
        `-values.file-path=${join(folder, `${host}-${port}`)}`,
        ...(host === hosts[0] ? [] : [`-memberlist.join=${hosts[0]}:${gossipPort}`]),
      ]),
    );
    await answerOf(`http://${host}:${port}/api/v1/joined`);
  }
  return { processes, urls: hosts.map((host) => `http://${host}:${port}`) };
}

export async function etcd(isDurable: boolean): Promise<Cluster> {
  const url = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  const members = await Array.fromAsync(['a', 'b', 'c'], async (name) => ({
    name,
    client: await url(),
    peer: await url(),
  }));
  const processes = members.map(({ name, client, peer }) =>
    run(etcdBinary(), [
      `--name=${name}`,
      `--data-dir=${mkdtempSync(join(folder, 'etcd-'))}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=${members.map((one) => `${one.name}=${one.peer}`)}`,
      '--logger=zap',
      '--log-level=fatal',
      `--unsafe-no-fsync=${!isDurable}`,
    ]),
  );
  const urls: string[] = [];
  for (const { client } of members) {
    await answerOf(`${client}/health`);
    const status = await answerOf(`${client}/v3/maintenance/status`, {
      method: 'POST',
      body: '{}',
    });
    const { header, leader } = JSON.parse(status);
    urls[header.member_id === leader ? 'unshift' : 'push'](client);
  }
  return { processes, urls };
}

/** Sends requests on up to {@link CONNECTIONS} connections, and returns the bodies of their answers. */
export function clientOf(
  url: string,
): (method: string, path: string, body?: string) => Promise<string> {
  const pool = new Pool(url, { connections: CONNECTIONS });
  return async (method, path, body) => {
    const answer = await pool.request({ method, path, body: body ?? null });
    const text = await answer.body.text();
    if (answer.statusCode !== 200) throw new TypeError(`${path}: ${answer.statusCode} ${text}`);
    return text;
  };
}

/** A process that runs a file of `workers/`. */
export interface Worker {
  readonly process: ChildProcess;
  /** Calls an export of the file. One call at a time. */
  call(name: string, ...args: readonly unknown[]): Promise<unknown>;
}

export function worker(file: 'member' | 'etcd-client'): Worker {
  const child = fork(join(import.meta.dirname, 'workers/serve.ts'), [file]);
  children.push(child);
  child.once('exit', (code) => code && process.exit(1));
  return {
    process: child,
    call: async (...call) => {
      child.send(call);
      const [{ result }] = await once(child, 'message');
      return result;
    },
  };
}
