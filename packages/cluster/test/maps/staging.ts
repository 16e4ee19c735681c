import { isDeepStrictEqual } from 'node:util';
import { type Random, sleep } from '@ml/runtime';
import { pick } from '../support/changes.ts';
import type { Process, World } from '../support/world.ts';
import type { MemoryStore } from './memory-store.ts';

const WAIT = { waitForReplicas: true };
const MISTAKES = ['joins production', 'loads first', "uses production's database"] as const;

/** A second environment with production's label, secret and keys. Production's ledger catches whatever leaks from it. */
export class Staging {
  readonly #world: World;
  readonly #store: MemoryStore;
  readonly #options;
  readonly #subnet: number;
  #hosts = 0;
  #member: Process;

  constructor(world: World, store: MemoryStore, options, subnet: number) {
    this.#world = world;
    this.#store = store;
    this.#options = options;
    this.#subnet = subnet;
  }

  /** Starts it, and overwrites or deletes some of production's keys. */
  async diverge(keys: readonly string[]): Promise<void> {
    this.#member = await this.#start(this.#store);
    const map = this.#member.cluster.map('kept');
    await map.set('tester', -1, WAIT);
    for (const [at, key] of keys.slice(0, 6).entries())
      await (at % 2 === 0 ? map.delete(key, WAIT) : map.set(key, -1, WAIT));
    await sleep(this.#world.runtime, 6000);
  }

  /** Makes one mistake, stops staging, and returns what went wrong. */
  async mixUp(production: { host: string; store: MemoryStore }, random: Random) {
    const { runtime } = this.#world;
    const stop = (process: Process) =>
      random.int(2) ? process.kill() : process.cluster.shutdown();
    const before = await this.#member.cluster.map('kept').entries();
    const mistake = pick(random, MISTAKES);
    const isReversed = mistake === "uses production's database";
    const keepsRunning = isReversed || random.int(2) === 0;
    if (!keepsRunning) await stop(this.#member);

    const mistaken = isReversed
      ? await this.#start(production.store, this.#member.host)
      : await this.#start(this.#store, mistake === 'loads first' ? undefined : production.host);
    if (mistake === 'loads first') {
      await sleep(runtime, random.int(pick(random, [20, 3000])));
      await mistaken.cluster.kv.memberlist.join([`${production.host}:7946`]);
    }
    await sleep(runtime, 10_000);
    const { ready, reasons } = mistaken.cluster.status();
    await stop(mistaken);
    if (keepsRunning) await stop(this.#member);

    const restarted = await this.#start(this.#store);
    const after = await restarted.cluster.map('kept').entries();
    restarted.kill();
    const isRefused = !ready && reasons[0].message.includes('lineage');
    return [
      ...(isRefused ? [] : [`a process that ${mistake} was not refused`]),
      ...(isDeepStrictEqual(before, after) ? [] : [`a process that ${mistake} changed staging`]),
    ];
  }

  #start(store: MemoryStore, seed?: string): Promise<Process> {
    this.#hosts += 1;
    const persist = { ...this.#options.persist, store, peerWaitMs: 0 };
    const options = { ...this.#options, persist, join: seed === undefined ? [] : [`${seed}:7946`] };
    return this.#world.startOne('web', options, `10.1.${this.#subnet}.${this.#hosts}`);
  }
}
