import { type ChildProcess, spawn } from 'node:child_process';
import cluster from 'node:cluster';
import { createHash, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';

import { flagArguments } from '../harness/managed-process.ts';
import { type Column, containerIp, type SetUp } from './table.ts';

/** What the members of a cell run. */
export interface Programs {
  readonly member: string;
  readonly server: string;
  readonly isRelease: boolean;
}

export interface Cell extends Programs {
  readonly setUp: SetUp;
  readonly column: Column;
  readonly folder: string;
}

interface Status {
  readonly members: number;
  /** Absent if the member is ready. */
  readonly reason?: string;
}

/** A sidecar in a container is asked from outside its loopback. */
const TOKEN = 'only-for-the-matrix-of-set-ups';
const HEADERS = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };

const STARTING: Status = { members: 0, reason: 'starting' };

/** A process of a cell, and what it has shown so far. */
export class Member {
  readonly warnings: Set<string> = new Set();
  status: Status = STARTING;
  /** Not counting the time that Node takes to load the program. */
  firstAnswerMs: number | undefined;
  /** Why it did not answer, although it was ready or had been. */
  lapse: string | undefined;
  /** Whether its first read has found the value of the second member. */
  hasValue: boolean | undefined;
  hasExited: boolean = false;
  readonly #cell: Cell;
  readonly #index: number;
  readonly #isRestart: boolean;
  readonly #child: ChildProcess;
  #startedAt: number | undefined;
  #isStopping: boolean = false;

  constructor(cell: Cell, index: number, { isRestart = false } = {}) {
    this.#isRestart = isRestart;
    this.#cell = cell;
    this.#index = index;
    this.#child = this.#launch().on('close', () => {
      this.hasExited = true;
    });
    for (const input of [this.#child.stdout, this.#child.stderr]) {
      if (input) createInterface({ input }).on('line', (line) => this.#read(line));
    }
    if (cell.column === 'sidecar') void this.#pollSidecar();
  }

  /** Under `node --watch`, this restarts it. */
  saveProgram(): string {
    const { column, folder, server, member } = this.#cell;
    const file = join(folder, `m${this.#index}.mjs`);
    writeFileSync(file, `import ${JSON.stringify(column === 'sidecar' ? server : member)};`);
    this.firstAnswerMs = undefined;
    this.#startedAt = undefined;
    this.#isStopping = this.status !== STARTING;
    this.status = STARTING;
    return file;
  }

  signal(name: 'SIGKILL' | 'SIGTERM'): void {
    this.#isStopping = true;
    // A watcher cannot pass SIGKILL on, so its process group gets it.
    if (name === 'SIGKILL' && this.#cell.setUp.launcher === 'node --watch')
      process.kill(-Number(this.#child.pid), name);
    else this.#child.kill(name);
  }

  #launch(): ChildProcess {
    const { launcher, network } = this.#cell.setUp;
    const [exec, args] = [this.saveProgram(), this.#arguments()];
    if (launcher === 'node:cluster') {
      cluster.setupPrimary({ exec, args, silent: true });
      return cluster.fork().process;
    }
    const prefix = network === 'containers' ? ['ip', 'netns', 'exec', `m${this.#index}`] : [];
    const [command = '', ...rest] = [
      ...prefix,
      process.execPath,
      ...(launcher ? ['--watch'] : []),
      exec,
      ...args,
    ];
    return spawn(command, rest, { detached: true });
  }

  #arguments(): string[] {
    const { column, isRelease, setUp, folder } = this.#cell;
    const { join: seeds, host, advertise, network, differing } = setUp;
    const name = `m${this.#index}`;
    const port = setUp.port && setUp.port + this.#index;
    const isRestart = this.#isRestart;
    const label = differing === 'label' ? name : undefined;
    // The previous release is open without a secret, and refuses the word.
    const open = isRelease ? undefined : 'plaintext';
    const secret = differing === 'secret' ? createHash('sha256').update(name).digest('hex') : open;
    const options = { port, name, join: seeds, host, advertise, label, secret };
    if (column !== 'sidecar') return [JSON.stringify({ column, isRestart, ...options })];
    const secretFile = join(folder, `${name}.secret`);
    if (secret !== undefined) writeFileSync(secretFile, secret);
    const tokenFile = join(folder, `${name}.token`);
    writeFileSync(tokenFile, TOKEN);
    return flagArguments({
      'secret.file': secret && secretFile,
      'server.admin-token-file': tokenFile,
      // A new file for each process, so that a restarted one needs its cluster.
      'values.file-path': join(folder, `${randomUUID()}.values`),
      'memberlist.cluster-label': label,
      'memberlist.nodename': name,
      'memberlist.join': seeds,
      'memberlist.bind-addr': host,
      'memberlist.bind-port': port ?? 7946 + (network === 'containers' ? 0 : this.#index),
      'memberlist.advertise-addr': advertise,
      'server.http-listen-port': 4040 + this.#index,
      'ring.instance-id': name,
      'log.format': 'json',
    });
  }

  #read(line: string): void {
    // `node --watch` prints these.
    if (/Restarting|Change detected in/.test(line)) return;
    const { isStarting, status, hasValue, level, msg, cause } = line.startsWith('{')
      ? JSON.parse(line)
      : { level: 'warn', msg: line };
    if (isStarting || msg === 'starting') {
      this.#startedAt = performance.now();
      this.#isStopping = false;
    }
    this.hasValue ??= hasValue;
    if (status !== undefined) this.#see(status);
    if (level === 'warn' || level === 'error') this.warnings.add(cause ? `${msg}: ${cause}` : msg);
  }

  #see(status: Status): void {
    if (this.#isStopping || this.#startedAt === undefined) return;
    this.status = status;
    if (status.reason === undefined) this.firstAnswerMs ??= performance.now() - this.#startedAt;
    else if (this.firstAnswerMs !== undefined) this.lapse ??= status.reason;
  }

  async #pollSidecar(): Promise<void> {
    while (!this.hasExited) {
      this.#see(await this.#askSidecar().catch((error) => ({ members: 0, reason: String(error) })));
      await delay(this.firstAnswerMs === undefined ? 250 : 1000);
    }
  }

  async #askSidecar(): Promise<Status> {
    const host = this.#cell.setUp.network === 'containers' ? containerIp(this.#index) : '127.0.0.1';
    const origin = `http://${host}:${4040 + this.#index}`;
    let body = '';
    for (const path of ['/ready', '/api/v1/kv', '/api/v1/owners?key=a', '/api/v1/cluster']) {
      const response = await fetch(origin + path, { headers: HEADERS });
      body = await response.text();
      if (response.ok && path === '/api/v1/kv') this.hasValue ??= body.includes('"m1"');
      if (response.ok) continue;
      if (path !== '/ready' && !this.#isStopping)
        this.lapse ??= `ready, but ${path} answers ${response.status}`;
      return { members: 0, reason: body };
    }
    if (this.#index === 1 && this.firstAnswerMs === undefined) {
      await fetch(`${origin}/api/v1/kv/m1`, {
        method: 'PUT',
        headers: HEADERS,
        body: 'true',
      });
    }
    return { members: JSON.parse(body).healthy };
  }
}
