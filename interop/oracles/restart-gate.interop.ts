import type { InstanceDesc } from '@ml/ring/model';
import { type Random, seededRandom } from '@ml/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';

import {
  ARCHITECTURES,
  type Architecture,
  deploy,
  type Shape,
} from '../../apps/server/test/support/architectures.ts';
import type { ProductCluster } from '../../apps/server/test/support/product-cluster.ts';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { RingOracle } from '../harness/ring-oracle.ts';
import { failingPhase, serves } from '../harness/rollout-oracle.ts';
import { LIMIT_MS, seed } from '../harness/verdict-states.ts';

/** `ML_GATE_CLUSTERS=300` for a long run; `ML_VERDICT_SEED` draws others; `ML_GATE_FIRST` skips to one that failed. */
const CLUSTERS = Number(process.env['ML_GATE_CLUSTERS'] ?? ARCHITECTURES.length);
const FIRST = Number(process.env['ML_GATE_FIRST'] ?? 0);
/** Longer than a tombstone lasts. */
const TIMEOUT = '7m';
/** Their number and that of the architectures have no common factor, so a long run has every pair. */
const TROUBLES = ['none', 'bad image', 'hung', 'crashes'] as const;
type Trouble = (typeof TROUBLES)[number];

let oracle: RingOracle;
const counts = {
  rollouts: 0,
  completed: 0,
  opened: 0,
  harmfulWhileClosed: 0,
  cures: 0,
  slowStops: 0,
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

test('a script that obeys the gate fails no request, stops at a bad image, and completes a healthy rollout', {
  timeout: 4 * LIMIT_MS + CLUSTERS * 10_000,
}, async () => {
  for (let i = FIRST; i < FIRST + CLUSTERS; i++) {
    const architecture = ARCHITECTURES[i % ARCHITECTURES.length] ?? expect.fail();
    const trouble = TROUBLES[i % TROUBLES.length] ?? expect.fail();
    const random = seededRandom(seed).fork(`gate ${i}`);
    const factor = random.int(5) === 0 ? 5 : 3;
    const shape = {
      factor,
      perZone: factor === 5 ? 1 : 1 + random.int(2),
      isZoneAware: random.int(3) > 0,
      timeout: random.int(2) === 0 ? '1m' : '10m',
    };
    await using cluster = await deploy(architecture, shape);
    const what = `${architecture.title} with ${trouble}, cluster ${i} of seed ${seed}`;
    await new Rollout({ cluster, architecture, shape, random, what }).run(trouble);
    counts.rollouts++;
  }
  // Otherwise a gate that is always open would pass.
  expect(counts.harmfulWhileClosed).toBeGreaterThan(0);
  expect(counts.completed).toBeGreaterThan(0);
});

interface Setup {
  readonly cluster: ProductCluster;
  readonly architecture: Architecture;
  readonly shape: Shape;
  readonly random: Random;
  readonly what: string;
}

/** What the script restarts in one step. */
interface Target {
  readonly name: string;
  readonly ids: readonly string[];
}

/** Something that a process does later. */
interface Step {
  readonly id: string;
  readonly atMs: number;
  readonly run: () => Promise<unknown>;
}

/** A script that restarts one instance or zone after another, and waits for nothing but the gate. */
class Rollout {
  readonly #setup: Setup;
  readonly #unregisters: boolean;
  /** Each instance as it is when it serves. */
  readonly #entries = new Map<string, InstanceDesc>();
  readonly #restarted = new Set<string>();
  #steps: Step[] = [];

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#unregisters = setup.random.int(2) === 0;
    for (const [id, { entry }] of setup.cluster.processes) {
      if (entry !== undefined) this.#entries.set(id, entry);
    }
  }

  async run(trouble: Trouble): Promise<void> {
    const { random, what } = this.#setup;
    const targets = this.#targets();
    const unlucky = random.int(targets.length - 1);
    for (const [at, target] of targets.entries()) {
      if (trouble === 'crashes' && random.int(3) === 0) this.#crash();
      if (trouble === 'hung' && at === unlucky) await this.#hangAndCure();
      const isOpen = await this.#gate(target);
      if (trouble === 'crashes' && !isOpen) return;
      const mustStop = trouble === 'bad image' && at > unlucky;
      expect(isOpen, `${what}: whether the gate opens for ${target.name}`).toBe(!mustStop);
      if (mustStop) return;
      await this.#restart(target.ids, trouble === 'bad image' && at === unlucky);
    }
    counts.completed++;
  }

  /** The processes of one role after another, in ascending or descending order. */
  #targets(): readonly Target[] {
    const { architecture, shape, random } = this.#setup;
    return Object.entries(architecture.roles).flatMap(([role, [use]], at) => {
      const entries = this.#entriesOf(role);
      if (random.int(2) === 0) entries.reverse();
      // A Write that extends fails while two instances of one zone leave, so those products roll by instance.
      const hasZones =
        use?.partitions !== undefined || (shape.isZoneAware && use?.write === 'WriteNoExtend');
      const byZone = at === 0 && hasZones && random.int(2) === 0;
      const nameOf = ({ id, zone }: InstanceDesc): string => (byZone ? zone : id);
      return [...new Set(entries.map(nameOf))].map((name) => ({
        name,
        ids: entries.filter((one) => nameOf(one) === name).map(({ id }) => id),
      }));
    });
  }

  #entriesOf(role: string): InstanceDesc[] {
    return [...this.#entries.values()].filter(({ id }) => id.startsWith(`${role}-`));
  }

  /** Runs `ring wait`, and checks its answer against dskit and against what the processes really do. */
  async #gate({ name, ids }: Target): Promise<boolean> {
    const { cluster, random, what } = this.#setup;
    const restartObserver = async (odds: number): Promise<void> => {
      if (random.int(odds) !== 0) return;
      counts.observers++;
      await cluster.observe();
    };
    await restartObserver(6);
    let hasAsked = false;
    const line = `ring wait --timeout=${TIMEOUT} --safe-to-restart ${name}`;
    const { code, text } = await cluster.cli(line, async (ms) => {
      if (!hasAsked && (await this.#failure(ids)) !== undefined) counts.harmfulWhileClosed++;
      hasAsked = true;
      await this.#pass(ms);
      await restartObserver(60);
    });
    expect([0, 3, 4], `${what}: ${text}`).toContain(code);
    if (code !== 0) return false;
    counts.opened++;
    if (ids.every((id) => !serves(cluster.process(id)))) return true;
    const away = [...this.#restarted].filter(
      (id) => !ids.includes(id) && !serves(cluster.process(id)),
    );
    expect(away, `${what}: not back when ${name} is taken`).toEqual([]);
    expect(await this.#failure(ids), `${what}: ${name}`).toBeUndefined();
    return true;
  }

  async #failure(ids: readonly string[]): Promise<string | undefined> {
    const { cluster, architecture, shape } = this.#setup;
    for (const [role, uses] of Object.entries(architecture.roles)) {
      const entries = this.#entriesOf(role);
      if (!entries.some(({ id }) => ids.includes(id))) continue;
      for (const use of uses) {
        const phase = await failingPhase(
          oracle,
          { use, shape, entries },
          { processes: cluster.processes, ids },
        );
        if (phase !== undefined) return `${use.key}, ${phase}`;
      }
    }
    return undefined;
  }

  /** The script stops what runs, and starts what has crashed. One stop in six is slow. */
  async #restart(ids: readonly string[], isBad: boolean): Promise<void> {
    const { cluster, random } = this.#setup;
    this.#steps = this.#steps.filter((step) => !ids.includes(step.id));
    for (const id of ids.filter((one) => cluster.process(one).isRunning)) {
      const isSlow = random.int(6) === 0;
      counts.slowStops += Number(isSlow);
      await cluster.stop(id, { unregisters: this.#unregisters, leavingMs: isSlow ? 70_000 : 1000 });
    }
    for (const id of ids) {
      this.#restarted.add(id);
      this.#comeBack(id, isBad ? random.int(4) : 4);
    }
  }

  async #pass(ms: number): Promise<void> {
    const { cluster } = this.#setup;
    await cluster.runFor(ms);
    const { now } = cluster.sim.runtime;
    const due = this.#steps.filter(({ atMs }) => atMs <= now);
    this.#steps = this.#steps.filter(({ atMs }) => atMs > now);
    for (const step of due) await step.run();
  }

  /** Stops a serving process without a word. Returns its name. */
  #silence(): string | undefined {
    const { cluster, random } = this.#setup;
    const serving = [...cluster.processes].filter(([, one]) => serves(one));
    const [id] = serving[random.int(serving.length)] ?? [];
    if (id === undefined) return undefined;
    this.#restarted.delete(id);
    cluster.crash(id);
    return id;
  }

  /** One in four crashed instances never returns. */
  #crash(): void {
    const id = this.#silence();
    if (id !== undefined && this.#setup.random.int(4) > 0) this.#comeBack(id, 4);
  }

  /** The operator restarts a hung instance out of turn, which the gate must allow. */
  async #hangAndCure(): Promise<void> {
    const id = this.#silence() ?? expect.fail('nothing serves');
    expect(await this.#gate({ name: id, ids: [id] }), `${this.#setup.what}: ${id} hangs`).toBe(
      true,
    );
    this.#comeBack(id, 4);
    counts.cures++;
  }

  /** A process starts, registers, turns ACTIVE, and replays its data. A bad image does only the first `count` of these. */
  #comeBack(id: string, count: number): void {
    const { cluster, random } = this.#setup;
    const { zone, tokens } = this.#entries.get(id) ?? expect.fail(id);
    const runs = [
      async () => {
        const { entry } = cluster.process(id);
        (await cluster.launch(id)).entry = entry;
      },
      () => cluster.sim.during(cluster.write(id, { zone, tokens, state: 'JOINING' })),
      () => cluster.sim.during(cluster.write(id, { state: 'ACTIVE' })),
      async () => {
        cluster.process(id).isReady = true;
      },
    ];
    const longestMs = random.int(4) === 0 ? 30_000 : 3000;
    let atMs = cluster.sim.runtime.now;
    for (const run of runs.slice(0, count)) {
      atMs += 1000 + random.int(longestMs);
      this.#steps.push({ id, atMs, run });
    }
  }
}
