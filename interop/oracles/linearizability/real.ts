import { mkdtempSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@ml/runtime';
import { ManagedProcess } from '../../harness/managed-process.ts';
import { FROM_SOURCE } from '../../harness/paths.ts';
import type { Call, History } from './history.ts';
import { withReleases } from './workload.ts';

const PROGRAM = join(import.meta.dirname, 'replica-program.ts');
const START_LIMIT_MS = 90_000;
/** The addresses of loopback stand for machines. */
const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];

interface Replica {
  readonly process: ManagedProcess;
  readonly host: string;
  readonly address: string;
  readonly file: string;
  killedAt?: number;
}

/** Runs the workload on real processes, through a join, a graceful leave, and `kill -9` of all that share one address. */
export async function runReal(seed: number): Promise<History> {
  await using cleanup = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), 'ml-history-'));
  cleanup.defer(() => rm(folder, { recursive: true }));
  const random = seededRandom(seed);
  const origin = process.hrtime.bigint();
  const replicas: Replica[] = [];
  const running = (): Replica[] => replicas.filter(({ process }) => process.end === undefined);
  const start = async (host: string): Promise<Replica> => {
    const name = `p${replicas.length}`;
    const file = join(folder, name);
    const seeds = running().map(({ address }) => address);
    const args = [...FROM_SOURCE, PROGRAM, name, file, host, String(origin), ...seeds];
    const started = await ManagedProcess.start({ name, command: process.execPath, args });
    cleanup.defer(() => started[Symbol.asyncDispose]());
    const address = JSON.parse(await started.line(/^"/, START_LIMIT_MS));
    const replica = { process: started, host, address, file };
    replicas.push(replica);
    return replica;
  };
  const work = async (some: readonly Replica[]): Promise<void> => {
    for (const each of some) each.process.signal('SIGUSR2');
    await Promise.all(some.map((each) => each.process.line(/^working/, START_LIMIT_MS)));
    await sleep(500 + random.int(500));
  };

  for (const host of HOSTS) await start(host);
  await work(replicas);
  // The group that grants locks forms after 2 s.
  await sleep(2000);
  for (const old of random.shuffle(running()).slice(0, 2)) {
    await work([await start(old.host)]);
    await old.process.stop();
  }
  const [lost = ''] = random.shuffle(HOSTS);
  await work([await start(lost)]);
  await sleep(1000);
  const failures = replicas.flatMap(({ process }) =>
    process.lines('stdout').filter((line) => line.startsWith('failure')),
  );
  const victims = running().filter(({ host }) => host === lost);
  for (const victim of victims) victim.killedAt = Number(process.hrtime.bigint() - origin);
  await Promise.all(victims.map((victim) => victim.process.kill()));
  await sleep(2000);
  for (const replica of running()) await replica.process.stop();
  return { calls: replicas.flatMap(callsOf), failures };
}

/** A call is in the file when it starts, and again with its result. */
function callsOf({ file, killedAt }: Replica): readonly Call[] {
  const latest = new Map<string, Call>();
  // The last line is empty, or was cut short by the kill.
  for (const line of readFileSync(file, 'utf8').split('\n').slice(0, -1)) {
    const call: Call = JSON.parse(line);
    latest.set(`${call.type} ${call.value}`, call);
  }
  const calls = [...latest.values()];
  return killedAt === undefined ? calls : withReleases(calls, killedAt);
}
