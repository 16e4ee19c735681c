import { StaticResolver } from '@ml/dns-discovery/testing';
import { type Random, seededRandom, sleep } from '@ml/runtime';
import { pick } from '../support/changes.ts';
import { type Process, World } from '../support/world.ts';
import { Ledger } from './ledger.ts';
import { MemoryStore } from './memory-store.ts';
import { Staging } from './staging.ts';

const ACTIONS = 6;
/** Longer than any partition here, and than it takes to find each other afterwards. */
const TOMBSTONE_TTL_MS = 100_000;
const BEYOND_TOMBSTONES_MS = TOMBSTONE_TTL_MS + 15_000;
/** More than the error of the write clock, so that the true order of two writes is the one that must win. */
const MIN_GAP_MS = 25;
/** A member looks at its database every 5 s. */
const NOTICE_MS = 8000;
const REUNITE_MS = 60_000;
const MAPS = ['kept', 'optional'] as const;

interface Member extends Process {
  readonly store: MemoryStore;
  isFrozen: boolean;
}

/**
 * What operators do to databases, in a random order and beside crashes, pauses and partitions, while all members write. Even
 * seeds share one database, and odd ones have a file for each member.
 */
export async function operate(seed: number) {
  const life = new Life(seed);
  return await life.world.runtime.settle(life.run(), { limitMs: 7_200_000 });
}

class Life {
  readonly world: World;
  readonly #seed: number;
  readonly #random: Random;
  readonly #dns: StaticResolver;
  readonly #ledgers = { kept: new Ledger(), optional: new Ledger() };
  readonly #problems: string[] = [];
  readonly #actions: string[] = [];
  /** Undefined with a file for each member. */
  #shared: MemoryStore | undefined;
  /** Databases and volumes that were in use before. */
  #former: MemoryStore[] = [];
  #exclude: readonly string[] = [];
  #secrets = ['secret 0'];
  /** Those that take requests. */
  #members: Member[] = [];
  readonly #listed = new Set<string>();
  #hosts = 0;
  #writes = 0;
  #acknowledged = 0;
  /** The longest time between two writes. */
  #paceMs = 400;

  constructor(seed: number) {
    this.world = new World(seed, { latencyMs: [0.2, 4] });
    this.#seed = seed;
    this.#random = seededRandom(seed);
    this.#dns = new StaticResolver({ random: this.#random.fork('dns') });
    this.#shared = seed % 2 === 0 ? this.#emptyStore() : undefined;
  }

