import { type InstanceDesc, RingDesc } from '@ml/ring/model';
import { PartitionRingDesc } from '@ml/ring/partition';
import { type Random, seededRandom } from '@ml/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { many, ProductCluster } from '../apps/server/test/support/product-cluster.ts';
import { BUILD_LIMIT_MS, goBinary } from './harness/build.ts';
import { RingOracle } from './harness/ring-oracle.ts';
import { LIMIT_MS, mask, seed } from './harness/verdict-states.ts';

/** `ML_GATE_CLUSTERS=200` for a long run; `ML_VERDICT_SEED` draws others; `ML_GATE_FIRST` skips to one that failed. */
const CLUSTERS = Number(process.env['ML_GATE_CLUSTERS'] ?? 10);
const FIRST = Number(process.env['ML_GATE_FIRST'] ?? 0);
const PARTITIONS = 'collectors/livestore-partitions';

/** A ring as the product's source asks it, written down apart from the server's tables. */
interface Use {
  readonly title: string;
  readonly yaml: (ring: object) => object;
  /** Absent: writes go to Kafka, and the instances own partitions. */
  readonly write?: string;
  readonly read: string;
}

const lifecycler = (ring: object): object => ({ ingester: { lifecycler: { ring } } });
const USES: readonly Use[] = [
  {
    title: 'Pyroscope',
    yaml: (ring) => ({ pyroscopedb: {}, ...lifecycler(ring) }),
    write: 'Write',
    read: mask(['ACTIVE']),
  },
  {
    title: 'Mimir',
    yaml: (ring) => ({ ingester: { ring } }),
    write: 'WriteNoExtend',
    read: mask(['ACTIVE', 'PENDING']),
  },
  {
    title: 'Loki',
    yaml: (ring) => ({ schema_config: {}, ...lifecycler(ring) }),
    write: 'WriteNoExtend',
    read: 'Read',
  },
  {
    title: 'Tempo 2',
    yaml: (ring) => ({ usage_report: {}, ...lifecycler(ring) }),
    write: 'Write',
    read: 'Read',
  },
  { title: 'Tempo 3', yaml: (ring) => ({ live_store: { ring } }), read: 'Read' },
];

let oracle: RingOracle;
const counts = {
  clusters: 0,
  healthy: 0,
  opened: 0,
  closed: 0,
  harmfulWhileClosed: 0,
  crashes: 0,
  observers: 0,
};

beforeAll(async () => {
  await goBinary('ringdiff');
  oracle = await RingOracle.start();
}, BUILD_LIMIT_MS);

afterAll(async () => {
  process.stdout.write(`ML_VERDICT_SEED=${seed} ${JSON.stringify(counts)}\n`);
  await oracle[Symbol.asyncDispose]();
});

test('the gate opens for no restart that dskit says would fail, and lets a healthy cluster roll', {
  timeout: 4 * LIMIT_MS,
}, async () => {
  for (let i = FIRST; i < FIRST + CLUSTERS; i++) {
    const use = USES[i % USES.length] ?? expect.fail();
    await new Rollout(
      use,
      seededRandom(seed).fork(`gate ${i}`),
      `${use.title}, cluster ${i} of seed ${seed}`,
    ).run();
  }
  // Otherwise a gate that is always open would pass.
  expect(counts.harmfulWhileClosed).toBeGreaterThan(0);
  expect(counts.healthy).toBeGreaterThan(0);
});

/** Something that a process does later. */
interface Step {
  readonly id: string;
  readonly atMs: number;
  readonly run: () => Promise<unknown>;
}

/** A script that restarts one instance or zone after another, and waits for nothing but the gate. */
class Rollout {
  readonly #use: Use;
  readonly #random: Random;
  readonly #what: string;
  readonly #factor: number;
  readonly #zones: number;
  readonly #isZoneAware: boolean;
  readonly #unregisters: boolean;
  /** Each instance as it is when it serves. */
  readonly #entries = new Map<string, InstanceDesc>();
  #steps: Step[] = [];

