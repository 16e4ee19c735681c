/**
 * How late writes arrive in a simulated cluster under a steady rate, with and without loss:
 * `node bench/writes/simulated.ts [--members 30] [--rate 1000] [--seconds 120] [--loss 0.05] [--snappy]`. Needs a build.
 * Simulated members compress with LZW, which takes about half of the run's CPU time. `--snappy` compresses as real
 * members do among themselves.
 */
import { parseArgs } from 'node:util';
import { createMemberlistKv, type Values } from '@ml/kv';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { sized } from '../lib/quick.ts';
import { type Figure, writeFigures } from '../lib/report.ts';
import { keyOf, VALUES, valueAt } from './data.ts';

const NUMBER = { type: 'string' } as const;
const { values: flags } = parseArgs({
  options: {
    members: NUMBER,
    rate: NUMBER,
    seconds: NUMBER,
    loss: NUMBER,
    snappy: { type: 'boolean' },
  },
});
const MEMBERS = Number(flags.members ?? sized(30, 3));
const RATE = Number(flags.rate ?? sized(1000, 10));
const SECONDS = Number(flags.seconds ?? sized(120, 2));
const STEP_MS = 20;
const CHECK_MS = 500;
const GIVE_UP_MS = 60_000;
const STRIDE = 7919;

type View = Values<{ readonly revision: number }>;

/** A write, and how many members in a row are known to have it. */
interface Pending {
  readonly key: string;
  readonly revision: number;
  readonly at: number;
  holders: number;
}

async function arrived(write: Pending, views: readonly View[]): Promise<boolean> {
  for (const view of views.slice(write.holders)) {
    if (((await view.get(write.key))?.revision ?? 0) < write.revision) return false;
    write.holders += 1;
  }
  return true;
}

async function measure(loss: number): Promise<Figure[]> {
  const time = new VirtualRuntime({ seed: 1 });
  const network = new SimNetwork({ runtime: time, mode: 'tcp', link: { latencyMs: [1, 5], loss } });
  const views: View[] = [];
  for (let at = 1; at <= MEMBERS; at++) {
    const kv = await time.settle(
      createMemberlistKv({
        name: `member-${at}`,
        runtime: time.node(`member-${at}`),
        transport: network.transport({ host: `10.0.${at >> 8}.${at & 255}`, port: 7946 }),
        join: at === 1 ? [] : ['10.0.0.1'],
        ...(flags.snappy && { gossip: { compressionAlgorithm: 'snappy' } }),
      }),
    );
    await time.settle(kv.ready());
    views.push(kv.values());
  }
  await time.runFor(5000);
  const before = network.totalTraffic();
  let pending: Pending[] = [];
  let [revision, slowestMs] = [0, 0];
  const endMs = SECONDS * 1000;
  for (
    let now = 0;
    now < endMs || (pending.length > 0 && now < endMs + GIVE_UP_MS);
    now += STEP_MS
  ) {
    if (now % CHECK_MS === 0) {
      slowestMs = Math.max(slowestMs, now - (pending[0]?.at ?? now));
      const waiting: Pending[] = [];
      for (const write of pending) if (!(await arrived(write, views))) waiting.push(write);
      pending = waiting;
    }
    while (now < endMs && revision < (RATE * (now + STEP_MS)) / 1000) {
      revision += 1;
      const key = keyOf((revision * STRIDE) % VALUES);
      await views[revision % MEMBERS]?.set(key, valueAt(revision));
      if (revision % 7 === 0) pending.push({ key, revision, at: now, holders: 0 });
    }
    await time.runFor(STEP_MS);
  }
  const after = network.totalTraffic();
  const perWrite = (name: 'sentBytes' | 'streamBytes'): number =>
    (after[name] - before[name]) / revision;
  const what = `${100 * loss} % loss:`;
  return [
    {
      what: `${what} the slowest write reaches all within`,
      unit: 's',
      value: slowestMs / 1000,
      atMost: 5,
    },
    {
      what: `${what} gossip for each write, over all members`,
      unit: 'B',
      value: perWrite('sentBytes'),
    },
    { what: `${what} push/pulls for each write`, unit: 'B', value: perWrite('streamBytes') },
  ];
}

const figures: Figure[] = [];
for (const loss of flags.loss === undefined ? [0, 0.05] : [Number(flags.loss)])
  figures.push(...(await measure(loss)));
writeFigures(
  'writes-simulated',
  {
    title: 'Steady writes in a simulated cluster',
    command: `node bench/writes/simulated.ts --members ${MEMBERS} --rate ${RATE} --seconds ${SECONDS}${flags.loss === undefined ? '' : ` --loss ${flags.loss}`}${flags.snappy ? ' --snappy' : ''}`,
    notes: [
      `Members with default options take turns at writes of 200 bytes, to ${VALUES} keys, in virtual time and without a CPU limit. Every seventh write is followed, with a check each ${CHECK_MS} ms.`,
    ],
  },
  figures,
);
