import assert from 'node:assert';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Kv from '@ml/kv';
import type * as Ring from '@ml/ring';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { writeValues } from './workers/values.ts';

/** A packet on a persistent connection, the answer to its ping and an ACK, each with TCP and IP headers. */
export const PACKET_OVERHEAD_BYTES = 200;
const SAMPLE_MS = 500;
/** The guarantees give a new instance this long. */
const JOIN_MS = 5000;
const SEEDS = 3;

export type Packages = Pick<typeof Kv, 'createMemberlistKv'> &
  Pick<typeof Ring, 'joinRing' | 'ringCodec' | 'Reporting'>;

/** Those of a built checkout. */
export async function packagesOf(root: string): Promise<Packages> {
  const url = (name: string): string =>
    pathToFileURL(join(root, 'packages', name, 'dist/index.js')).href;
  return { ...(await import(url('kv'))), ...(await import(url('ring'))) };
}

interface Pod {
  readonly name: string;
  readonly host: string;
  readonly runtime: ReturnType<VirtualRuntime['node']>;
  readonly kv: Kv.MemberlistKv;
}

export interface Cost {
  /** What each member sends in a second. */
  readonly kB: number;
  /** What all members send together. */
  readonly totalMB: number;
  /** For how long any instance took a running one for unhealthy. */
  readonly unhealthyS: number;
}

/** Stores and their ring in virtual time, on a network that loses packets to a crashed member silently. */
export class SimulatedRing {
  /** Oldest first. */
  readonly pods: Set<Pod> = new Set();
  /** Whether a new store has every member as a seed, and not only the three youngest. */
  joinsByDns: boolean = false;
  /** The addresses in DNS, with those of the stores that are starting. */
  readonly #listed = new Set<string>();
  readonly #time = new VirtualRuntime({ seed: 1 });
  readonly #instances = new Map<Pod, { readonly joined: Ring.JoinedRing; readonly at: number }>();
  readonly #network: SimNetwork;
  readonly #packages: Packages;
  #started = 0;
  #tally = { memberMs: 0, unhealthyMs: 0 };

  constructor(packages: Packages, mode: 'tcp' | 'datagram' = 'tcp') {
    this.#packages = packages;
    this.#network = new SimNetwork({
      runtime: this.#time,
      mode,
      link: { latencyMs: [0.5, 2] },
      ...(mode === 'datagram' && { maxPacketBytes: 1400 }),
    });
  }

  async form(size: number): Promise<void> {
    while (this.pods.size < size) await this.start();
    while ([...this.pods].some(({ kv }) => kv.memberlist?.memberCount !== size)) await this.wait(1);
    for (const pod of this.pods) {
      await this.register(pod);
      await this.#time.runFor(2000 / size);
    }
    await this.wait(16);
  }

  /** Starts the first store, with this many plain values. */
  async fill(count: number, bytes: number): Promise<void> {
    await this.#time.settle(writeValues((await this.start()).kv, count, bytes));
  }

  start(packages: Packages = this.#packages): Promise<Pod> {
    return this.#time.settle(this.#open(packages));
  }

  /** Starts instances within 2 s, and runs them. @throws {AssertionError} unless all see each other by then */
  async startTogether(size: number, seconds: number): Promise<void> {
    for (let at = 0; at < size; at++) {
      void this.#open(this.#packages).then((pod) => this.#joinRing(pod));
      await this.#time.runFor(2000 / size);
    }
    await this.wait(seconds - 2);
    assert(this.#instances.size === size && this.#areAllHealthy(), 'the ring has formed');
  }

  /** Replaces a tenth of the instances every 10 s, three times. */
  async deploy(): Promise<void> {
    for (let step = 0; step < 3; step++) {
      const old = this.oldest(Math.ceil(this.pods.size / 10));
      for (const _ of old) await this.register(await this.start());
      await this.wait(5);
      for (const pod of old) this.stop(pod);
      await this.wait(5);
    }
  }

  register(pod: Pod): Promise<void> {
    return this.#time.settle(this.#joinRing(pod));
  }

  oldest(count: number): readonly Pod[] {
    return [...this.pods].slice(0, count);
  }

  stop(pod: Pod): void {
    this.#forget(pod);
    void pod.kv.shutdown();
  }

  crash(pod: Pod): void {
    this.#forget(pod);
    this.#network.kill(pod.host);
    pod.runtime.pause();
  }

  async block({ host, runtime }: Pod, seconds: number): Promise<void> {
    using _unread = this.#network.pause(host);
    runtime.pause();
    await this.wait(seconds);
    runtime.resume();
  }

  async wait(seconds: number): Promise<void> {
    for (let ms = 0; ms < seconds * 1000; ms += SAMPLE_MS) {
      await this.#time.runFor(SAMPLE_MS);
      this.#tally.memberMs += SAMPLE_MS * this.pods.size;
      if (!this.#areAllHealthy()) this.#tally.unhealthyMs += SAMPLE_MS;
    }
  }

  async measure(episode: (ring: SimulatedRing) => Promise<void>): Promise<Cost> {
    const before = this.#sentBytes();
    this.#tally = { memberMs: 0, unhealthyMs: 0 };
    await episode(this);
    const { memberMs, unhealthyMs } = this.#tally;
    const bytes = this.#sentBytes() - before;
    return { kB: bytes / memberMs, totalMB: bytes / 1e6, unhealthyS: unhealthyMs / 1000 };
  }

  async #open({ createMemberlistKv, ringCodec }: Packages): Promise<Pod> {
    const at = this.#started++;
    const [name, host] = [`worker-${at}`, `10.0.${at >> 7}.${(at & 127) + 1}`];
    const runtime = this.#time.node(name);
    const youngest = [...this.#listed].slice(-SEEDS);
    this.#listed.add(`${host}:7946`);
    const kv = await createMemberlistKv({
      name,
      runtime,
      codecs: [ringCodec],
      join: this.joinsByDns ? ['dns+workers:7946'] : youngest,
      transport: this.#network.transport({ host, port: 7946 }),
      dns: {
        resolve: async (names) => ({
          addresses: names.length > 0 ? runtime.random.shuffle([...this.#listed]) : [],
          failures: [],
          notFound: [],
        }),
      },
      resolveHost: async () => [],
    });
    const pod = { name, host, runtime, kv };
    this.pods.add(pod);
    return pod;
  }

  async #joinRing(pod: Pod): Promise<void> {
    const joined = await this.#packages.joinRing({ kv: pod.kv, name: 'workers' });
    this.#instances.set(pod, { joined, at: this.#time.now });
  }

  #forget(pod: Pod): void {
    this.#listed.delete(pod.kv.identity.addr);
    this.pods.delete(pod);
    this.#instances.delete(pod);
  }

  #sentBytes(): number {
    const traffic = this.#network.totalTraffic();
    return traffic.sentBytes + traffic.streamBytes + traffic.sentPackets * PACKET_OVERHEAD_BYTES;
  }

  #areAllHealthy(): boolean {
    const due = [...this.#instances].filter(([, { at }]) => this.#time.now - at > JOIN_MS);
    return due.every(([, { joined }]) => {
      const { instances } = joined.ring.getAllHealthy(this.#packages.Reporting);
      const healthy = new Set(instances.map(({ id }) => id));
      return due.every(([{ name }]) => healthy.has(name));
    });
  }
}
