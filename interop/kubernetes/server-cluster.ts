import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@ml/runtime';
import { eventually } from '../harness/eventually.ts';
import { Namespace, WAIT_LIMIT_MS } from './namespace.ts';

const WRITE_PAUSE_MS = 200;
const ANSWER_LIMIT_MS = 20_000;

/** What the clients saw during a disturbance. */
export interface Writes {
  readonly sent: number;
  readonly failures: readonly string[];
}

/** The servers of ml-server.yaml, with clients that remember each write that was acknowledged. */
export class ServerCluster implements AsyncDisposable {
  readonly namespace: Namespace;
  readonly #token: string;
  readonly #serviceIp: string;
  readonly #acknowledged = new Map<string, number>();
  #written = 0;

  private constructor(namespace: Namespace, token: string, serviceIp: string) {
    this.namespace = namespace;
    this.#token = token;
    this.#serviceIp = serviceIp;
  }

  /** Takes the steps of docs/guides/kubernetes.md, and resolves when three pods are ready. */
  static async deploy(name: string): Promise<ServerCluster> {
    const namespace = await Namespace.create(name);
    const [secret, token] = [randomBytes(32).toString('hex'), randomBytes(32).toString('hex')];
    const literals = [`--from-literal=secret=${secret}`, `--from-literal=token=${token}`];
    await namespace.kubectl('create secret generic ml-server', ...literals);
    for (const pod of [0, 1, 2]) await namespace.provision(`data-ml-server-${pod}`);
    await namespace.apply('deploy/kubernetes/ml-server.yaml');
    const cluster = new ServerCluster(namespace, token, await namespace.serviceIp('ml-server'));
    await cluster.settled(3);
    return cluster;
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  /** Waits until so many pods are ready, and the Service leads to one. */
  async settled(count: number): Promise<void> {
    await this.namespace.settled(count);
    const check = (): Promise<string> => this.#send(this.#serviceIp, 'GET', '/joined');
    await eventually(check, { what: 'the Service', withinMs: WAIT_LIMIT_MS, everyMs: 500 });
  }

  /** Runs `disturb` while four clients write new keys through the Service. Two keep their connections open. */
  async underWrites(disturb: () => Promise<unknown>): Promise<Writes> {
    const before = this.#written;
    const failures: string[] = [];
    let isOver = false;
    const clients = [true, true, false, false].map(async (keepAlive) => {
      const agent = new Agent({ keepAlive });
      for (; !isOver; await sleep(WRITE_PAUSE_MS)) {
        const value = ++this.#written;
        await this.#send(this.#serviceIp, 'PUT', `/kv/order-${value}`, `${value}`, agent).then(
          () => this.#acknowledged.set(`order-${value}`, value),
          (error) => failures.push(`${new Date().toISOString()} ${errorMessage(error)}`),
        );
      }
      agent.destroy();
    });
    try {
      await disturb();
    } finally {
      isOver = true;
      await Promise.all(clients);
    }
    return { sent: this.#written - before, failures };
  }

  /** How many acknowledged values a pod lacks. */
  async lackedBy(ip: string): Promise<number> {
    const listed: { key: string; value: unknown }[] = JSON.parse(
      await this.#send(ip, 'GET', '/kv'),
    );
    const held = new Map(listed.map(({ key, value }) => [key, value]));
    return [...this.#acknowledged].filter(([key, value]) => held.get(key) !== value).length;
  }

  /** @throws unless every pod soon has every acknowledged value */
  async assertNothingLost(after: string): Promise<void> {
    const pods = await this.namespace.pods();
    const check = async (): Promise<void> => {
      for (const { name, ip } of pods)
        assert.equal(await this.lackedBy(ip), 0, `${name} lacks some`);
    };
    await eventually(check, { what: `all values after ${after}`, everyMs: 1000 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.namespace[Symbol.asyncDispose]();
  }

  /** Unlike `fetch`, this repeats no request. @throws unless the status is 200 */
  #send(ip: string, method: string, path: string, body = '', agent?: Agent): Promise<string> {
    const headers = {
      authorization: `Bearer ${this.#token}`,
      host: `ml-server.${this.namespace.name}.svc.cluster.test:4040`,
    };
    const signal = AbortSignal.timeout(ANSWER_LIMIT_MS);
    const options = { method, headers, signal, agent: agent ?? false };
    return new Promise((resolve, reject) => {
      request(`http://${ip}:4040/api/v1${path}`, options, (answer) => {
        text(answer).then((content) => {
          if (answer.statusCode === 200) resolve(content);
          else reject(new RangeError(`status ${answer.statusCode}: ${content}`));
        }, reject);
      })
        .on('error', reject)
        .end(body);
    });
  }
}
