// How long rings hold up the event loop while they change, as one line of JSON: `turns.ts <instances> <tokens>`.

import { setTimeout as delay } from 'node:timers/promises';
import { type Ring, ringCodec, Write } from '@ml/ring';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { sized } from '../../lib/quick.ts';
import { cpuNs, keep, Params } from '../../lib/workers/measure.ts';
import { type FollowedRing, followRing } from './ring.ts';
import { Heartbeats, KeySequence, makeRing } from './rings.ts';

/** The longest turn of each round of one kind of change, in milliseconds. */
export interface Turns {
  readonly what: string;
  readonly roundsMs: readonly number[];
}

const ROUNDS = 10;
/** Between two rounds, as between two rounds of gossip. The compiler works meanwhile. */
const PAUSE_MS = sized(100, 0);
const TENANTS = sized(200, 5);
const SHARD_SIZE = 9;

const gossip = { localCas: false, nowUnixMs: Date.now() } as const;
const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

/**
 * The longest of the turns that `steps` take one after the other. Each counts with its time on the clock or with its
 * CPU time, whichever is less: the clock also counts other work on the machine, CPU time also counts the
 * threads that collect garbage and compile.
 */
async function longestTurnMs(steps: readonly (() => void)[]): Promise<number> {
  let longest = 0;
  await nextTurn();
  for (const step of steps) {
    const cpu = cpuNs();
    const wall = performance.now() * 1e6;
    step();
    await nextTurn();
    longest = Math.max(longest, Math.min(cpuNs() - cpu, performance.now() * 1e6 - wall));
  }
  return longest / 1e6;
}

const [instances = 1000, tokens = 512] = process.argv.slice(2).map(Number);
const made = makeRing(new Params({ instances, tokens, zones: 3 }));
const state = ringCodec.encode(made);

const sequence = new KeySequence(3);

function arrives({ ring, kv }: FollowedRing, message: Uint8Array): () => void {
  return () => kv.push(ring.desc.merge(ringCodec.decode(message, ring.desc), gossip).value);
}

function asked(ring: Ring): () => void {
  return () => keep(ring.get(sequence.next(), Write));
}

/** A ring that has the made instances and was asked for a key. */
async function usedRing(): Promise<FollowedRing> {
  const used = await followRing(RingDesc.empty.merge(ringCodec.decode(state), gossip).value, true);
  asked(used.ring)();
  return used;
}

type Round = () => Promise<number>;

async function tokenChange(): Promise<Round> {
  const used = await usedRing();
  const beats = new Heartbeats(made);
  return () => {
    const message = ringCodec.encode(RingDesc.of([beats.nextWithOtherToken()]));
    return longestTurnMs([arrives(used, message), asked(used.ring)]);
  };
}

async function fullState(): Promise<Round> {
  const used = await usedRing();
  let ahead = 0;
  return () => {
    ahead += 1;
    const newer = made.instances.map((instance) =>
      instance.with({ heartbeatUnixS: instance.heartbeatUnixS + ahead }),
    );
    const message = ringCodec.encode(RingDesc.of(newer));
    return longestTurnMs([arrives(used, message), asked(used.ring)]);
  };
}

async function firstState(): Promise<Round> {
  return async () => {
    const empty = await followRing(RingDesc.empty, true);
    return longestTurnMs([arrives(empty, state), asked(empty.ring)]);
  };
}

/** An instance leaves, so that the shards of all tenants are picked anew; one tenant is served in a turn. */
async function shards(): Promise<Round> {
  const used = await usedRing();
  const { ring, kv } = used;
  const whole = ring.desc;
  const [first = InstanceDesc.of({ id: '' })] = whole.instances;
  const serve = (tenant: number): void =>
    keep(ring.shuffleShard(`tenant-${tenant}`, SHARD_SIZE).get(sequence.next(), Write));
  for (let tenant = 0; tenant < TENANTS; tenant += 1) serve(tenant);
  const without = RingDesc.of(whole.instances.slice(1));
  let round = 0;
  return () => {
    round += 1;
    return longestTurnMs([
      () => kv.push(round % 2 === 1 ? without : without.set(first)),
      ...Array.from({ length: TENANTS }, (_, tenant) => () => serve(tenant)),
    ]);
  };
}

async function measure(what: string, prepare: () => Promise<Round>): Promise<Turns> {
  const round = await prepare();
  const roundsMs: number[] = [];
  for (let i = 0; i < ROUNDS; i += 1) {
    roundsMs.push(await round());
    await delay(PAUSE_MS);
  }
  return { what, roundsMs };
}

const all: readonly Turns[] = [
  await measure('first state', firstState),
  await measure('token change', tokenChange),
  await measure('full state', fullState),
  await measure('shards of a changed zone', shards),
];
process.stdout.write(`${JSON.stringify(all)}\n`);
process.exit(0);
