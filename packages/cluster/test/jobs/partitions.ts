import { seededRandom } from '@ml/runtime';
import { DialFirewall } from '../support/dial-firewall.ts';
import { Fleet, hostOf, type Process } from '../support/fleet.ts';
import type { Discovery, Result } from './trial.ts';

/**
 * A fixed set of replicas goes through partitions that change without healing in between. Some drop packets, and some
 * refuse connections. Two replicas may never lead at once, and one has to lead within 60 s of the last partition.
 */
export async function tryShiftingPartitions(seed: number, discovery: Discovery): Promise<Result> {
  const random = seededRandom(seed).fork('partitions');
  // Members beyond seven have no vote.
  const count = seed % 16 === 0 ? 11 : 3 + (seed % 5);
  const hosts = Array.from({ length: count }, (_, i) => hostOf(i + 1));
  const firewall = new DialFirewall();
  const story: string[] = [];
  const problems: string[] = [];
  const terms: { readonly name: string; readonly signal: AbortSignal }[] = [];
  const leading = () => terms.filter(({ signal }) => !signal.aborted);
  const now = () => `${(fleet.runtime.now / 1000).toFixed(1)} s`;
  const onStart = ({ name, cluster }: Process): void => {
    cluster.locks().lead('poller', ({ signal }) => {
      for (const rival of leading()) problems.push(`${now()}: ${name} leads beside ${rival.name}`);
      terms.push({ name, signal });
    });
  };
  const fleet = new Fleet({
    seed,
    firewall,
    onStart,
    once: () => undefined,
    // One large zone leaves few voters.
    ...(seed % 3 === 0 && { zoneOf: ({ host }) => `${Math.min(hosts.indexOf(host), 2)}` }),
    ...(discovery === 'static' && { staticHosts: hosts }),
  });
  await fleet.start(hosts);
  await fleet.wait(20);

  // One replica after the other moves to the far side, so that the group can shrink step by step.
  const far = new Set<string>();
  for (let step = 0; step < Math.max(6, count); step++) {
    const leader = fleet.living.find(({ name }) => name === leading()[0]?.name);
    const host = random.shuffle(hosts.filter((each) => each !== leader?.host))[0];
    if (!far.delete(host) || random.int(2)) far.add(host);
    const rejects = random.int(2) === 0;
    story.push(`${now()}: ${rejects ? 'reject' : 'drop'} ${[...far].join(' ')}`);
    using _fault = rejects
      ? firewall.reject([...far])
      : fleet.network.cut((a, b) => far.has(a) !== far.has(b));
    await fleet.wait(random.int(3) === 0 ? 60 : random.float() * 12);
  }
  await fleet.wait(60);
  if (leading().length !== 1) problems.push(`${leading().length} replicas lead at the end`);
  return { problems, story, runs: terms.length, recoveryS: 0 };
}
