import { promisify } from 'node:util';
import { errorMessage, type Random, seededRandom, sleep } from '@ml/runtime';
import { sessionStore } from '../../src/adapters/express-session.ts';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { contextOf } from '../../src/peers/context.ts';
import { Changes, pick } from '../support/changes.ts';
import { Fleet, type Process } from '../support/fleet.ts';

const LIMIT = 24;
const VISIT_INTERVAL_MS = 2500;

export interface Spike {
  readonly seed: number;
  readonly replicas: number;
  /** How many of them are busy. */
  readonly busy: number;
  readonly turnMs: number;
  readonly escrow?: boolean;
  readonly meanwhile?: 'deploy' | 'kill' | 'lose';
}

/** The replica of a request has crashed, so its visitor gives up. */
class Crashed extends Error {}

function open({ cluster }: Process, escrow: boolean) {
  const store = sessionStore(cluster);
  const [load, save, destroy] = [store.get, store.set, store.destroy].map((method) =>
    promisify(method.bind(store)),
  );
  const limits = rateLimitStore(cluster, { escrow });
  void limits.init({ windowMs: 3_600_000, limit: LIMIT });
  const codes = cluster.shardedMap('codes');
  return { load, save, destroy, limits, codes, locks: cluster.locks(), requests: new Set() };
}

/** A service with all features goes through a spike in virtual time, while visitors check what one process would guarantee. */
export class SpikeTrial {
  readonly problems: string[] = [];
  /** The duration of the slowest call of each kind. */
  readonly slowestMs: Record<string, number> = {};
  readonly #spike: Spike;
  readonly #random: Random;
  readonly #fleet: Fleet;
  readonly #replicas = new Map<Process, ReturnType<typeof open>>();
  readonly #serving = new Set<Process>();
  readonly #received = new Map<Process, number[]>();
  #holder: Process | undefined;

  constructor(spike: Spike) {
    this.#spike = spike;
    this.#random = seededRandom(spike.seed);
    this.#fleet = new Fleet({ seed: spike.seed, onStart: (process) => this.#onStart(process) });
  }

