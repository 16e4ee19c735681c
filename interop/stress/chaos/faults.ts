import { setTimeout as delay } from 'node:timers/promises';

import type { ChaosCluster } from './cluster.ts';

const HOUR_MS = 3_600_000;

/** Does something bad to the cluster, and makes up for it after `ms`. */
type Fault = (cluster: ChaosCluster, ms: number) => Promise<void>;

/** What can go wrong with members and their network, by name. Clocks are apart: they must cost nobody a member. */
export const faults: Readonly<Record<string, Fault>> = {
  'network partition': async ({ sites, members, random }, ms) => {
    const addresses = random.shuffle(members).map(({ place }) => place.site.address);
    // Two at least: what only one member knows is lost with it.
    const cut = 2 + random.int(addresses.length - 3);
    await sites.net.partition(addresses.slice(0, cut), addresses.slice(cut));
    await delay(ms);
    await sites.net.heal();
  },
  'process frozen': async (cluster, ms) => {
    const { running } = cluster.pick();
    running.process.pause();
    await delay(ms);
    running.process.resume();
  },
  'process killed': async (cluster, ms) => {
    const member = cluster.pick();
    await member.kill(cluster.members);
    await delay(ms);
    await member.start();
  },
  'process killed, and its disk full at the restart': async (cluster, ms) => {
    const member = cluster.pick();
    await member.disk.fill();
    await member.kill(cluster.members);
    await member.start();
    await delay(ms);
    await member.disk.free();
  },
};

/** Sets the clock of a member of ours an hour forward or back. */
export const wrongClock: Fault = async (cluster, ms) => {
  const { running } = cluster.pick(cluster.members.filter(({ kind }) => kind === 'ts'));
  await running.setClock?.(cluster.random.int(2) === 0 ? HOUR_MS : -HOUR_MS);
  await delay(ms);
  await running.setClock?.(0);
};
