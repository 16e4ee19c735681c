/**
 * Maps and rate limits on three processes, beside Redis in the same run: `npx tsx bench/state.ts [part ...]`. Needs a build
 * and `redis-server`. The parts are maps, limits, idle and scale; only a run of all of them writes the results page.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { spread } from './lib/pair.ts';
import { startRedis } from './lib/redis.ts';
import { type Figure, printFigures, writeFigures } from './lib/report.ts';
import { compileWorkers, workerFile } from './lib/workers.ts';
import type { StateRequest } from './workers/state.ts';

const PROCESSES = 3;
const ROUNDS = 7;
const SMALL = 1000;
const LARGE = 100_000;
const HUGE = 1_000_000;
const ITEM_BYTES = 112;
const IDLE_MS = 60_000;

/** Member processes of one cluster. */
class Fleet implements Disposable {
  readonly #children: ChildProcess[] = [];
  readonly #addresses: string[] = [];

  static async start(): Promise<Fleet> {
    const fleet = new Fleet();
    while (fleet.#children.length < PROCESSES) await fleet.add();
    await fleet.askAll({ run: 'members', count: PROCESSES });
    // Members take keys for the rate limit once they have announced it.
    await sleep(2000);
    return fleet;
  }

  async add(): Promise<void> {
    const args = [redis.address, ...this.#addresses];
    const child = fork(workerFile('state'), args, { execArgv: ['--expose-gc'] });
    child.once('exit', (code) => {
      if (code) throw new TypeError('a member has failed');
    });
    this.#children.push(child);
    const [address] = await once(child, 'message');
    this.#addresses.push(address);
  }

  async ask(request: StateRequest, at: number = 0): Promise<number> {
    const child = this.#children.at(at);
    if (child === undefined) throw new RangeError(`there is no process ${at}`);
    child.send(request);
    const [answer] = await once(child, 'message');
    return answer;
  }

  askAll(request: StateRequest): Promise<number[]> {
    return Promise.all(this.#children.map((_child, at) => this.ask(request, at)));
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill('SIGKILL');
  }
}

/** The median time of each request, in alternating rounds. The first round warms up. */
async function medians(fleet: Fleet, requests: readonly StateRequest[]): Promise<number[]> {
  const samples = requests.map((): number[] => []);
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [at, request] of requests.entries()) samples[at]?.push(await fleet.ask(request));
  }
  return samples.map((list) => spread(list.slice(1)).median);
}

function beside(
  what: string,
  [ours = 0, theirs = 0]: readonly number[],
  atLeast: number,
): Figure[] {
  return [
    { what: `${what}: ours`, unit: 'µs', value: ours },
    { what: `${what}: Redis`, unit: 'µs', value: theirs },
    { what: `${what}: our rate ÷ Redis's`, unit: '×', value: theirs / ours, atLeast },
  ];
}

async function maps(): Promise<Figure[]> {
  using fleet = await Fleet.start();
  await fleet.ask({ run: 'set', size: LARGE, count: LARGE });
  await fleet.ask({ run: 'hset', size: LARGE, count: LARGE, inFlight: 64 });
  const [set = 0, hset = 0, small = 0, replicated = 0, ...reads] = await medians(fleet, [
    { run: 'set', size: LARGE, count: 30_000 },
    { run: 'hset', size: LARGE, count: 5000 },
    { run: 'set', size: SMALL, count: 30_000 },
    { run: 'setReplicated', size: LARGE, count: 2000 },
    { run: 'get', size: LARGE, count: LARGE },
    { run: 'hget', size: LARGE, count: 5000 },
  ]);
  return [
    ...beside('`set`, `HSET`', [set, hset], 2),
    { what: '`set`: time at 100,000 ÷ at 1,000 items', unit: '×', value: set / small, atMost: 2 },
    { what: '`set` with `waitForReplicas`', unit: 'µs', value: replicated },
    ...beside('`get`, `HGET`', reads, 20),
  ];
}

async function limits(): Promise<Figure[]> {
  using fleet = await Fleet.start();
  const pair = (count: number, inFlight: number): Promise<number[]> =>
    medians(fleet, [
      { run: 'increment', size: SMALL, count, inFlight },
      { run: 'incr', size: SMALL, count, inFlight },
    ]);
  return [
    ...beside('`increment`, `INCR`', await pair(5000, 1), 0.8),
    ...beside('the same, 64 in flight', await pair(40_000, 64), 0.5),
  ];
}

async function idle(): Promise<Figure[]> {
  using empty = await Fleet.start();
  using full = await Fleet.start();
  await full.ask({ run: 'set', size: LARGE, count: LARGE });
  async function kbPerMinute(fleet: Fleet): Promise<number> {
    const sent = async () => (await fleet.askAll({ run: 'sentBytes' })).reduce((a, b) => a + b);
    const before = await sent();
    await sleep(IDLE_MS);
    return (((await sent()) - before) / IDLE_MS) * 60;
  }
  const [ofEmpty, ofFull] = await Promise.all([kbPerMinute(empty), kbPerMinute(full)]);
  return [
    { what: 'idle traffic of all members', unit: 'kB/min', value: ofFull },
    { what: "idle traffic ÷ an empty cluster's", unit: '×', value: ofFull / ofEmpty, atMost: 1.2 },
  ];
}

/** Fills a map in a fresh cluster, and then starts a fourth member. */
async function grow(size: number) {
  using fleet = await Fleet.start();
  await fleet.ask({ run: 'set', size: SMALL, count: 20_000 });
  const before = await fleet.askAll({ run: 'heapBytes' });
  const setUs = await fleet.ask({ run: 'set', size, count: size });
  const after = await fleet.askAll({ run: 'heapBytes' });
  const heapBytes = Math.max(...after.map((bytes, at) => bytes - (before[at] ?? 0)));
  await fleet.askAll({ run: 'longestTurn' });
  await fleet.add();
  const catchUpMs = await fleet.ask({ run: 'catchUp', size }, -1);
  const turnMs = Math.max(...(await fleet.askAll({ run: 'longestTurn' })));
  return { setUs, catchUpMs, turnMs, overhead: heapBytes / size - ITEM_BYTES };
}

async function scale(): Promise<Figure[]> {
  const large = await grow(LARGE);
  const huge = await grow(HUGE);
  const perItem = (ratio: number) => ({ unit: '×', value: ratio, atMost: 2 });
  return [
    { what: 'a new member catches up', unit: 'ms', value: large.catchUpMs, atMost: 2000 },
    { what: 'longest event-loop turn meanwhile', unit: 'ms', value: large.turnMs, atMost: 50 },
    { what: 'heap per item beyond key and value', unit: 'B', value: large.overhead, atMost: 400 },
    { what: '1,000,000 items: the same', unit: 'B', value: huge.overhead, atMost: 400 },
    { what: '1,000,000 items: catching up', unit: 'ms', value: huge.catchUpMs },
    { what: '1,000,000 items: longest turn meanwhile', unit: 'ms', value: huge.turnMs },
    {
      what: 'time per item at 1,000,000 ÷ at 100,000: filling',
      ...perItem(huge.setUs / large.setUs),
    },
    {
      what: 'the same: catching up',
      ...perItem(huge.catchUpMs / HUGE / (large.catchUpMs / LARGE)),
    },
  ];
}

const PARTS = new Map(Object.entries({ maps, limits, idle, scale }));
const chosen = process.argv.slice(2);
const parts = (chosen.length > 0 ? chosen : [...PARTS.keys()]).map((name) => {
  const part = PARTS.get(name);
  if (part === undefined) throw new RangeError(`no part ${name}; use ${[...PARTS.keys()]}`);
  return part;
});

compileWorkers();
const redis = await startRedis();
const figures: Figure[] = [];
for (const part of parts) figures.push(...(await part()));
redis.stop();
const notes = [
  'Three member processes and one Redis on loopback. Maps hold 100,000 values of 100 bytes unless a row says otherwise.',
  `Operations are awaited one by one; times are wall-clock medians of ${ROUNDS} alternating rounds. \`get\` is local. \`set\` includes`,
  "replication, because every 1,000th waits for both other members. Redis's times include its round trip.",
];
if (chosen.length > 0) printFigures(figures);
else {
  const title = 'Shared state beside Redis';
  writeFigures(
    'state',
    { title, command: 'npx tsx bench/state.ts', notes, peers: redis.version },
    figures,
  );
}