  async run(): Promise<this> {
    const { replicas, busy, turnMs } = this.#spike;
    const fleet = this.#fleet;
    const [publisher] = await fleet.coldStart(replicas);
    await fleet.wait(6);
    const visits = [this.#runJob('long', 45)];
    let id = 0;
    const visitors = fleet.runtime.timers.every(VISIT_INTERVAL_MS, () => {
      id += 1;
      visits.push(...this.#visit(`${id}`));
      void Promise.all([id, publisher.sleep(0)]).then(([at]) =>
        publisher.cluster.publish('news', at),
      );
    });
    await fleet.wait(3 + 3 * this.#random.float());
    const victims = this.#random.shuffle(fleet.living).slice(0, busy);
    const spikes = victims.map((each) => each.overload(turnMs));
    await fleet.wait(10);
    await this.#change(fleet.living.slice(1));
    await fleet.wait(40);
    visitors[Symbol.dispose]();
    for (const spike of spikes) spike[Symbol.dispose]();
    await fleet.runtime.settle(Promise.all(visits), { limitMs: 120_000 });
    await fleet.wait(1);
    for (const process of fleet.processes.slice(0, replicas).filter(({ isAlive }) => isAlive)) {
      const received = this.#received.get(process);
      const isComplete = received.length === id && received.every((each, at) => each === at + 1);
      this.#check(isComplete, `${process.name} has received ${received} of ${id} messages`);
    }
    return this;
  }

  async #change(candidates: readonly Process[]): Promise<void> {
    const { meanwhile } = this.#spike;
    if (meanwhile === undefined) return;
    const { runtime } = this.#fleet;
    const victim = pick(this.#random, candidates);
    const { requests } = this.#replicas.get(victim);
    if (meanwhile !== 'deploy') {
      this.#serving.delete(victim);
      victim[meanwhile]();
      for (const reject of requests) reject(new Crashed());
      return;
    }
    const [added] = await this.#fleet.start(1);
    await runtime.runUntil(() => this.#serving.has(added), { limitMs: 120_000 });
    this.#serving.delete(victim);
    await runtime.runUntil(() => requests.size === 0, { limitMs: 120_000 });
    await new Changes(this.#fleet, this.#random).stop([victim]);
  }

  #onStart(process: Process): void {
    const { cluster, name } = process;
    const received = [];
    this.#replicas.set(process, open(process, this.#spike.escrow ?? false));
    this.#received.set(process, received);
    void cluster.subscribe('news', (id) => received.push(id));
    void cluster.ready({ timeoutMs: 0 }).then(() => this.#serving.add(process));
    contextOf(cluster, 'test').members.watch((change) => {
      if (change.type !== 'leave' || !this.#serving.has(process)) return;
      const isServing = [...this.#serving].some((each) => each.name === change.member.name);
      this.#check(!isServing, `${name} has removed ${change.member.name}`);
    });
  }

  #visit(id: string): Promise<unknown>[] {
    const visits = [this.#logIn(id), this.#redeem(id), this.#guess(id), this.#runJob(id, 1)];
    if (Number(id) % 8 === 1) visits.push(this.#lock(), this.#lock());
    return visits.map((visit) =>
      visit.catch((error) => this.#check(error instanceof Crashed, errorMessage(error))),
    );
  }

  async #logIn(id: string): Promise<void> {
    const read = () => this.#call('read', ({ load }) => load(id));
    for (const version of [1, 2]) {
      await this.#call('save', ({ save }) => save(id, { cookie: {}, version }));
      this.#check((await read())?.version === version, `save ${version} of ${id} is not seen`);
    }
    await this.#call('logout', ({ destroy }) => destroy(id));
    this.#check((await read()) === null, `logout ${id} is undone`);
  }

  async #redeem(id: string): Promise<void> {
    await this.#call('set', ({ codes }) => codes.set(id, 'valid'));
    const takes = [1, 2, 3].map(() => this.#call('take', ({ codes }) => codes.take(id)));
    const taken = (await Promise.all(takes)).filter(Boolean).length;
    this.#check(taken === 1, `code ${id} was taken ${taken} times`);
  }

  async #guess(id: string): Promise<void> {
    const hit = () => this.#call('hit', ({ limits }) => limits.increment(id));
    const wave = () => Promise.all(Array.from({ length: LIMIT - 4 }, hit));
    const hits = [...(await wave()), ...(await wave())];
    const allowed = hits.filter(({ totalHits }) => totalHits <= LIMIT).length;
    // A crash takes along hits from escrow, and those of the last 50 ms. One whose answer it cuts off can count twice.
    const hasCrash = this.#spike.meanwhile === 'kill' || this.#spike.meanwhile === 'lose';
    this.#check(allowed === LIMIT || hasCrash, `limit ${id} has allowed ${allowed} hits`);
  }

  /** The holder ignores its signal. */
  #lock(): Promise<void> {
    return this.#call('lock', ({ locks }, process) =>
      locks.request('stock', async () => {
        this.#check(!this.#holder?.isAlive, 'a lock has two holders');
        this.#holder = process;
        await process.sleep(4);
        this.#holder = undefined;
      }),
    );
  }

  async #runJob(name: string, seconds: number): Promise<void> {
    const due = new Date(this.#fleet.unixMs);
    const runners = [];
    for (const process of this.#serving) {
      const job = () => {
        const isRepeated = runners.some((each) => this.#serving.has(each));
        this.#check(!isRepeated, `job ${name} runs again`);
        runners.push(process);
        return process.sleep(seconds);
      };
      process
        .sleep(0)
        .then(() => process.once.run(name, due, job))
        .catch((error) => this.#check(!this.#serving.has(process), errorMessage(error)));
    }
    while (runners.length === 0) await sleep(this.#fleet.runtime, 1000);
  }

  /** Runs in the next turn of a random replica. */
  #call(kind: string, work: (replica: ReturnType<typeof open>, process: Process) => unknown) {
    const { runtime } = this.#fleet;
    const process = pick(this.#random, [...this.#serving]);
    const replica = this.#replicas.get(process);
    const timed = async () => {
      const startedAt = runtime.now;
      const result = await work(replica, process);
      this.slowestMs[kind] = Math.max(this.slowestMs[kind] ?? 0, runtime.now - startedAt);
      return result;
    };
    return new Promise((resolve, reject) => {
      replica.requests.add(reject);
      const done = process.sleep(0).then(timed).then(resolve, reject);
      void done.then(() => replica.requests.delete(reject));
    });
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(`${Math.round(this.#fleet.runtime.now)} ms: ${problem}`);
  }
}

/** The spike of a seed. Two replicas cannot lose a machine and keep their quorum. */
export function spikeOf(seed: number): Spike {
  const random = seededRandom(seed).fork('spike');
  const meanwhile = pick(random, [undefined, undefined, 'deploy', 'deploy', 'kill', 'lose']);
  const replicas = pick(
    random,
    meanwhile === 'kill' || meanwhile === 'lose' ? [3, 4, 6] : [2, 3, 6],
  );
  const busy = pick(random, [1, replicas - 1, replicas, replicas]);
  const turnMs = pick(random, [100, 400, 1000, 3000, ...(meanwhile ? [] : [5000])]);
  return { seed, replicas, busy, turnMs, escrow: random.int(3) === 0, meanwhile };
}
