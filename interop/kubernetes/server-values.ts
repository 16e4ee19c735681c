import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { WAIT_LIMIT_MS } from './namespace.ts';
import { ServerCluster } from './server-cluster.ts';

const SET = 'statefulset/ml-server';
/** Longer than the 45 s after which a member can give up on silent seeds. */
const BLOCKED_MS = 70_000;

/** The shipped servers lose no acknowledged value, and fail no request unless all of them are gone. */
export async function keepValues(): Promise<void> {
  await using cluster = await ServerCluster.deploy('values');
  for (const [title, disturb, mayFail] of [
    ['a rollout to another user id', rollOut, false],
    ['a blocked rollout of two pods', rollOutBlocked, false],
    ['the deletion of all pods', deleteAllPods, true],
  ] as const) {
    const { sent, failures } = await cluster.underWrites(() => disturb(cluster));
    console.log(`${title}: ${failures.length} of ${sent} writes failed`);
    assert.ok(sent > failures.length, `no write succeeded during ${title}`);
    if (!mayFail) assert.deepEqual(failures, []);
    await cluster.assertNothingLost(title);
  }
  await restore(cluster);
  console.log(`all ${cluster.acknowledged} acknowledged values are back after a restore`);
}

/** The new pods run under a user id as OpenShift assigns it, and take over the files of the old ones. */
async function rollOut(cluster: ServerCluster): Promise<void> {
  const patch = { spec: { template: { spec: { securityContext: { runAsUser: 1_000_680_000 } } } } };
  await cluster.namespace.kubectl(`patch ${SET} --patch`, JSON.stringify(patch));
  await cluster.namespace.rolledOut(SET);
  await cluster.settled(3);
}

/** The node's firewall stands in for a network policy that keeps new pods from the old one's gossip port, and the reverse. */
async function rollOutBlocked(cluster: ServerCluster): Promise<void> {
  const { namespace } = cluster;
  await namespace.kubectl(`scale ${SET} --replicas 2`);
  const [kept, replaced] = await namespace.settled(2);
  assert.ok(kept && replaced);
  const firewall = async (action: string): Promise<void> => {
    for (const ends of [`-s ${kept.ip} ! -d`, `-d ${kept.ip} ! -s`]) {
      const rule = `iptables ${action} FORWARD ${ends} ${replaced.ip} -p tcp --dport 7946 -j DROP`;
      await runCommand(rule.split(' '), REPOSITORY_DIR);
    }
  };
  await firewall('--insert');
  await namespace.kubectl(`rollout restart ${SET}`);
  await namespace.until('a new pod', ([, pod]) => pod?.isRunning && pod.ip !== replaced.ip);
  await sleep(BLOCKED_MS);
  const [old, blocked] = await namespace.pods();
  assert.deepEqual([old?.ip, old?.isReady, blocked?.isReady], [kept.ip, true, false]);
  await firewall('--delete');
  await namespace.rolledOut(SET);
  // The third pod returns with a volume that lacks the writes since its stop.
  await namespace.kubectl(`scale ${SET} --replicas 3`);
  await cluster.settled(3);
}

/** The grace period ends during `preStop`, so no server gets the time to leave. */
async function deleteAllPods(cluster: ServerCluster): Promise<void> {
  await cluster.namespace.kubectl('delete pods --all --grace-period 1');
  await cluster.settled(3);
}

/** Takes a backup, loses all volumes, and restores the backup. */
async function restore(cluster: ServerCluster): Promise<void> {
  const { namespace } = cluster;
  const completes = (job: string): Promise<string> =>
    namespace.kubectl(`wait job/${job} --for condition=complete --timeout ${WAIT_LIMIT_MS}ms`);
  await namespace.provision('ml-server-backups');
  await namespace.apply('deploy/kubernetes/backup.yaml');
  await namespace.kubectl('patch cronjob/ml-server-backup --patch', '{"spec":{"suspend":true}}');
  await namespace.kubectl('create job backup-now --from cronjob/ml-server-backup');
  await completes('backup-now');
  await namespace.kubectl('delete job backup-now --cascade=foreground');

  await namespace.kubectl(`scale ${SET} --replicas 0`);
  await namespace.settled(0);
  for (const claim of [0, 1, 2].map((pod) => `data-ml-server-${pod}`)) {
    await namespace.kubectl(`delete persistentvolumeclaim ${claim}`);
    await namespace.provision(claim);
  }
  await namespace.kubectl(`scale ${SET} --replicas 3`);
  await cluster.settled(3);
  const [first] = await namespace.pods();
  assert.equal(await cluster.lackedBy(first?.ip ?? ''), cluster.acknowledged);

  await namespace.kubectl('create --filename deploy/kubernetes/restore.yaml');
  await completes('ml-server-restore');
  await namespace.kubectl('delete job ml-server-restore --cascade=foreground');
  await cluster.assertNothingLost('a restore');
}
