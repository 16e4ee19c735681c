import { BALANCED, type Cluster, MEMBERS, SEEDS, type Situation, type Spec } from './cluster.ts';

const STEP_MS = 3000;
const period = (seconds: number): Spec => ({
  ring: { config: { heartbeatPeriodMs: seconds * 1000 } },
});

export const SITUATIONS: Readonly<Record<string, Situation>> = {
  idle: { run: ({ sim }) => sim.advance('20s') },
  'idle-broadcast': {
    spec: { ring: { heartbeats: 'broadcast' } },
    run: ({ sim }) => sim.advance('20s'),
  },
  'start-together': { isCold: true, run: startTogether },
  'start-fixed-seeds': { isCold: true, spec: { join: SEEDS }, run: startTogether },
  'start-in-turn': { isCold: true, run: startInTurn },
  'start-before-dns': { isCold: true, run: startBeforeDns },
  'deploy-rolling': { run: rollingDeploy },
  'deploy-stateful': { run: statefulDeploy },
  'deploy-blue-green': { run: blueGreenDeploy },
  'deploy-fixed-seeds': { spec: { join: SEEDS }, run: deployInPlace },
  'deploy-sole-seed': { spec: { join: SEEDS[0] }, run: deployInPlace },
  'deploy-balanced': { spec: { join: BALANCED }, run: rollingDeploy },
  'scale-up': { run: (cluster) => cluster.addReady({}, {}, {}, {}) },
  'join-during-writes': { run: joinDuringWrites },
  'join-differing-seeds': { spec: { gossip: { pushPullIntervalMs: 0 } }, run: joinDifferingSeeds },
  'scale-down': { run: scaleDown },
  'scale-down-balanced': { spec: { join: BALANCED }, run: scaleDown },
  'pause-6s': { run: ({ sim, workers }) => sim.pause(workers[1], '6s') },
  'pause-25s': { run: ({ sim, workers }) => sim.pause(workers[1], '25s') },
  'pause-all': {
    run: ({ sim, members }) => Promise.all(members.map((one) => sim.pause(one, '25s'))),
  },
  'partition-6s': { run: (cluster) => partition(cluster, '6s') },
  'partition-45s': { run: (cluster) => partition(cluster, '45s') },
  // The sides forget each other, and only the seed brings them together.
  'partition-4m': { spec: { join: SEEDS[0] }, run: (cluster) => partition(cluster, '4m') },
  'lost-machine': { run: async ({ workers }) => workers[1].remove() },
  'crash-loop': { run: ({ sim, workers }) => sim.crashLoop(workers[1]) },
  'crash-new-address': { run: restartElsewhere },
  'crash-period-5s': { spec: period(5), run: restartElsewhere },
  'crash-period-15s': { spec: period(15), run: restartElsewhere },
  'failed-restarts': { run: failedRestarts },
  'duplicate-name': { run: duplicateName },
  'runs-after-leave': {
    spec: { lingerMs: 25_000 },
    run: (cluster) => cluster.retire(cluster.workers[1]),
  },
};

async function startTogether(cluster: Cluster): Promise<void> {
  await cluster.addReady(...MEMBERS);
  await cluster.write(cluster.workers[0], 100);
}

async function startInTurn(cluster: Cluster): Promise<void> {
  for (const spec of MEMBERS) {
    await cluster.addReady(spec);
    await cluster.write(cluster.members.at(-1), 12);
  }
}

/** DNS has cached that the name does not exist. */
async function startBeforeDns(cluster: Cluster): Promise<void> {
  const fault = cluster.sim.breakDns('stale');
  await Promise.all([startTogether(cluster), cluster.sim.advance('30s').then(() => fault.heal())]);
}

async function rollingDeploy(cluster: Cluster): Promise<void> {
  for (const old of cluster.members) {
    await cluster.addReady(cluster.specOf(old));
    await cluster.sim.advance(STEP_MS);
    await cluster.retire(old);
  }
}

/** As a StatefulSet: each worker stops, and returns under its name at a new address. */
async function statefulDeploy(cluster: Cluster): Promise<void> {
  for (const old of cluster.workers) {
    await cluster.retire(old);
    await cluster.addReady({ name: old.name });
    await cluster.sim.advance(STEP_MS);
  }
}

async function blueGreenDeploy(cluster: Cluster): Promise<void> {
  const old = cluster.members;
  await cluster.addReady(...MEMBERS);
  await cluster.sim.advance(STEP_MS);
  await cluster.retire(...old);
}

async function deployInPlace(cluster: Cluster): Promise<void> {
  for (const one of cluster.workers) {
    await cluster.sim.stop(one);
    await cluster.sim.start(one);
    await cluster.untilReady(one);
    await cluster.sim.advance(STEP_MS);
  }
}

async function joinDuringWrites(cluster: Cluster): Promise<void> {
  const [writer] = cluster.workers;
  const writing = cluster.sim.every(200, () => cluster.write(writer, 1));
  for (let done = 0; done < 4; done++) {
    await cluster.sim.advance(STEP_MS);
    await cluster.addReady({});
  }
  await writing.stop();
}

/** A member writes while its packets are refused. Without push/pulls, only a newcomer's join can spread that value. */
async function joinDifferingSeeds(cluster: Cluster): Promise<void> {
  // Some newcomers have the writer among their first full states, and need no digest.
  for (const writer of cluster.workers) {
    const fault = cluster.sim.partition([writer], { mode: 'reject' });
    await cluster.write(writer, 1);
    await cluster.sim.advance('2s');
    fault.heal();
    await cluster.sim.advance('6s');
    await cluster.addReady({ role: 'store' });
    await cluster.sim.advance('6s');
  }
}

function scaleDown(cluster: Cluster): Promise<void> {
  return cluster.retire(...cluster.workers.slice(2));
}

/** Both sides have workers, and both write. */
async function partition(cluster: Cluster, duration: string): Promise<void> {
  const fault = cluster.sim.partition(cluster.members.filter((_, at) => at % 2 === 0));
  for (const one of cluster.workers) await cluster.write(one, 1);
  await cluster.sim.advance(duration);
  fault.heal();
  // A lost write waits for a push/pull.
  await Promise.all([cluster.sim.advance('30s'), cluster.untilMerged()]);
}

async function restartElsewhere(cluster: Cluster): Promise<void> {
  const [, crashed] = cluster.workers;
  cluster.sim.kill(crashed);
  await cluster.sim.advance('1s');
  await cluster.addReady({ name: crashed.name });
}

/** Each restart has a new address, and shuts down just after its join, as if a check of its own had failed. */
async function failedRestarts(cluster: Cluster): Promise<void> {
  const [, crashed] = cluster.workers;
  cluster.sim.kill(crashed);
  for (let done = 0; done < 10; done++) {
    await cluster.sim.advance(1500);
    const [restarted] = await cluster.add({ name: crashed.name });
    await cluster.sim.advance(200);
    await cluster.retire(restarted);
  }
}

async function duplicateName(cluster: Cluster): Promise<void> {
  const [, first] = cluster.workers;
  await cluster.add({ name: first.name });
  await cluster.sim.advance('20s');
  await cluster.retire(first);
}
