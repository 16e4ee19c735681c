import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { Pool } from 'undici';
import { freePort } from '../../interop/harness/ports.ts';
import { cpuMs } from '../../interop/harness/process-usage.ts';
import { workerFile } from '../lib/compile.ts';
import { WorkerGroup } from '../lib/worker-group.ts';
import type { ReplicaOptions, ReplicaRequest, Side } from './workers/service.ts';

/** A client gets a new key for the rate limit after this many hits, a fifth of the limit. */
const HITS_PER_KEY = 20;
export const WORKER = 'service/workers/service';

export interface Deployment {
  readonly replicas: number;
  readonly redis: string;
  /** Whether all traffic to Redis and between members takes 1 ms longer each way. */
  readonly isDelayed: boolean;
  /** The replica, compiled against a release. Default: against the working tree. */
  readonly program?: string;
}

interface User {
  cookie: string | undefined;
  /** What the session has to hold. */
  count: number;
  hits: number;
}

let services = 0;

/** The replicas of one side, each a process, and their users. */
export class Service implements Disposable {
  readonly #name: string = `service-${services}`;
  readonly #replicas = new WorkerGroup<ReplicaRequest, number>({ env: { NODE_ENV: 'production' } });
  readonly #pools: Pool[] = [];
  readonly #users: User[] = [];
  #proxy: ChildProcess | undefined;
  #turn = 0;

  static async start(side: Side, deployment: Deployment): Promise<Service> {
    const { replicas, redis, isDelayed, program = workerFile(WORKER) } = deployment;
    services += 1;
    const service = new Service();
    if (isDelayed) service.#proxy = fork(workerFile('service/workers/delay'), { execArgv: [] });
    const redisAddress = await service.#addressOf(Number(redis.split(':')[1]));
    const join: string[] = [];
    while (join.length < replicas) {
      const port = await freePort();
      const advertise = await service.#addressOf(port);
      await service.#add(program, { side, redis: redisAddress, port, advertise, join });
      join.push(advertise);
    }
    return service;
  }

  get replicas(): number {
    return this.#pools.length;
  }

  /** The CPU time that the replicas have used. */
  get cpuMs(): number {
    return this.#replicas.children.reduce((sum, { pid = 0 }) => sum + cpuMs(pid), 0);
  }

  /** Sends a request to the next of the first `serving` replicas. @throws {RangeError} for a denial or a stale session */
  async call(path: string, number: number, serving: number = this.replicas): Promise<void> {
    const user = this.#users[number] ?? { cookie: undefined, count: 0, hits: 0 };
    const key = `${this.#name}-${number}-${Math.floor(user.hits / HITS_PER_KEY)}`;
    this.#users[number] = user;
    this.#turn += 1;
    user.hits += 1;
    if (path === '/write') user.count += 1;
    const response = await this.#pools[this.#turn % serving]?.request({
      method: 'GET',
      path: `${path}?key=${key}`,
      headers: { cookie: user.cookie },
    });
    const body = await response?.body.text();
    if (body !== `${user.count}`) throw new RangeError(`${path} gave ${body}, not ${user.count}`);
    user.cookie ??= String(response?.headers['set-cookie']).split(';')[0];
  }

  /** The heap of one replica afterwards. */
  ask(at: number, request: ReplicaRequest): Promise<number> {
    return this.#replicas.ask(request, at);
  }

  [Symbol.dispose](): void {
    this.#replicas[Symbol.dispose]();
    this.#proxy?.kill('SIGKILL');
  }

  async #add(program: string, options: ReplicaOptions): Promise<void> {
    const port = await this.#replicas.add<number>(program, JSON.stringify(options));
    this.#pools.push(new Pool(`http://127.0.0.1:${port}`));
  }

  async #addressOf(port: number): Promise<string> {
    this.#proxy?.send(port);
    const [reached] = this.#proxy === undefined ? [port] : await once(this.#proxy, 'message');
    return `127.0.0.1:${reached}`;
  }
}
