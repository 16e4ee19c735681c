import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../harness/eventually.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';

/** For any one wait. It is generous, since it only has to catch what hangs. */
export const WAIT_LIMIT_MS = 300_000;

/** What the scenarios need to know of a pod. */
export interface Pod {
  readonly name: string;
  readonly ip: string;
  readonly isReady: boolean;
  /** Why its container does not run, or empty. */
  readonly waiting: string;
  readonly isRunning: boolean;
  readonly restarts: number;
}

const POD_FIELDS = [
  '.metadata.name',
  '.status.podIP',
  '.metadata.deletionTimestamp',
  ...['ready', 'state.waiting.reason', 'state.running.startedAt', 'restartCount'].map(
    (field) => `.status.containerStatuses[0].${field}`,
  ),
];

/** A Kubernetes namespace. Works only on the node that node.sh starts. */
export class Namespace implements AsyncDisposable {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  /** A new one that enforces the Pod Security level `restricted`. */
  static async create(name: string): Promise<Namespace> {
    const namespace = new Namespace(name);
    await namespace.kubectl(`create namespace ${name}`);
    await namespace.kubectl(
      `label namespace ${name} pod-security.kubernetes.io/enforce=restricted`,
    );
    return namespace;
  }

  /** `words` is split at spaces, `more` is not. Returns the standard output. */
  kubectl(words: string, ...more: readonly string[]): Promise<string> {
    const command = ['kubectl', '--namespace', this.name, ...words.split(' '), ...more];
    return runCommand(command, REPOSITORY_DIR);
  }

  /** Applies a manifest of the repository as it is written. */
  async apply(path: string): Promise<void> {
    await this.kubectl('apply --filename', join(REPOSITORY_DIR, path));
  }

  /** Does what a provisioner would do for a claim: a new, empty volume that belongs to root. */
  async provision(claim: string): Promise<void> {
    const path = mkdtempSync('/var/lib/volume-');
    chmodSync(path, 0o755);
    const onAnyNode = { key: 'kubernetes.io/hostname', operator: 'Exists' };
    const spec = {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '2Gi' },
      claimRef: { namespace: this.name, name: claim },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onAnyNode] }] } },
    };
    const metadata = { generateName: `${this.name}-` };
    const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec };
    writeFileSync(`${path}.json`, JSON.stringify(volume));
    await this.kubectl('create --filename', `${path}.json`);
  }

  async rolledOut(workload: string): Promise<void> {
    await this.kubectl(`rollout status ${workload} --timeout ${WAIT_LIMIT_MS}ms`);
  }

  async serviceIp(name: string): Promise<string> {
    return await this.kubectl(`get service ${name} --output jsonpath={.spec.clusterIP}`);
  }

  /** Terminating pods are included, and are not ready. */
  async pods(): Promise<readonly Pod[]> {
    const row = POD_FIELDS.map((field) => `{${field}}`).join(',');
    const table = await this.kubectl('get pods --output', `jsonpath={range .items[*]}${row};{end}`);
    return table
      .split(';')
      .filter(Boolean)
      .map((line) => {
        const [name = '', ip = '', deleted, ready, waiting = '', since, restarts] = line.split(',');
        const isReady = ready === 'true' && !deleted;
        return { name, ip, isReady, waiting, isRunning: !!since, restarts: Number(restarts) };
      });
  }

  /** Polls the pods until `pick` returns something. */
  async until<T>(what: string, pick: (pods: readonly Pod[]) => T | false | undefined): Promise<T> {
    const check = async (): Promise<T> => {
      const pods = await this.pods();
      const picked = pick(pods);
      if (!picked) throw new RangeError(JSON.stringify(pods));
      return picked;
    };
    return await eventually(check, { what, withinMs: WAIT_LIMIT_MS, everyMs: 500 });
  }

  /** Waits until exactly so many pods exist, all ready. */
  settled(count: number): Promise<readonly Pod[]> {
    return this.until(
      `${count} ready pods`,
      (pods) => pods.length === count && pods.every(({ isReady }) => isReady) && pods,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kubectl(`delete namespace ${this.name} --wait=false`);
  }
}