  constructor(use: Use, random: Random, what: string) {
    this.#use = use;
    this.#random = random;
    this.#what = what;
    this.#factor = random.int(4) === 0 ? 5 : 3;
    this.#zones = use.write === undefined ? 2 + random.int(2) : this.#factor;
    this.#isZoneAware = use.write === undefined || random.int(3) > 0;
    this.#unregisters = random.int(2) === 0;
  }

  async run(): Promise<void> {
    const random = this.#random;
    await using cluster = await this.#open();
    const crashes = random.int(2) === 0;
    // A Write that extends fails while two instances of one zone leave, so those products roll by instance.
    const byZone = this.#isZoneAware && this.#use.write !== 'Write' && random.int(2) === 0;
    const entries = [...this.#entries.values()];
    const targets = [...new Set(entries.map(({ id, zone }) => (byZone ? zone : id)))];
    for (const target of targets) {
      const ids = entries
        .filter(({ id, zone }) => target === (byZone ? zone : id))
        .map(({ id }) => id);
      if (crashes && random.int(2) === 0) this.#crash(cluster);
      if (!(await this.#gate(cluster, target, ids))) {
        expect(crashes, `${this.#what}: the gate stays closed for ${target}`).toBe(true);
        break;
      }
      // The script restarts what runs, and starts what has crashed.
      const running = ids.filter((id) => cluster.process(id).isRunning);
      this.#steps = this.#steps.filter((step) => !ids.includes(step.id));
      for (const id of running) await cluster.stop(id, { unregisters: this.#unregisters });
      for (const id of ids) this.#comeBack(cluster, id);
    }
    counts.clusters++;
    counts.healthy += Number(!crashes);
  }

  async #open(): Promise<ProductCluster> {
    const hasPartitions = this.#use.write === undefined;
    const ring = {
      replication_factor: this.#factor,
      zone_awareness_enabled: this.#isZoneAware,
      heartbeat_timeout: this.#random.int(2) === 0 ? '1m' : '10m',
    };
    const key = hasPartitions ? 'collectors/live-store' : 'collectors/ring';
    const cluster = await ProductCluster.open(
      JSON.stringify(this.#use.yaml(ring), undefined, 1),
      key,
    );
    const perZone = 1 + this.#random.int(this.#zones > 3 ? 2 : 3);
    for (let zone = 0; zone < this.#zones; zone++) {
      const tokens = hasPartitions ? 0 : 2 + this.#random.int(8);
      await cluster.start(
        many(`i-${this.#random.int(1000)}-${zone}`, perZone).map(({ id }) => ({
          id,
          zone: `zone-${zone}`,
          tokens,
        })),
      );
    }
    if (hasPartitions) await cluster.partition(PARTITIONS, perZone);
    for (const [id, { entry }] of cluster.processes)
      if (entry !== undefined) this.#entries.set(id, entry);
    await cluster.runFor(10_000);
    await cluster.observe();
    return cluster;
  }

  /** Runs `ring wait`, and checks each of its answers against dskit. */
  async #gate(cluster: ProductCluster, target: string, ids: readonly string[]): Promise<boolean> {
    const restartObserver = async (odds: number): Promise<void> => {
      if (this.#random.int(odds) !== 0) return;
      counts.observers++;
      await cluster.observe();
    };
    await restartObserver(4);
    let hasAsked = false;
    const { code } = await cluster.cli(
      `ring wait --timeout=5m --safe-to-restart ${target}`,
      async (ms) => {
        counts.closed++;
        if (!hasAsked && (await this.#failure(cluster, ids)) !== undefined)
          counts.harmfulWhileClosed++;
        hasAsked = true;
        await this.#pass(cluster, ms);
        await restartObserver(60);
      },
    );
    if (code !== 0) return false;
    counts.opened++;
    expect(await this.#failure(cluster, ids), `${this.#what}: ${target}`).toBeUndefined();
    return true;
  }

  async #pass(cluster: ProductCluster, ms: number): Promise<void> {
    await cluster.runFor(ms);
    const { now } = cluster.sim.runtime;
    const due = this.#steps.filter(({ atMs }) => atMs <= now);
    this.#steps = this.#steps.filter(({ atMs }) => atMs > now);
    for (const step of due) await step.run();
  }

  /** One in four crashed instances never returns. */
  #crash(cluster: ProductCluster): void {
    const serving = [...cluster.processes].filter(([, one]) => one.isRunning && one.isReady);
    const [id] = serving[this.#random.int(serving.length)] ?? [];
    if (id === undefined) return;
    counts.crashes++;
    cluster.crash(id);
    if (this.#random.int(4) > 0) this.#comeBack(cluster, id);
  }

  /** A process starts, registers, turns ACTIVE, and replays its data before it is ready. One in three is slow at it. */
  #comeBack(cluster: ProductCluster, id: string): void {
    const { zone, tokens } = this.#entries.get(id) ?? expect.fail(id);
    const longestMs = this.#random.int(3) === 0 ? 40_000 : 5000;
    let atMs = cluster.sim.runtime.now;
    const later = (run: Step['run']): void => {
      atMs += 1000 + this.#random.int(longestMs);
      this.#steps.push({ id, atMs, run });
    };
    later(async () => {
      const { entry } = cluster.process(id);
      (await cluster.launch(id)).entry = entry;
    });
    later(() => cluster.sim.during(cluster.write(id, { zone, tokens, state: 'JOINING' })));
    later(() => cluster.sim.during(cluster.write(id, { state: 'ACTIVE' })));
    later(async () => {
      cluster.process(id).isReady = true;
    });
  }

  /** The phase of a restart in which dskit fails a write or a query, if there is one. An instance that does not serve counts as silent. */
  async #failure(cluster: ProductCluster, ids: readonly string[]): Promise<string | undefined> {
    const nowUnixS = Math.floor(Date.now() / 1000);
    const others = [...cluster.processes].filter(([id]) => !ids.includes(id));
    const present = others.flatMap(([, { entry, isRunning, isReady }]) =>
      entry === undefined
        ? []
        : [entry.with({ heartbeatUnixS: isRunning && isReady ? nowUnixS : 1 })],
    );
    const silent = (some: readonly string[], state: 'ACTIVE' | 'LEAVING' | 'JOINING') =>
      some.flatMap((id) => this.#entries.get(id)?.with({ state, heartbeatUnixS: 1 }) ?? []);
    const absent = others.filter(([, { entry }]) => entry === undefined).map(([id]) => id);
    const phases = {
      killed: silent(ids, 'ACTIVE'),
      leaving: silent(ids, 'LEAVING'),
      unregistered: [],
      'joining beside the absent': silent([...ids, ...absent], 'JOINING'),
    };
    for (const [phase, entries] of Object.entries(phases)) {
      if (!(await this.#works(RingDesc.of([...present, ...entries])))) return phase;
    }
    return undefined;
  }

  async #works(desc: RingDesc): Promise<boolean> {
    const { write, read } = this.#use;
    const config = {
      replicationFactor: this.#factor,
      zoneAwarenessEnabled: this.#isZoneAware,
      heartbeatTimeoutMs: 600_000,
      excludedZones: [],
      ignoreUnhealthy: false,
    };
    const keys = [...this.#entries.values()].flatMap(({ tokens }) => [...tokens]);
    await oracle.ask({ type: 'open', desc, config, keys });
    if (write === undefined) {
      const request = {
        partitions: this.#partitions(),
        operation: read,
        shards: [],
        nowUnixMs: Date.now(),
      } as const;
      return (await oracle.ask({ type: 'partitions', ...request }, true)).lines?.[0] === 'work';
    }
    const { lines: sets = [] } = await oracle.ask({ type: 'get', operation: write }, true);
    const { lines = [] } = await oracle.ask(
      { type: 'whole', operations: [read], zones: [], ids: [] },
      true,
    );
    expect(sets).toHaveLength(keys.length);
    return (
      sets.every((line) => !line.startsWith('!')) &&
      lines.find((line) => line.startsWith('set for '))?.includes(': !') === false
    );
  }

  #partitions(): PartitionRingDesc {
    let desc = PartitionRingDesc.empty;
    for (const id of this.#entries.keys()) {
      const partition = Number(id.split('-').at(-1));
      if (desc.partition(partition) === undefined)
        desc = desc.addPartition(partition, 'Active', Date.now());
      desc = desc.setOwner(id, partition, Date.now());
    }
    return desc;
  }
}
