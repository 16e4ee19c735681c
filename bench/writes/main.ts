/**
 * The CPU time of a write, summed over all processes, beside three members of etcd:
 * `node bench/writes/main.ts [--writes 20000]`. Needs a build, Linux, and micromamba, which installs etcd.
 */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { cpuMs } from '../../interop/harness/process-usage.ts';
import { etcdBinary } from '../lib/etcd.ts';
import { spread } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import { type Figure, writeFigures } from '../lib/report.ts';
import { CONNECTIONS, clientOf, etcd, folder, servers, stop, worker } from './clusters.ts';
import { randomKey, VALUES, valueAt } from './data.ts';

const { values: flags } = parseArgs({ options: { writes: { type: 'string' } } });
const WRITES = Number(flags.writes ?? sized(20_000, 100));
const ROUNDS = sized(3, 1);
/** The time that the followers get to relay and to save the last writes. */
const SETTLE_MS = 1200;

let revision = 0;

/** The microseconds of CPU time for each write: the median of the rounds, after one that fills the store. */
async function costOf(
  processes: readonly ChildProcess[],
  write: (count: number) => Promise<unknown>,
): Promise<number> {
  const totalMs = (): number => processes.reduce((sum, { pid = 0 }) => sum + cpuMs(pid), 0);
  await write(2 * VALUES);
  await setTimeout(SETTLE_MS);
  const costs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const before = totalMs();
    await write(WRITES);
    await setTimeout(SETTLE_MS);
    costs.push((1000 * (totalMs() - before)) / WRITES);
  }
  return spread(costs).median;
}

async function sendAll(count: number, put: (key: string, json: string) => Promise<unknown>) {
  const last = revision + count;
  const connection = async (): Promise<void> => {
    while (revision < last) await put(randomKey(), JSON.stringify(valueAt(++revision)));
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, connection));
}

async function putCost(isDurable: boolean): Promise<number> {
  const { processes, urls } = await servers();
  const [send, ...others] = urls.map(clientOf);
  const cost = await costOf(processes, async (count) => {
    await sendAll(count, async (key, json) => {
      await send?.('PUT', `/api/v1/kv/${key}?durable=${isDurable}`, json);
    });
    await send?.('PUT', '/api/v1/kv/last', `${revision}`);
    for (const other of others) {
      const read = () => other('GET', '/api/v1/kv/last').catch((_notYet) => '');
      while (!(await read()).includes(`:${revision}}`)) await setTimeout(50);
    }
  });
  stop(processes);
  return cost;
}

async function setCost(isDurable: boolean): Promise<number> {
  const members = [worker('member'), worker('member'), worker('member')];
  let seed: unknown;
  for (const [at, { call }] of members.entries()) {
    const file = join(folder, `member-${at}-${isDurable}`);
    const address = await call('start', `127.0.0.${at + 1}`, file, seed);
    seed ??= address;
  }
  const processes = members.map((member) => member.process);
  const cost = await costOf(processes, async (count) => {
    const last = await members[0]?.call('write', count, isDurable);
    for (const { call } of members) await call('awaitWrite', ...[last].flat());
  });
  stop(processes);
  return cost;
}

async function etcdCosts(isDurable: boolean): Promise<Record<'gateway' | 'client', number>> {
  const { processes, urls } = await etcd(isDurable);
  const [leader = ''] = urls;
  const send = clientOf(leader);
  const gateway = await costOf(processes, (count) =>
    sendAll(count, (key, json) =>
      send('POST', '/v3/kv/put', JSON.stringify({ key: btoa(key), value: btoa(json) })),
    ),
  );
  const program = worker('etcd-client');
  await program.call('start', leader);
  const all = [...processes, program.process];
  const client = await costOf(all, (count) => program.call('write', count));
  stop(all);
  return { gateway, client };
}

function compared(
  what: string,
  ours: number,
  peer: string,
  theirs: number,
  atMost: number,
): Figure[] {
  return [
    { what, unit: 'µs', value: ours },
    { what: peer, unit: 'µs', value: theirs },
    { what: 'ours, relative to that', unit: '×', value: ours / theirs, atMost },
  ];
}

const figures: Figure[] = [];
for (const isDurable of [false, true]) {
  const [put, set] = [await putCost(isDurable), await setCost(isDurable)];
  const { gateway, client } = await etcdCosts(isDurable);
  const kind = isDurable ? 'durable' : 'not durable';
  figures.push(
    ...compared(
      `\`PUT\`, ${kind}: three of \`ml-server\``,
      put,
      'three of etcd, by its HTTP gateway',
      gateway,
      1,
    ),
    ...compared(
      `\`set()\`, ${kind}: three programs`,
      set,
      'a program with `etcd3`, and three of etcd',
      client,
      0.5,
    ),
  );
}
writeFigures(
  'writes',
  {
    title: 'A write in a cluster of three, beside etcd',
    command: `node bench/writes/main.ts --writes ${WRITES}`,
    peers: execFileSync(etcdBinary(), ['--version'], { encoding: 'utf8' }).split('\n')[0] ?? '',
    notes: [
      `CPU time of one write of 200 bytes among ${VALUES} values, summed over the processes that a row names. ${CONNECTIONS} writes overlap, and all go to one member, which is etcd's leader.`,
      'Each of our members has a values file. The programs use TLS between them, and the servers and etcd do not.',
      '',
      '| `fsync` | ours | etcd |',
      '|---|---|---|',
      '| not durable | Each member syncs four times a second. | Never (`--unsafe-no-fsync`). |',
      '| durable | The member that takes the write syncs before it answers, and the others four times a second. | A majority syncs before the answer. |',
    ],
  },
  figures,
);
process.exit();
