import { setTimeout as sleep } from 'node:timers/promises';
import { JobFleet } from './job-fleet.ts';
import type { Tally } from './tally.ts';

/** Workers need some time to form their quorum. */
const SETTLE_MS = 5000;
/** The last runs of a phase need some time to end. */
const FINISH_MS = 6000;
/** Longer than a run's lease, and than a minority waits before it may found a quorum. */
const REJECT_MS = 40_000;
/** Resets the cluster's connections in both directions. The resets themselves pass. */
const REJECT_RULES = `table inet faults { ${['input', 'output']
  .map(
    (hook) =>
      `chain ${hook} { type filter hook ${hook} priority 0; tcp flags & rst == rst accept; tcp dport 7946 reject with tcp reset; tcp sport 7946 reject with tcp reset; };`,
  )
  .join(' ')} }`;

export interface Phase extends Tally {
  readonly name: string;
  /** The same for jobs with a lock in Redis. Without one, all of them are missed. */
  readonly redis: Tally;
}

/** Three processes with five jobs a second, through all that happens to processes. One phase after the other. */
export async function runPhases(options: {
  readonly seed: number;
  readonly phaseMs: number;
  /** How long a process is paused, and is cut off. */
  readonly faultMs: number;
  readonly redis?: boolean;
}): Promise<readonly Phase[]> {
  const { seed, phaseMs, faultMs, redis = false } = options;
  await using fleet = await JobFleet.create({ machines: 5, seed, redis });
  const { net } = fleet.sites;
  for (let count = 0; count < 3; count += 1) await fleet.start();
  await sleep(SETTLE_MS);

  const spans: { readonly name: string; readonly from: number; readonly to: number }[] = [];
  const phase = async (name: string, act: () => Promise<void>): Promise<void> => {
    const from = Date.now();
    await act();
    await sleep(phaseMs);
    spans.push({ name, from, to: Date.now() });
  };
  await phase('steady', async () => {});
  await phase('kill -9 of the busiest', async () => {
    const victim = fleet.busiest();
    await fleet.disturb(victim, () => victim.process.kill());
  });
  await phase('a new process', async () => void (await fleet.start()));
  await phase('SIGTERM', async () => void (await fleet.busiest().process.stop()));
  await phase('another new process', async () => void (await fleet.start()));
  await phase(`SIGSTOP for ${faultMs / 1000} s`, async () => {
    const victim = fleet.busiest();
    await fleet.disturb(victim, async () => {
      victim.process.pause();
      await sleep(faultMs);
      victim.process.resume();
    });
  });
  await phase(`cut off for ${faultMs / 1000} s`, async () => {
    const victim = fleet.busiest();
    await fleet.disturb(victim, async () => {
      await net.partition([victim.site.address]);
      await sleep(faultMs);
      await net.heal();
    });
  });
  await phase(`rejected by a firewall for ${REJECT_MS / 1000} s`, async () => {
    const victim = fleet.busiest();
    const { namespace } = victim.site;
    await fleet.disturb(victim, async () => {
      await namespace.exec('nft', REJECT_RULES);
      await sleep(REJECT_MS);
      await namespace.exec('nft', 'flush ruleset');
    });
  });
  await sleep(FINISH_MS);
  return spans.map(({ name, from, to }) => {
    return { name, ...fleet.tally(from, to), redis: fleet.tally(from, to, 'redis-') };
  });
}

/** Processes that are cut into equal halves for a while: what started meanwhile, and after that. */
export async function runHalves(options: {
  readonly count: number;
  readonly seed: number;
  readonly faultMs: number;
}): Promise<{ readonly cut: Tally; readonly after: Tally }> {
  const { count, seed, faultMs } = options;
  await using fleet = await JobFleet.create({ machines: count, seed });
  for (let started = 0; started < count; started += 1) await fleet.start();
  await sleep(SETTLE_MS);
  const half = fleet.workers.slice(0, count / 2).map(({ site }) => site.address);
  const from = Date.now();
  await fleet.sites.net.partition(half);
  await sleep(faultMs);
  await fleet.sites.net.heal();
  const to = Date.now();
  await sleep(SETTLE_MS + 2 * FINISH_MS);
  const end = Date.now() - FINISH_MS;
  return { cut: fleet.tally(from, to), after: fleet.tally(to + SETTLE_MS, end) };
}
