/**
 * How soon a cluster of five with default options knows that a member is gone, and that it is not:
 * `unshare -n npx tsx bench/crashes/main.ts`. Needs root and nftables: it runs in a network of its own, where machines can
 * vanish.
 */
import { execFileSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { compileWorkers } from '../lib/compile.ts';
import { MemberProcess, untilTogether } from '../lib/members.ts';
import { spread } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import { type Figure, writeFigures } from '../lib/report.ts';

const MEMBERS = sized(5, 3);
/** They are tried side by side, but not in the same moment: the machine has few processors. */
const CLUSTERS = sized(10, 1);
const STAGGER_MS = 200;
/** Of each kind, in each cluster. */
const TRIES = sized(10, 1);
const PAUSE_MS = sized(1500, 100);
/** After a start, and after a pause: by then, all is said. */
const SETTLE_MS = sized(2500, 500);

interface Fleet {
  readonly network: string;
  started: number;
  members: MemberProcess[];
}

async function fill(fleet: Fleet): Promise<void> {
  while (fleet.members.length < MEMBERS) {
    fleet.started += 1;
    const host = `${fleet.network}.${fleet.started}`;
    fleet.members.push(await MemberProcess.start(host, fleet.members));
  }
  await untilTogether(fleet.members);
}

/** Milliseconds until all others know that the first member is gone, and all its keys have living owners. */
async function lose(fleet: Fleet, end: (victim: MemberProcess) => void): Promise<number> {
  const [victim, ...others] = fleet.members;
  if (victim === undefined) throw new RangeError('the cluster is empty');
  const answers = others.map((member) => member.ask({ gone: victim.id }));
  await sleep(20);
  const endedAt = Date.now();
  end(victim);
  const knownAt = (await Promise.all(answers)).map(({ unixMs }) => unixMs);
  fleet.members = others;
  return Math.max(...knownAt) - endedAt;
}

/** As {@link lose}, while all packets from and to the victim's address are dropped. */
async function loseAddress(fleet: Fleet, signal: NodeJS.Signals): Promise<number> {
  const [first] = fleet.members;
  const tookMs = await lose(fleet, (victim) => {
    command(`nft add element ip lost machines { ${victim.host} }`);
    victim.kill(signal);
  });
  first?.kill('SIGKILL');
  return tookMs;
}

/** How many members were declared dead because one of them stood still. */
async function pause({ members }: Fleet): Promise<number> {
  const gone = async (): Promise<number> => {
    const answers = await Promise.all(members.map((member) => member.ask({})));
    return answers.reduce((sum, answer) => sum + answer.gone, 0);
  };
  const before = await gone();
  members[0]?.kill('SIGSTOP');
  await sleep(PAUSE_MS);
  members[0]?.kill('SIGCONT');
  await sleep(SETTLE_MS);
  return (await gone()) - before;
}

async function tryAll(
  fleets: readonly Fleet[],
  run: (fleet: Fleet) => Promise<number>,
): Promise<readonly number[]> {
  const results: number[] = [];
  for (let time = 0; time < TRIES; time += 1) {
    await Promise.all(fleets.map(fill));
    await sleep(SETTLE_MS);
    const tries = fleets.map((fleet, at) => sleep(at * STAGGER_MS).then(() => run(fleet)));
    results.push(...(await Promise.all(tries)));
  }
  return results;
}

function figures(what: string, results: readonly number[], atMost: number): readonly Figure[] {
  const { median, high } = spread(results);
  return [
    { what: `${what}: median`, unit: 'ms', value: median },
    { what: `${what}: longest`, unit: 'ms', value: high, atMost },
  ];
}

function command(line: string): void {
  const [name = '', ...args] = line.split(' ');
  execFileSync(name, args);
}

if (Object.keys(networkInterfaces()).length > 0) {
  throw new TypeError('start it with "unshare -n", so that it has a network of its own');
}
compileWorkers();
command('ip link set lo up');
command('nft add table ip lost');
command('nft add set ip lost machines { type ipv4_addr; }');
command('nft add chain ip lost input { type filter hook input priority 0; }');
command('nft add rule ip lost input ip saddr @machines drop');
command('nft add rule ip lost input ip daddr @machines drop');

const fleets = Array.from(
  { length: CLUSTERS },
  (_, at): Fleet => ({ network: `127.0.${at + 1}`, started: 0, members: [] }),
);
const pauses = await tryAll(fleets, pause);
const killed = await tryAll(fleets, (fleet) => lose(fleet, (victim) => victim.kill('SIGKILL')));
// Outgoing connections have the source 127.0.0.1, which nftables does not drop. So peers get a FIN after SIGKILL, but none after SIGSTOP.
const vanished = await tryAll(fleets, (fleet) => loseAddress(fleet, 'SIGKILL'));
const lost = await tryAll(fleets, (fleet) => loseAddress(fleet, 'SIGSTOP'));
const count = CLUSTERS * TRIES;
writeFigures(
  'crashes',
  {
    title: 'Members that are gone',
    command: 'unshare -n npx tsx bench/crashes/main.ts',
    notes: [
      `Clusters of ${MEMBERS} processes with default options, ${count} tries of each kind. A time ends when all other members`,
      'know that the member is gone, and each of 100 keys has a living owner.',
    ],
  },
  [
    ...figures('process killed, its machine lives', killed, 100),
    ...figures('process killed, and its address goes with it', vanished, 3000),
    ...figures('machine lost, no connection closes', lost, 3000),
    {
      what: `false deaths after pauses of ${PAUSE_MS / 1000} s`,
      unit: 'members',
      value: pauses.reduce((sum, deaths) => sum + deaths, 0),
      atMost: 0,
    },
  ],
);
for (const { members } of fleets) for (const member of members) member.kill('SIGKILL');