  async run() {
    await this.#coldStart([1, 2, 3].map(() => this.#shared ?? this.#emptyStore()));
    const writing = this.#keepWriting();
    await this.#sleep(NOTICE_MS);
    const actions = Object.entries({
      ...this.#commonActions(),
      ...(this.#shared ? this.#databaseActions() : this.#volumeActions()),
    });
    for (let count = 0; count < ACTIONS && this.#problems.length === 0; count += 1) {
      // Consecutive seeds start with each action in turn, so that a small sample has them all.
      const first = actions[Math.floor(this.#seed / 2) % actions.length];
      const [name, action] = count === 0 ? first : pick(this.#random, actions);
      this.#actions.push(name);
      await action().catch((error) => this.#report(String(error)));
      if (this.#problems.length > 0) break;
      await this.#calm();
    }
    this.#paceMs = 0;
    await writing;
    if (this.#problems.length === 0) await this.#restart();
    return { problems: this.#problems, actions: this.#actions, acknowledged: this.#acknowledged };
  }

  #commonActions() {
    return {
      restart: () => this.#restart(),
      'long downtime': () => this.#restart(BEYOND_TOMBSTONES_MS),
      'time passes': () => this.#outliveTombstones(),
      'change of exclude': async () => {
        this.#exclude = this.#exclude.length > 0 ? [] : ['optional'];
        await this.#deploy();
        if (this.#flip()) await this.#restart();
      },
      'change of exclude while stopped': async () => {
        const stores = await this.#stopAll();
        this.#exclude = this.#exclude.length > 0 ? [] : ['optional'];
        this.#loseExcluded();
        await this.#coldStart(stores);
      },
      'change of the secret': async () => {
        const [old = '', next] = [this.#secrets[0], `secret ${this.#hosts}`];
        for (const secrets of [[next, old], [next]]) {
          this.#secrets = secrets;
          await this.#deploy();
        }
        await this.#calm();
        for (const { store } of this.#members)
          if (store.contents.secrets?.includes(old)) this.#report('the old secret still opens it');
        // As the guide says, old secrets are kept for old databases.
        for (const { contents } of this.#former) contents.secrets?.push(next);
      },
      'full disk': async () => {
        const [replaced, { store }] = [
          pick(this.#random, this.#members),
          pick(this.#random, this.#members),
        ];
        store.isFull = true;
        await this.#sleep(this.#random.int(6000));
        await this.#replace(replaced, replaced.store);
        store.isFull = false;
      },
      partition: async () => {
        const [one, ...others] = this.#random.shuffle([...this.#members]).map(({ host }) => host);
        using _cut = this.world.network.partition([one ?? ''], others);
        await this.#sleep(pick(this.#random, [3000, 20_000, 20_000]));
        if (this.#shared) await this.#checkAll('in a partition', this.#now - NOTICE_MS);
        if (this.#flip()) await this.#restart();
      },
      pause: () => this.#pause(),
      "staging's database": () => this.#mixUp(this.#emptyStore()),
      'a staging made from a dump': () =>
        this.#mixUp(pick(this.#random, this.#members).store.copy()),
    };
  }

  #databaseActions() {
    const database = () => this.#shared as MemoryStore;
    const moveTo = async (next: MemoryStore) => {
      this.#former = [...this.#former.filter((store) => store !== next), database()];
      this.#shared = next;
      await this.#deploy();
      if (this.#flip()) await this.#restart();
    };
    const loseWrites = async (wait: () => Promise<unknown>) => {
      const backup = database().backup();
      await wait();
      database().contents = backup;
      const next = this.#random.int(3);
      if (next === 0) await this.#coldStart(await this.#stopAll('gracefully'));
      if (next === 1) await this.#replace(pick(this.#random, this.#members), database(), 'crash');
    };
    return {
      'move to an empty database': () => moveTo(this.#emptyStore()),
      'move to a copy': async () => {
        const copy = database().copy();
        await (this.#flip() ? this.#sleep(this.#random.int(4000)) : this.#outliveTombstones());
        await moveTo(copy);
      },
      'move back': async () => {
        while (this.#former.length === 0) await moveTo(database().copy());
        if (this.#flip()) await this.#outliveTombstones();
        await moveTo(pick(this.#random, this.#former));
      },
      failover: () => loseWrites(() => this.#sleep(this.#random.int(3000))),
      'restore while running': () => loseWrites(() => this.#outliveTombstones()),
      'restore while stopped': async () => {
        const backup = database().backup();
        const undo = MAPS.map((map) => this.#ledgers[map].backUp());
        await this.#sleep(5000);
        const stores = await this.#stopAll();
        // A query of a member that has crashed can still be on its way.
        await this.#sleep(10);
        database().contents = backup;
        for (const each of undo) each();
        this.#loseExcluded();
        await this.#coldStart(stores);
      },
    };
  }

  #volumeActions() {
    const retire = async () => {
      const member = pick(this.#random, this.#members);
      await this.#replace(member, this.#emptyStore(), this.#flip() ? 'crash' : 'gracefully');
      await this.#calm();
      if (this.#flip()) await this.#outliveTombstones();
      this.#former.push(member.store);
    };
    const takeStale = async () => {
      if (this.#former.length === 0) await retire();
      return this.#former.splice(this.#random.int(this.#former.length), 1)[0] as MemoryStore;
    };
    return {
      'fresh volume': retire,
      'stale volume': async () => {
        const stale = await takeStale();
        await this.#replace(pick(this.#random, this.#members), stale);
      },
      'stale volume starts first': async () => {
        const stale = await takeStale();
        const [, ...stores] = await this.#stopAll('crash');
        await this.#sleep(pick(this.#random, [0, BEYOND_TOMBSTONES_MS]));
        await this.#coldStart([stale, ...stores], pick(this.#random, [0, 10_000]));
      },
      'fresh volume starts with the others': async () => {
        const [, ...stores] = await this.#stopAll('crash');
        await this.#coldStart([...stores, this.#emptyStore()]);
      },
    };
  }

  /** With a shared database, the others crash before the paused member returns, and only the database has their writes. */
  async #pause(): Promise<void> {
    const member = pick(this.#random, this.#members);
    const frozen = member.freeze();
    member.isFrozen = true;
    await this.#sleep(pick(this.#random, [3000, 20_000]));
    const mayCrash = this.#shared && this.#exclude.length === 0 && this.#flip();
    const crashing = mayCrash ? this.#members.filter((other) => other !== member) : [];
    for (const other of crashing) await this.#stop(other, 'crash');
    frozen[Symbol.dispose]();
    member.isFrozen = false;
    if (this.#shared) await this.#check(member, 'after a pause', this.#now);
    for (const { store } of crashing) await this.#add(store);
  }

  /** A second environment runs on a database, and then a process of one environment is started with the other's. */
  async #mixUp(store: MemoryStore): Promise<void> {
    const staging = new Staging(this.world, store, this.#optionsFor(store), this.#actions.length);
    await staging.diverge(this.#ledgers.kept.keys);
    if (this.#flip()) await this.#restart();
    if (this.#flip()) await this.#outliveTombstones();
    const production = pick(this.#random, this.#members);
    for (const problem of await staging.mixUp(production, this.#random)) this.#report(problem);
  }

  #optionsFor(store: MemoryStore) {
    const persist = { store, exclude: this.#exclude, secrets: this.#secrets };
    return { maps: { tombstoneTtlMs: TOMBSTONE_TTL_MS }, persist };
  }

  async #deploy(): Promise<void> {
    for (const old of [...this.#members]) await this.#replace(old, this.#shared ?? old.store);
  }

  /** A volume is in use by one member at a time. A shared database lets the new member start first. */
  async #replace(old: Member, store: MemoryStore, how = 'gracefully'): Promise<void> {
    const surges = this.#shared !== undefined && how === 'gracefully';
    if (surges) await this.#add(store);
    await this.#stop(old, how);
    if (!surges) await this.#add(store);
  }

  async #restart(downMs = this.#random.int(5000)): Promise<void> {
    const stores = await this.#stopAll();
    await this.#sleep(downMs);
    await this.#coldStart(stores);
  }

  async #stopAll(how = this.#flip() ? 'crash' : 'gracefully'): Promise<MemoryStore[]> {
    const members = [...this.#members];
    await Promise.all(members.map((member) => this.#stop(member, how)));
    this.#loseExcluded();
    return members.map(({ store }) => store);
  }

  #loseExcluded(): void {
    if (this.#exclude.length === 0) return;
    this.#ledgers.optional.mayBeLost();
    // The deletes of an excluded map have ended with its members, so nothing can correct an older database.
    this.#former = [];
  }

  async #stop(member: Member, how: string): Promise<void> {
    this.#members = this.#members.filter((other) => other !== member);
    this.#listed.delete(member.host);
    this.#dns.setAddresses('shop', [...this.#listed]);
    if (how === 'crash') member.kill();
    else await member.cluster.shutdown();
  }

  async #coldStart(stores: readonly MemoryStore[], headStartMs = 0): Promise<void> {
    const starts = stores.map(async (store, at) => {
      if (at > 0 && headStartMs > 0) await this.#sleep(headStartMs);
      await this.#add(store);
    });
    await Promise.all(starts);
  }

  /** Its first read is checked, which comes before it is ready. */
  async #add(store: MemoryStore): Promise<void> {
    this.#hosts += 1;
    const [host, startedAt] = [`10.0.0.${this.#hosts}`, this.#now];
    this.#listed.add(host);
    // Members that start together are listed together.
    await this.#sleep(1);
    this.#dns.setAddresses('shop', [...this.#listed]);
    const options = { join: ['dns+shop:7946'], resolver: this.#dns, ...this.#optionsFor(store) };
    const member = { ...(await this.world.startOne('web', options, host)), store, isFrozen: false };
    if (this.#shared === undefined && store.contents.rows.size === 0) await member.cluster.ready();
    await this.#check(member, 'at its start', startedAt);
    await member.cluster.ready();
    this.#members.push(member);
  }

  async #keepWriting(): Promise<void> {
    while (this.#paceMs > 0) {
      await this.#sleep(MIN_GAP_MS + this.#random.int(this.#paceMs));
      const writers = this.#members.filter(({ isFrozen }) => !isFrozen);
      if (writers.length > 0) void this.#write(pick(this.#random, writers));
    }
  }

  /** Keys are added all the time, so that most are left alone for longer than tombstones last. */
  async #write({ cluster }: Member): Promise<void> {
    this.#writes += 1;
    const name = pick(this.#random, MAPS);
    const [ledger, map] = [this.#ledgers[name], cluster.map(name)];
    const isNew = ledger.keys.length === 0 || this.#random.int(3) === 0;
    const key = isNew ? `key-${this.#writes}` : pick(this.#random, ledger.keys);
    const value = isNew || this.#random.int(3) === 0 ? this.#writes : undefined;
    const write = ledger.write(key, value);
    const options = { waitForReplicas: true };
    try {
      await (value === undefined ? map.delete(key, options) : map.set(key, value, options));
    } catch (_notAcknowledged) {
      return;
    }
    write.acknowledgedAt = this.#now;
    this.#acknowledged += 1;
  }

  /** Some deletes are made, and forgotten. */
  async #outliveTombstones(): Promise<void> {
    await this.#sleep(5000);
    this.#paceMs = 8000;
    await this.#sleep(BEYOND_TOMBSTONES_MS);
    this.#paceMs = 400;
  }

  async #calm(): Promise<void> {
    const deadline = this.#now + REUNITE_MS;
    const knowsAll = ({ cluster }: Member) => cluster.members.length === this.#members.length;
    while (!this.#members.every(knowsAll) && this.#now < deadline) await this.#sleep(250);
    await this.#sleep(NOTICE_MS);
    await this.#checkAll('afterwards', this.#now);
    for (const { cluster, host } of this.#members) {
      const { ready, reasons } = cluster.status();
      if (!ready) this.#report(`${host} is not ready: ${reasons[0]?.message}`);
    }
  }

  async #checkAll(when: string, time: number): Promise<void> {
    for (const member of this.#members) await this.#check(member, when, time);
  }

  async #check({ cluster, host }: Member, when: string, time: number): Promise<void> {
    for (const name of MAPS) {
      // Only replication carries an excluded map.
      if (this.#exclude.includes(name) && /partition|pause/.test(when)) continue;
      const [first] = this.#ledgers[name].judge(await cluster.map(name).entries(), time);
      if (first !== undefined) this.#report(`${host} ${when}: ${name} ${first}`);
    }
  }

  #report(problem: string): void {
    this.#problems.push(
      `${Math.round(this.#now)} ms, after ${this.#actions.join(', ')}: ${problem}`,
    );
  }

  #emptyStore(): MemoryStore {
    return Object.assign(new MemoryStore(this.world.runtime), { pageSize: 50 });
  }

  get #now(): number {
    return this.world.runtime.now;
  }

  #flip(): boolean {
    return this.#random.int(2) === 0;
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.world.runtime, ms);
  }
}
