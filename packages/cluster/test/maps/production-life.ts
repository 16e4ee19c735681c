import { StaticResolver } from '@ml/dns-discovery/testing';
import { type Random, seededRandom, sleep } from '@ml/runtime';
import type { ClusterMap } from '../../src/index.ts';
import { pick } from '../support/changes.ts';
import { type Process, World } from '../support/world.ts';
import { MemoryStore } from './memory-store.ts';
import { Model, type Write } from './model.ts';
import { SessionTraffic } from './session-traffic.ts';

const KEYS = 40;
const EVENTS = 8;
const MAX_TTL_MS = 8000;
/** More than the error of the write clock, so that the true order of two writes is the one that must win. */
const MIN_GAP_MS = 25;
const GOSSIP_MS = 10;
/** Time to converge once all members know each other. */
const CONVERGE_MS = 4000;
/** Time to find each other after a fault. */
const REUNITE_MS = 90_000;
/** The model's name for the database, as a holder of writes. */
const STORE = 'store';
const SKEWS_MS = [3_600_000, 86_400_000, 365 * 86_400_000];

export interface Outcome {
  readonly problems: readonly string[];
  readonly acknowledged: number;
  /** Keys whose final value the model prescribed. */
  readonly decided: number;
}

interface Member extends Process {
  readonly map: ClusterMap<unknown>;
  /** How often it has seen another member go. */
  departures: number;
  isFrozen: boolean;
}

/**
 * Deploys, scaling, crashes, partitions, pauses, slow members and clock steps in a random order, while all members write.
 * With a store, also its outages and restarts of all members.
 */
export async function liveThrough(seed: number, hasStore = false): Promise<Outcome> {
  const life = new Life(seed, hasStore);
  return await life.world.runtime.settle(life.run(), { limitMs: 3_600_000 });
}

/** The same life, with slow and one-way links and with clocks that run 1 % apart, while the members serve sessions. */
export async function serveSessionsThrough(seed: number): Promise<SessionTraffic> {
  const life = new Life(seed, false);
  return await life.world.runtime.settle(life.serveSessions(), { limitMs: 3_600_000 });
}

class Life {
  readonly world: World;
  readonly #random: Random;
  readonly #dns: StaticResolver;
  readonly #store: MemoryStore | undefined;
  readonly #model = new Model();
  readonly #problems: string[] = [];
  /** Those that take requests. */
  #members: Member[] = [];
  #sessions: SessionTraffic | undefined;
  #hosts = 0;
  #faults = 0;
  #lastWrite = 0;
  /** All members had the writes up to this one. */
  #convergedUpTo = 0;
  #acknowledged = 0;
  #isWriting: boolean = true;

  constructor(seed: number, hasStore: boolean) {
    this.world = new World(seed, { latencyMs: [0.2, 4] });
    this.#store = hasStore ? new MemoryStore(this.world.runtime) : undefined;
    this.#random = seededRandom(seed);
    this.#dns = new StaticResolver({ random: this.#random.fork('dns') });
  }

