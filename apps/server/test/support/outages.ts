import { NO_CONNECTION, REFUSED } from '../../src/watch/ready-probe.ts';
import { DISTRIBUTORS, many, ProductCluster, pyroscope } from './product-cluster.ts';

const RINGS = ['collectors/ring', DISTRIBUTORS, 'collectors/overrides-exporter'];
const HELM =
  'memberlist: { join_members: ["dns+pyroscope-memberlist.profiles.svc.cluster.local:7946"] }';

/** What can go wrong with single binaries of Pyroscope, and what an operator must read: the verdict, the reason and the action. */
export const OUTAGES = [
  {
    name: 'a dead entry keeps all pods unready',
    pods: 3,
    factor: 3,
    breakIt: (cluster) => {
      cluster.crash('pyroscope-2');
      const body = 'Ingester not ready: instance 10.1.0.4:4040 past heartbeat timeout';
      for (const { id } of many('pyroscope', 2))
        Object.assign(cluster.process(id), { answer: 503, body });
    },
    state: 'fail',
    reason: 'past heartbeat timeout',
    action: /Forget it now.*\s+ml-server ring forget --ring \w+ pyroscope-2/,
  },
  {
    name: 'a firewall rejects the observer',
    pods: 2,
    breakIt: (cluster) => {
      for (const process of cluster.processes.values()) process.answer = REFUSED;
    },
    state: 'unknown',
    reason: 'refuses this node',
    action: /firewall.*\s+curl --max-time 10 http:..10.1.0.2:4040.ready/,
  },
  {
    name: 'the only pod is in a crash loop',
    pods: 1,
    breakIt: async (cluster) => {
      for (let round = 0; round < 2; round++) {
        cluster.crash('pyroscope-0');
        await cluster.runFor(60_000);
        await cluster.start(many('pyroscope', 1), RINGS);
        cluster.process('pyroscope-0').isReady = false;
        cluster.sim.list(cluster.process('pyroscope-0').node.ip);
        await cluster.runFor(8000);
      }
      cluster.crash('pyroscope-0');
    },
    state: 'fail',
    reason: 'no process of Pyroscope answers',
    action: /Get pyroscope-0 running.*crash loop.*\s+kubectl logs --previous pyroscope-0/,
  },
  {
    name: 'an ingester registers a wrong IP',
    pods: 2,
    breakIt: (cluster) => {
      cluster.process('pyroscope-1').addr = '172.17.0.1:4040';
    },
    state: 'unknown',
    reason: 'not at its ring address 172.17.0.1:4040',
    action: /Set ingester.lifecycler.address of pyroscope-1/,
  },
  {
    name: 'all machines are lost',
    pods: 2,
    breakIt: (cluster) => {
      for (const [id, process] of cluster.processes) {
        cluster.crash(id);
        process.answer = NO_CONNECTION;
      }
    },
    state: 'unknown',
    reason: ' answers',
    action: /machines of Pyroscope are up.*\s+kubectl get pod --output=wide pyroscope-0/,
  },
];

/** An observer on Kubernetes, 80 s into an outage. */
export async function suffer({ pods, factor = 1, breakIt }): Promise<ProductCluster> {
  const cluster = await ProductCluster.open(
    `target: all\n${HELM}\n${pyroscope().replace('factor: 3', `factor: ${factor}`)}`,
  );
  await cluster.start(many('pyroscope', pods), RINGS);
  await cluster.observe();
  await cluster.runFor(20_000);
  await cluster.stopSeed();
  await cluster.runFor(10_000);
  await breakIt(cluster);
  await cluster.runFor(80_000);
  return cluster;
}
