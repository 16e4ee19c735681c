import { createMemberlistKv } from '@ml/kv';
import { sleep } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { joinRing } from '../../src/index.ts';

const STEPS = 30;
const MAX_INSTANCES = 8;

/**
 * A log service that follows the guide. Each instance has a disk that survives its restarts. Every process, observers too,
 * calls `write()` and `read()` all the time, so that calls are in flight during each step.
 */
class LogService {
  reads = 0;
  /** The successful reads that lacked a write which was acknowledged before they began. */
  readonly misses = [];
  readonly #time;
  readonly #network;
  readonly #random;
  readonly #zones;
  readonly #minInstancesOf;
  readonly #disks = [];
  readonly #acknowledged = [];
  /** The processes that have not ended. */
  readonly #processes = new Set();
  #partition;
  #started = 0;
  #written = 0;

  constructor(seed, { zones, minInstancesOf = (count) => count }) {
    this.#time = new VirtualRuntime({ seed });
    this.#network = new SimNetwork({
      runtime: this.#time,
      mode: 'tcp',
      link: { latencyMs: [1, 5] },
    });
    this.#random = this.#time.random.fork('service');
    this.#zones = zones;
    this.#minInstancesOf = minInstancesOf;
  }

  async live(steps) {
    for (let count = 0; count < 5; count++) this.#addInstance();
    this.#start(undefined);
    using _traffic = this.#time.timers.every(500, () => this.#useAll());
    await this.#time.runFor(20_000);
    for (let done = 0; done < STEPS; done++) {
      await this[this.#pick(steps)]();
      await this.#time.runFor(this.#pick([20, 2000, 5000, 20_000]));
    }
  }

  crash() {
    const process = this.#spare();
    if (process) this.#end(process);
  }

  stop() {
    const process = this.#spare();
    if (process) void this.#stop(process);
  }

  restart() {
    const away = this.#away;
    if (away.length > 0) this.#start(this.#pick(away));
    else if ([...this.#processes].filter(({ disk }) => !disk).length < 2) this.#start(undefined);
  }

  /** The instances return one by one. */
  async stopAll() {
    await this.#time.settle(
      Promise.all(
        [...this.#processes].map((one) => (one.runtime.paused ? this.#end(one) : this.#stop(one))),
      ),
    );
    for (const disk of this.#random.shuffle(this.#away)) {
      this.#start(disk);
      await this.#time.runFor(this.#pick([0, 20_000]));
    }
  }

  scaleUp() {
    for (let count = this.#random.int(2); count >= 0; count--)
      if (this.#disks.length < MAX_INSTANCES) this.#addInstance();
  }

  scaleDown() {
    const process = this.#spare();
    const inZone = this.#disks.filter(
      ({ zone, isLeaving }) => zone === process?.disk?.zone && !isLeaving,
    );
    if (!process?.disk || inZone.length <= (this.#zones > 0 ? 1 : 4)) return;
    const { ring, disk } = process;
    disk.isLeaving = true;
    void ring.lifecycler
      .changeReadOnly(true)
      .then(() => ring.unregister())
      .then(
        () => this.#disks.splice(this.#disks.indexOf(disk), 1),
        (_flushFailed) => (disk.isLeaving = false),
      )
      .then(() => this.#stop(process));
  }

  /** Begins or ends a partition. */
  partition() {
    const before = this.#partition;
    before?.[Symbol.dispose]();
    this.#partition = undefined;
    if (before) return;
    const apart = new Set(
      [...this.#processes].filter(() => this.#random.int(3) === 0).map(({ host }) => host),
    );
    const isCut = (from, to) => apart.has(from) !== apart.has(to);
    this.#partition = Object.assign(this.#network.cut(isCut), { isCut });
  }

  pause() {
    const process = this.#spare();
    if (!process) return;
    const held = this.#network.pause(process.host);
    process.runtime.pause();
    this.#time.timers.after(this.#pick([4000, 20_000]), () => {
      process.runtime.resume();
      held[Symbol.dispose]();
    });
  }

  get #away() {
    const used = new Set([...this.#processes].map(({ disk }) => disk));
    return this.#disks.filter((disk) => !used.has(disk));
  }

  #pick(items) {
    return items[this.#random.int(items.length || 1)];
  }

  /** A process in service that may go, since at most one instance is away already. */
  #spare() {
    const serving = [...this.#processes].filter(
      ({ isServing, runtime, disk }) => isServing && !runtime.paused && !disk?.isLeaving,
    );
    return this.#away.length < 2 ? this.#pick(serving) : undefined;
  }

  #addInstance() {
    const number = this.#started;
    const zone = this.#zones > 0 ? `zone-${this.#disks.length % this.#zones}` : undefined;
    this.#disks.push({ id: `logs-${number}`, zone, lines: new Set() });
    this.#start(this.#disks.at(-1));
  }

  /** @param disk undefined for an observer */
  #start(disk) {
    const host = `10.0.0.${++this.#started}`;
    const process = { host, disk, runtime: this.#time.node(host) };
    this.#processes.add(process);
    this.#run(process).catch((error) => {
      if (!process.isStopping) this.misses.push(`${host} has failed: ${error}`);
    });
  }

  async #run(process) {
    const { host, disk, runtime } = process;
    const lookupAddresses = async () => [...this.#processes].map((one) => one.host);
    const kv = await createMemberlistKv({
      name: host,
      join: 'dns+logs:7946',
      runtime,
      resolver: { lookupAddresses, lookupSrv: async () => [] },
      transport: this.#network.transport({ host, port: 7946 }),
    });
    process.kv = kv;
    const flush = () =>
      disk.isLeaving && Promise.all([...disk.lines].map((line) => this.#write(process, line)));
    const role = disk
      ? { instance: { id: disk.id, addr: host, zone: disk.zone }, flush }
      : { mode: 'observer' };
    process.ring = await joinRing({
      kv,
      name: 'logs',
      replicas: 3,
      config: { numTokens: 8 },
      ...role,
    });
    // The configuration follows the number of instances, which can change during the wait.
    for (let count = 0; count !== this.#disks.length;) {
      count = this.#disks.length;
      const wait = { minInstances: this.#minInstancesOf(count), timeoutMs: 1000 };
      await process.ring.ready(wait).catch((error) => {
        if (error.code !== 'ML_NOT_READY_IN_TIME') throw error;
        count = 0;
      });
    }
    process.isServing = !process.isStopping;
  }

  async #stop(process) {
    Object.assign(process, { isServing: false, isStopping: true });
    await process.kv?.shutdown();
    this.#end(process);
  }

  #end(process) {
    this.#processes.delete(process);
    process.runtime.crash();
    this.#network.kill(process.host);
  }

  #useAll() {
    for (const process of this.#processes) {
      if (!process.isServing || process.runtime.paused) continue;
      const use = this.#random.int(4);
      const line = `line-${this.#written++}`;
      if (use === 0)
        this.#write(process, line).then(() => this.#acknowledged.push(line), ignoreRefusal);
      if (use === 1) this.#read(process).catch(ignoreRefusal);
    }
  }

  #write(process, line) {
    return process.ring.write(line, async (to) => {
      const disk = await this.#diskAt(process, to);
      if (disk.isLeaving) throw new RangeError('the instance is leaving');
      disk.lines.add(line);
    });
  }

  async #read(process) {
    const expected = [...this.#acknowledged];
    const answers = await process.ring.read(async (to) => (await this.#diskAt(process, to)).lines);
    this.reads += 1;
    const missing = expected.find((line) => !answers.some((lines) => lines.has(line)));
    if (missing) this.misses.push(`${process.host} misses ${missing} at ${this.#time.now} ms`);
  }

  async #diskAt({ host, runtime }, { addr }) {
    await sleep(runtime, 1 + this.#random.int(20));
    const to = [...this.#processes].find((one) => one.host === addr);
    if (!to || to.runtime.paused || this.#partition?.isCut(host, addr))
      throw new RangeError('no answer');
    return to.disk;
  }
}

function ignoreRefusal(error) {
  if (!error.code?.startsWith('ML_RING_')) throw error;
}

const ALL_STEPS = [
  'crash',
  'stop',
  'restart',
  'restart',
  'restart',
  'restart',
  'stopAll',
  'scaleUp',
  'scaleDown',
  'partition',
  'pause',
];

test.for([0, 2, 3, 4])('with %i zones, no read misses an acknowledged write', async (zones) => {
  const service = new LogService(Number(process.env.ML_TEST_SEED ?? 32) + zones, { zones });
  await service.live(ALL_STEPS);
  expect(service.misses.slice(0, 3)).toEqual([]);
  expect(service.reads).toBeGreaterThan(50);
});

test('the lives catch a service that waits for too few instances after a stop of all', async () => {
  const service = new LogService(1, { zones: 0, minInstancesOf: () => 3 });
  await service.live(['stopAll', 'restart', 'restart', 'restart', 'restart']);
  expect(service.misses[0]).toContain('misses line-');
});
