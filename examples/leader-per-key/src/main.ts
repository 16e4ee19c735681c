import { setInterval } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { joinRing, quorumStrategy, ringCodec } from '@ml/ring';
import { leaderOf } from './leadership.ts';

const { CLUSTER_SECRET } = process.env;
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'worker-1' },
    gossip: { type: 'string', default: '7946' },
    join: { type: 'string', multiple: true, default: [] },
  },
});

/** Jobs of which each must run in one process only. */
const jobs = ['backup', 'billing', 'cleanup', 'digest', 'export', 'reports'];

const cluster = await joinCluster({
  name: values.name,
  join: values.join,
  host: '127.0.0.1',
  port: Number(values.gossip),
  secret: CLUSTER_SECRET,
  codecs: [ringCodec],
});
const workers = await joinRing({
  kv: cluster.kv,
  name: 'workers',
  config: { heartbeatPeriodMs: 1000, heartbeatTimeoutMs: 5000 },
  strategy: quorumStrategy,
});
const stopping = new AbortController();
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => stopping.abort());

// Nobody announces a crash: the ring notices it when heartbeats stop. So look every second, not only when the ring changes.
let led: string | undefined;
try {
  for await (const _ of setInterval(1000, undefined, { signal: stopping.signal })) {
    const now = jobs.filter((job) => leaderOf(workers.ring, job) === values.name).join(' ');
    if (now !== led) console.log(`${values.name} leads: ${now || 'nothing'}`);
    led = now;
  }
} catch (error) {
  if (!stopping.signal.aborted) throw error;
}
await cluster.shutdown({ drain: () => workers.close() });
