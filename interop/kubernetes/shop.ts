import { randomBytes } from 'node:crypto';
import { eventually } from '../harness/eventually.ts';
import { Traffic } from '../processes/production/traffic.ts';
import { Namespace, WAIT_LIMIT_MS } from './namespace.ts';
import { PodLogs } from './pod-logs.ts';

const JOB_INTERVAL_S = 3;
/** Eight requests a second, which one pod with a CPU limit of 50m can still answer. */
const TRAFFIC = { users: 4, pauseMs: 500, keepAliveUsers: 2, idleUsers: 12 };
/** How long after its due time a run may start. */
const JOB_LIMIT_MS = 30_000;

/** What the users and the job of the example service saw during a scenario. */
export interface Outcome {
  readonly seconds: number;
  readonly requests: number;
  readonly slowestMs: number;
  readonly runs: number;
  /** Failed requests, lost sessions and counts, lost and doubled runs, and restarted containers. */
  readonly faults: readonly string[];
}

/** The example service, deployed from its manifest. */
export class Shop implements AsyncDisposable {
  readonly namespace: Namespace;
  readonly logs: PodLogs;

  private constructor(namespace: Namespace) {
    this.namespace = namespace;
    this.logs = new PodLogs(namespace.name);
  }

  /** Resolves when three pods are ready and the job runs. @param cpuLimit such as `100m` */
  static async deploy(cpuLimit: string | undefined): Promise<Shop> {
    const namespace = await Namespace.create(`shop-${randomBytes(2).toString('hex')}`);
    const shop = new Shop(namespace);
    const settings = [
      `CLUSTER_SECRET=${randomBytes(32).toString('hex')}`,
      `SESSION_SECRET=${randomBytes(32).toString('hex')}`,
      `SCHEDULE=*/${JOB_INTERVAL_S} * * * * *`,
    ].map((setting) => `--from-literal=${setting}`);
    await namespace.apply('examples/service/deploy/kubernetes.yaml');
    // No container starts before the Secret exists, so none runs without the limit.
    if (cpuLimit !== undefined) {
      await namespace.kubectl('scale deployment/shop --replicas 0');
      await namespace.kubectl(
        `set resources deployment/shop --requests cpu=${cpuLimit} --limits cpu=${cpuLimit}`,
      );
      await namespace.settled(0);
    }
    await namespace.kubectl('create secret generic shop', ...settings);
    await shop.scale(3);
    await shop.#ranAfter(Date.now(), WAIT_LIMIT_MS);
    return shop;
  }

  async scale(replicas: number): Promise<void> {
    await this.namespace.kubectl(`scale deployment/shop --replicas ${replicas}`);
    await this.namespace.settled(replicas);
  }

  /** Runs `disturb` under steady traffic through the Service. */
  async observe(disturb: () => Promise<void>): Promise<Outcome> {
    const url = `http://${await this.namespace.serviceIp('shop')}/`;
    const traffic = new Traffic(() => [url], TRAFFIC);
    await traffic.started;
    const startedAt = Date.now();
    const faults: string[] = [];
    const note = (error: Error): void => void faults.push(error.message);
    await disturb().catch(note);
    const endedAt = Date.now();
    await this.#ranAfter(endedAt, JOB_LIMIT_MS).catch(note);
    await traffic[Symbol.asyncDispose]();

    const dueTimes = this.#dueTimes();
    const intervalMs = JOB_INTERVAL_S * 1000;
    let runs = 0;
    const firstDue = Math.ceil(startedAt / intervalMs) * intervalMs;
    for (let due = firstDue; due <= endedAt; due += intervalMs) {
      const count = dueTimes.filter((each) => each === due).length;
      if (count !== 1) faults.push(`${count} runs for ${new Date(due).toISOString()}`);
      runs += 1;
    }
    for (const { name, restarts } of await this.namespace.pods()) {
      if (restarts > 0) faults.push(`${name} has restarted`);
    }
    const { requests, slowestMs } = traffic;
    const seconds = Math.round((endedAt - startedAt) / 1000);
    return { seconds, requests, slowestMs, runs, faults: [...traffic.faults, ...faults] };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.logs[Symbol.dispose]();
    await this.namespace[Symbol.asyncDispose]();
  }

  #dueTimes(): readonly number[] {
    const matches = this.logs.lines().flatMap((line) => /report for (\S+)/.exec(line)?.[1] ?? []);
    return matches.map((due) => Math.floor(Date.parse(due) / 1000) * 1000);
  }

  async #ranAfter(time: number, withinMs: number): Promise<void> {
    const check = (): void => {
      if (!this.#dueTimes().some((due) => due > time)) throw new RangeError('none so far');
    };
    await eventually(check, { what: 'a run of the job', withinMs, everyMs: 500 });
  }
}