  async run(): Promise<Outcome> {
    for (let count = 0; count < 3; count += 1) await this.#add();
    // Catching up and handing over take several batches.
    const ballast = pick(this.#random, this.#members).cluster.map('ballast');
    for (let at = this.#random.int(5); at > 0; at -= 1)
      await ballast.set(`${at}`, 'x'.repeat(140_000));
    await this.#calm();
    const writing = this.#keepWriting();
    const events = this.#events();
    if (this.#store !== undefined) {
      const [restart, outage] = [() => this.#restartAll(), () => this.#outage()];
      events.push(restart, restart, outage, outage);
    }
    for (let count = 0; count < EVENTS; count += 1) {
      await pick(this.#random, events)();
      await this.#sleep(this.#random.int(3000));
    }
    this.#isWriting = false;
    await writing;
    await this.#calm();
    if (this.#store !== undefined) await this.#restartAll();
    await this.#sleep(MAX_TTL_MS);
    return await this.#judge();
  }

  async serveSessions(): Promise<SessionTraffic> {
    const random = this.#random.fork('sessions');
    const sessions = new SessionTraffic(this.world.runtime, random, () => this.#members);
    this.#sessions = sessions;
    for (let count = 3 + this.#random.int(3); count > 0; count -= 1) await this.#add();
    const traffic = sessions.run(() => this.#isWriting);
    const [slowLinks, cutLinks] = [() => this.#slowLinks(), () => this.#cutLinks()];
    const events = [...this.#events(), slowLinks, slowLinks, cutLinks, cutLinks];
    for (let count = 0; count < EVENTS; count += 1) {
      await this.#sleep(this.#random.int(1500));
      await pick(this.#random, events)();
      // No write leaves out one of two members.
      if (this.#members.length < 3) await Promise.all([this.#add(), this.#add()]);
    }
    await this.#sleep(2000);
    this.#isWriting = false;
    await traffic;
    return sessions;
  }

  #events(): (() => unknown)[] {
    return [
      () => this.#rollingDeploy(),
      () => this.#blueGreen(),
      () => this.#remove(this.#members.slice(1)),
      () => Promise.all([this.#add(), this.#add()]),
      () => this.#crash(),
      () => this.#partition(),
      () => this.#partition(),
      () => this.#pause(),
      () => pick(this.#random, this.#members).setSkewMs(-this.#random.int(3_600_000)),
      () => this.#stepClock(),
      () => this.#slowDown(),
      () => this.#calm(),
    ];
  }

  async #judge(): Promise<Outcome> {
    const copies = await Promise.all(this.#members.map(({ map }) => map.entries()));
    let decided = 0;
    for (const key of this.#model.keys) {
      const values = new Set(copies.map((copy) => copy.get(key)));
      if (values.size > 1) this.#problems.push(`${key} has not converged: ${[...values]}`);
      const floor = this.#model.lastSafe(key);
      for (const value of values) this.#check('in the end', key, value, floor);
      if (floor > 0) decided += 1;
    }
    return { problems: this.#problems, acknowledged: this.#acknowledged, decided };
  }

  #check(when: string, key: string, value: unknown, floor: number): void {
    if (this.#model.allows(key, value, floor)) return;
    const at = Math.round(this.world.runtime.now);
    this.#problems.push(`${at} ms, ${when}: ${key} is ${value}, although write ${floor} counts`);
  }

  async #keepWriting(): Promise<void> {
    while (this.#isWriting) {
      await this.#sleep(MIN_GAP_MS + this.#random.int(400));
      const writers = this.#members.filter(({ isFrozen }) => !isFrozen);
      if (writers.length > 0) void this.#write(pick(this.#random, writers));
    }
  }

  async #write(writer: Member): Promise<void> {
    const key = `key-${this.#random.int(KEYS)}`;
    const type = pick(this.#random, ['set', 'set', 'set', 'expiring', 'delete', 'delete'] as const);
    const write = this.#model.write(key, type, writer.host);
    this.#lastWrite = write.number;
    const options = { waitForReplicas: this.#random.int(2) === 0 };
    const ttl = type === 'expiring' ? { ttlMs: 1 + this.#random.int(MAX_TTL_MS) } : {};
    const { departures } = writer;
    const known = writer.cluster.members.map(({ host }) => host);
    try {
      if (type === 'delete') await writer.map.delete(key, options);
      else await writer.map.set(key, write.number, { ...options, ...ttl });
    } catch (_notAcknowledged) {
      return;
    }
    if (options.waitForReplicas && this.#store) write.holders.push([STORE]);
    if (options.waitForReplicas && writer.departures === departures) {
      await this.#onAcknowledged(key, write, known);
    }
  }

  /** Every member that the writer knew throughout must hold the write now. */
  async #onAcknowledged(key: string, write: Write, hosts: readonly string[]): Promise<void> {
    this.#acknowledged += 1;
    const holders = this.#members.filter(({ host }) => hosts.includes(host));
    write.holders.push(...holders.map(({ host }) => [host]));
    for (const { map, host } of holders.filter(({ isFrozen }) => !isFrozen)) {
      await map.get(key).then(
        (value) => this.#check(`after the acknowledgement, on ${host}`, key, value, write.number),
        (_closedMeanwhile) => {},
      );
    }
  }

  async #add(): Promise<void> {
    const wasWhole = this.#isWhole();
    await this.#admit(await this.#launch(), wasWhole);
  }

  async #launch(): Promise<Member> {
    this.#hosts += 1;
    const host = `10.0.0.${this.#hosts}`;
    this.#dns.setAddresses('shop', [host, ...this.#members.map((member) => member.host)]);
    const store = this.#store;
    const options = {
      join: ['dns+shop:7946'],
      resolver: this.#dns,
      // Some pauses outlast it, and some do not.
      busyTimeoutMs: 4000,
      maps: { loadTimeoutMs: REUNITE_MS },
      ...(store && { persist: { store } }),
    };
    const clockRate = this.#sessions && pick(this.#random, [0.995, 1.005]);
    const process = await this.world.startOne('web', options, host, clockRate);
    this.#sessions?.started(process);
    const member = { ...process, map: process.cluster.map('m'), departures: 0, isFrozen: false };
    void countDepartures(member);
    return member;
  }

  /** A member takes requests after its first read. */
  async #admit(member: Member, wasWhole: boolean): Promise<void> {
    const first = await member.map.entries();
    for (const key of wasWhole ? this.#model.keys : []) {
      const floor = this.#model.lastSafe(key, this.#convergedUpTo);
      this.#check(`first read on ${member.host}`, key, first.get(key), floor);
    }
    this.#members.push(member);
    this.#sessions?.probe(member);
    this.#publishAddresses();
  }

  async #remove(chosen: readonly Member[], starting: readonly Member[] = []): Promise<void> {
    const leaving = chosen.filter(({ isFrozen }) => !isFrozen);
    const wasWhole = this.#isWhole();
    this.#members = this.#members.filter((member) => !leaving.includes(member));
    this.#publishAddresses();
    const heirs = [...this.#members, ...starting].map(({ host }) => host);
    await Promise.all(leaving.map(({ cluster }) => cluster.leave().then(() => cluster.close())));
    for (const { host } of leaving) {
      if (wasWhole) this.#model.left(host, heirs);
      else this.#model.crashed(host);
    }
  }

  async #rollingDeploy(): Promise<void> {
    for (const old of [...this.#members]) {
      await this.#add();
      await this.#remove([old]);
    }
  }

  async #blueGreen(): Promise<void> {
    const blue = [...this.#members];
    const wasWhole = this.#isWhole();
    const green = await Promise.all([this.#launch(), this.#launch()]);
    // The old members go as soon as gossip has told them of the new ones, which are still copying.
    await this.#sleep(GOSSIP_MS);
    const admitted = green.map((member) => this.#admit(member, wasWhole));
    await Promise.all([this.#remove(blue, green), ...admitted]);
  }

  #crash(): void {
    const victim = pick(this.#random, this.#members);
    if (this.#members.length === 1 || victim.isFrozen) return;
    this.#members = this.#members.filter((member) => member !== victim);
    // Half of them take their machine with them.
    if (this.#random.int(2) === 0) this.world.network.pause(victim.host);
    victim.kill();
    this.#sessions?.crashed(victim);
    this.#model.crashed(victim.host);
    this.#publishAddresses();
  }

  async #restartAll(): Promise<void> {
    for (const victim of this.#members.splice(0)) {
      victim.kill();
      this.#model.crashed(victim.host);
    }
    await this.#sleep(this.#random.int(5000));
    const fresh = await Promise.all([this.#launch(), this.#launch(), this.#launch()]);
    this.#dns.setAddresses(
      'shop',
      fresh.map(({ host }) => host),
    );
    await Promise.all(fresh.map((member) => this.#admit(member, true)));
  }

  #outage(): void {
    const store = this.#store;
    if (store === undefined || store.isDown) return;
    store.isDown = true;
    this.#until(pick(this.#random, [500, 4000, 20_000]), () => {
      store.isDown = false;
    });
  }

  /** While members are apart, the order of writes is that of their clocks, which the model does not know. */
  async #stepClock(): Promise<void> {
    await this.#calm();
    const member = pick(this.#random, this.#members);
    member.setSkewMs(pick(this.#random, SKEWS_MS));
    await member.cluster.map('ballast').set('clock', 1, { waitForReplicas: true });
    await this.#sleep(5000);
    member.setSkewMs(0);
  }

  /** Its event loop is blocked in slices. */
  async #slowDown(): Promise<void> {
    const member = pick(this.#random, this.#members);
    for (let slices = member.isFrozen ? 0 : 8; slices > 0; slices -= 1) {
      member.isFrozen = true;
      const frozen = member.freeze();
      await this.#sleep(300 + this.#random.int(900));
      frozen[Symbol.dispose]();
      member.isFrozen = false;
      this.#sessions?.probe(member);
      await this.#sleep(20);
    }
  }

  #partition(): void {
    const hosts = this.#random.shuffle(this.#members.map(({ host }) => host));
    const one = hosts.splice(0, 1 + this.#random.int(Math.ceil(hosts.length / 2)));
    // Members that start later are on the other side.
    const other = [
      ...hosts,
      ...Array.from({ length: 100 }, (_, at) => `10.0.0.${this.#hosts + 1 + at}`),
    ];
    const { network } = this.world;
    const cut =
      this.#random.int(4) === 0 ? network.block(one, other) : network.partition(one, other);
    this.#until(pick(this.#random, [1500, 6000, 25_000]), () => cut[Symbol.dispose]());
  }

  /** Some of the links to one member, or from it. */
  #someLinks(): (readonly [from: string, to: string])[] {
    const [one, ...others] = this.#random.shuffle(this.#members.map(({ host }) => host));
    const isInbound = this.#random.int(4) > 0;
    const chosen = others.slice(0, 1 + this.#random.int(others.length));
    return chosen.map((other) => (isInbound ? [other, one] : [one, other]));
  }

  #slowLinks(): void {
    const { network } = this.world;
    for (const [from, to] of this.#someLinks()) {
      network.setLink(from, to, { latencyMs: pick(this.#random, [60, 130, 240, 400, 900]) });
      this.#until(pick(this.#random, [1500, 5000]), () => network.setLink(from, to, undefined));
    }
  }

  #cutLinks(): void {
    for (const [from, to] of this.#someLinks()) {
      const cut = this.world.network.block([from], [to]);
      this.#until(pick(this.#random, [400, 1200, 4000]), () => cut[Symbol.dispose]());
    }
  }

  #pause(): void {
    const member = pick(this.#random, this.#members);
    if (member.isFrozen) return;
    const frozen = member.freeze();
    member.isFrozen = true;
    this.#until(pick(this.#random, [1000, 3000, 9000]), () => {
      frozen[Symbol.dispose]();
      member.isFrozen = false;
      this.#sessions?.probe(member);
    });
  }

  #until(ms: number, repair: () => void): void {
    this.#faults += 1;
    this.world.runtime.timers.after(ms, () => {
      repair();
      this.#faults -= 1;
    });
  }

  async #calm(): Promise<void> {
    const deadline = this.world.runtime.now + REUNITE_MS;
    while (!this.#isWhole() && this.world.runtime.now < deadline) await this.#sleep(250);
    if (!this.#isWhole()) this.#problems.push('the members have not found each other again');
    const upTo = this.#lastWrite;
    await this.#sleep(CONVERGE_MS);
    const hosts = this.#members.map(({ host }) => host);
    this.#model.converged(this.#store ? [STORE, ...hosts] : hosts, upTo);
    this.#convergedUpTo = upTo;
  }

  /** No fault lasts, and all members know each other. */
  #isWhole(): boolean {
    const knowsAll = ({ cluster }: Member) =>
      this.#members.every(({ host }) => cluster.members.some((known) => known.host === host));
    return this.#faults === 0 && this.#members.every(knowsAll);
  }

  #publishAddresses(): void {
    const hosts = this.#members.map(({ host }) => host);
    this.#dns.setAddresses('shop', hosts);
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.world.runtime, ms);
  }
}

async function countDepartures(member: Member): Promise<void> {
  for await (const { type } of member.cluster.events())
    if (type === 'leave') member.departures += 1;
}
