import { createMemberlistKv } from '@ml/kv';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { hashKey, joinRing, Read, WriteNoExtend } from '../../src/index.ts';
import { doBatch, doUntilQuorum } from '../../src/request/index.ts';

const ip = (n: number) => `10.0.0.${n}`;
const HOSTS = [1, 2, 3, 4, 5, 6, 7, 8];

/** Numbered instances of a ring with data, on a simulated network. Their data survives every restart. */
export class Replicated {
  readonly time: VirtualRuntime;
  readonly running = new Map();
  readonly #network: SimNetwork;
  readonly #optionsOf: (n: number) => object;
  #apart: readonly number[] = [];
  #partition: Disposable | undefined;
  #starts = 0;

  constructor(seed: number, optionsOf: (n: number) => object) {
    this.time = new VirtualRuntime({ seed });
    this.#network = new SimNetwork({ runtime: this.time, mode: 'tcp', link: { latencyMs: 1 } });
    this.#optionsOf = optionsOf;
  }

  member(n: number) {
    return this.running.get(n).member;
  }

  reaches(from: number, to: number): boolean {
    return this.running.has(to) && this.#apart.includes(from) === this.#apart.includes(to);
  }

  async start(n: number, seeds: readonly number[]): Promise<void> {
    const runtime = this.time.node(`process-${++this.#starts}`);
    const transport = this.#network.transport({ host: ip(n), port: 7946 });
    const join = seeds.map((seed) => `${ip(seed)}:7946`);
    const kv = await this.time.settle(
      createMemberlistKv({ name: `${n}`, runtime, transport, join }),
    );
    const options = this.#optionsOf(n);
    const instance = { id: `${n}`, ...options.instance };
    const member = await this.time.settle(joinRing({ kv, name: 'data', ...options, instance }));
    this.running.set(n, { kv, member });
  }

  /** `close` is a crash. */
  async end(n: number, how: 'shutdown' | 'close'): Promise<void> {
    await this.time.settle(this.running.get(n).kv[how]());
    this.running.delete(n);
  }

  /** Separates these instances from the others. None: heals the partition. */
  partition(apart: readonly number[]): void {
    this.#partition?.[Symbol.dispose]();
    this.#apart = apart;
    const others = HOSTS.filter((n) => !apart.includes(n));
    this.#partition =
      apart.length > 0 ? this.#network.partition(apart.map(ip), others.map(ip)) : undefined;
  }

  /** The instances that hold the line. Undefined if the write was not acknowledged. */
  async write(from, line, { shard = 0, operation = WriteNoExtend, refuses = () => false } = {}) {
    const holders = new Set<string>();
    const send = async ({ id }) => {
      if (!this.reaches(from, Number(id)) || refuses()) throw new RangeError('no answer');
      holders.add(id);
    };
    const ring = this.member(from).ring.shuffleShard('tenant', shard);
    return await doBatch({ ring, operation }, [hashKey(line)], send).then(() => holders, failed);
  }

  /** The instances whose answers a read returns, when those in `slow` answer last. Undefined if the read fails. */
  async read(from, { shard = 0, slow = new Set() } = {}) {
    const ask = async ({ id }) => {
      if (!this.reaches(from, Number(id))) throw new RangeError('no answer');
      for (let turn = 0; slow.has(id) && turn < 20; turn++) await undefined;
      return id;
    };
    const { kv, member } = this.running.get(from);
    const ring = shard > 0 ? member.ring.shuffleShard('tenant', shard) : member.ring;
    const read = async () =>
      await doUntilQuorum(ring.replicationSetFor(Read), ask, { runtime: kv.runtime });
    return await read().catch(failed);
  }
}

function failed(error): undefined {
  if (!/^ML_RING_(TOO_|EMPTY|BATCH|QUORUM)/.test(error.code)) throw error;
}
