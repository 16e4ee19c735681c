/** Measures `owner()` beside npm's rings, or what `runPerKey()` costs. Prints JSON. */
import { createRequire } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import { joinRing, ringOf } from '@ml/ring';
import { RingDesc } from '@ml/ring/model';
import { nodeRuntime } from '@ml/runtime/node';
import { cpuNs } from '../../lib/workers/measure.ts';
import { PushedKv } from './pushed-kv.ts';

/** Samples by the name of what was measured. */
export type Measured = Record<string, number[]>;

const [what, ...sizes] = process.argv.slice(2);
const [instanceCount = 0, keyCount = 0] = sizes.map(Number);
const ROUNDS = 15;
/** Far more often than in any real ring. */
const LOOKUPS_PER_HEARTBEAT = 1000;

const ids = Array.from({ length: instanceCount }, (_, at) => `cache-${at}:6379`);
/** Flat strings, as they come from a request. */
const keys: string[] = JSON.parse(
  JSON.stringify(Array.from({ length: keyCount }, (_, at) => `customer-${at}`)),
);
const measured: Measured = {};
const record = (name: string, value: number): void => {
  measured[name] = [...(measured[name] ?? []), value];
};

/** The first instance as a member of a ring whose versions the benchmark pushes. */
async function start() {
  const heartbeatUnixS = Math.floor(Date.now() / 1000) - 86_400;
  const entries = ringOf(ids).instances.map((one) => one.with({ heartbeatUnixS }));
  let desc = RingDesc.of(entries);
  const store = new PushedKv(desc);
  const id = ids[0] ?? '';
  const joined = await joinRing({
    kv: { runtime: nodeRuntime(), identity: { id, addr: id }, client: () => store },
    name: 'bench',
    config: { heartbeatTimeoutMs: 2 * 86_400_000, heartbeatPeriodMs: 3_600_000 },
  });
  const push = async (next: RingDesc): Promise<void> => {
    desc = next;
    store.push(next);
    await setImmediate();
  };
  let beats = 0;
  const beat = (): Promise<void> => {
    beats += 1;
    const entry = entries[beats % entries.length]?.with({ heartbeatUnixS: heartbeatUnixS + beats });
    return push(entry === undefined ? desc : desc.set(entry));
  };
  return { joined, entries, push, beat };
}

async function measureLookups(): Promise<void> {
  const load = createRequire(import.meta.url);
  const hashring = new (load('hashring'))(ids);
  const consistent = new (load('consistent-hash'))({ controlPoints: 128 });
  for (const id of ids) consistent.add(id);
  const fixed = ringOf(ids);
  const { joined, beat } = await start();
  // Each has its own loop, so that V8 compiles each call for one target.
  const sides: Record<string, (some: readonly string[]) => number> = {
    'joinRing()': (some) => some.reduce((sum, key) => sum + joined.owner(key).id.length, 0),
    'ringOf()': (some) => some.reduce((sum, key) => sum + fixed.owner(key).id.length, 0),
    'consistent-hash': (some) => some.reduce((sum, key) => sum + consistent.get(key).length, 0),
    hashring: (some) => some.reduce((sum, key) => sum + hashring.get(key).length, 0),
  };
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, lookUp] of Object.entries(sides)) {
      let ns = 0;
      for (let from = 0; from < keys.length; from += LOOKUPS_PER_HEARTBEAT) {
        const some = keys.slice(from, from + LOOKUPS_PER_HEARTBEAT);
        await beat();
        const started = cpuNs();
        if (lookUp(some) === 0) throw new TypeError('no key has an owner');
        ns += cpuNs() - started;
      }
      record(name, ns / keys.length);
    }
  }
}

/** The longest turn of the event loop, in milliseconds of CPU time, from `change` until `isDone`. */
async function longestTurn(change: () => unknown, isDone: () => boolean): Promise<number> {
  let longestNs = 0;
  let last = cpuNs();
  change();
  // A pass over keys that stay takes a few more turns.
  for (let quiet = 0; quiet < 20; quiet = isDone() ? quiet + 1 : 0) {
    await setImmediate();
    const now = cpuNs();
    longestNs = Math.max(longestNs, now - last);
    last = now;
  }
  return longestNs / 1e6;
}

async function measureTasks(): Promise<void> {
  const { joined, entries, push, beat } = await start();
  let running = 0;
  const tasks = joined.runPerKey([], async (_key, { signal }) => {
    running += 1;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    running -= 1;
  });
  const turnOf = (members: typeof entries): Promise<number> => {
    const next = ringOf(members.map(({ id }) => id));
    const due = keys.filter((key) => next.owner(key).id === ids[0]).length;
    return longestTurn(
      () => push(RingDesc.of(members)),
      () => running === due,
    );
  };
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, some] of [
      ['no keys', []],
      ['all keys', keys],
    ] as const) {
      tasks.setKeys(some);
      const due = some.filter((key) => joined.owner(key).id === ids[0]).length;
      await longestTurn(
        () => undefined,
        () => running === due,
      );
      await longestTurn(
        () => undefined,
        () => true,
      );
      const started = cpuNs();
      for (let i = 0; i < 500; i++) await beat();
      record(name, (cpuNs() - started) / 500 / 1000);
    }
    await turnOf(entries.slice(0, -1));
    record('other joins', await turnOf(entries));
    await turnOf(entries.slice(1));
    record('this joins', await turnOf(entries));
  }
}

await (what === 'lookups' ? measureLookups() : measureTasks());
console.log(JSON.stringify(measured));
process.exit();
