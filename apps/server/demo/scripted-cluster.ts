import { StaticResolver } from '@ml/dns-discovery/testing';
import { portOf } from '@ml/kv/internal';
import { noMetrics } from '@ml/metrics';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc, Tokens } from '@ml/ring/model';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { readConfig, readFlags } from '../src/cli/read-config.ts';
import { ServerMember } from '../src/member/member.ts';
import { monitorVerdicts } from '../src/verdicts/monitor.ts';
import { ClusterWatch } from '../src/watch/cluster-watch.ts';
import type { Member } from '../src/watch/member-snapshots.ts';
import { type Answer, REFUSED } from '../src/watch/ready-probe.ts';
import { eventsOf, type Faults, type Scenario } from './script.ts';

/** When the script ends. The same in every run, so that pictures differ only where the console does. */
const END_UNIX_MS = Date.UTC(2026, 11, 17, 6, 42, 20);
const STEP_MS = 1000;
/** A member without seeds takes writes after three seconds. */
const START_STEPS = 4;
const HEARTBEAT_STEPS = 5;
const TOKENS = 128;
const INGESTERS = 'collectors/ring';
const SELF = { host: '10.12.0.10', port: 7946 };

export interface ScriptOptions {
  /** The number of ingesters. */
  readonly size: number;
  readonly scenario: Scenario;
  /** How long the observer has run. Default: an hour. */
  readonly uptimeMs?: number;
}

/** An invented process of Pyroscope. */
interface Process {
  readonly key: string;
  entry: InstanceDesc;
  state: Member['state'];
  isBeating: boolean;
}

/**
 * A real observer in virtual time, beside invented processes. A script supplies what gossip would deliver: ring entries
 * and member states. All verdicts are the observer's own.
 */
export class ScriptedCluster implements Faults {
  readonly member: ServerMember;
  readonly watch: ClusterWatch;
  readonly runtime: VirtualRuntime;
  readonly #processes = new Map<string, Process>();
  #steps: number = 0;

  private constructor({ size, scenario }: ScriptOptions, startUnixMs: number) {
    this.runtime = new VirtualRuntime({ seed: size, startUnixMs });
    const { config, knowledge } = configOf(size, scenario);
    const resolver = new StaticResolver({ random: this.runtime.random.fork('dns') });
    this.member = new ServerMember({
      config,
      hostname: 'ml-0',
      runtime: this.runtime.node('ml-0'),
      transport: new SimNetwork({ runtime: this.runtime, mode: 'tcp' }).transport(SELF),
      resolver,
      metrics: noMetrics,
      version: 'demo',
    });
    const processes = this.#processes;
    this.watch = new (class extends ClusterWatch {
      override get members(): readonly Member[] {
        const [self] = super.members;
        return self === undefined
          ? []
          : [self, ...[...processes.values()].map((one) => memberOf(one, self))];
      }
    })(this.member, knowledge, {
      resolver,
      askReady: async (url) => ({ answer: this.#answerAt(url) }),
    });
    monitorVerdicts(this.watch, this.member.metrics);
  }

  /** Runs a scenario to its end. */
  static async play(options: ScriptOptions): Promise<ScriptedCluster> {
    const { size, scenario, uptimeMs = 3_600_000 } = options;
    const cluster = new ScriptedCluster(options, END_UNIX_MS - uptimeMs);
    const starting = cluster.member.start({ address: { ...SELF, port: 4040 } });
    const zones =
      scenario === 'alone' ? [] : cluster.#populate(size, scenario === 'no-keys' ? 0 : TOKENS);
    const events = eventsOf(scenario, zones).filter(([agoMs]) => agoMs < uptimeMs);
    const due = Map.groupBy(events, ([agoMs]) => `${Math.ceil(agoMs / STEP_MS)}`);
    await cluster.runtime.runFor(START_STEPS * STEP_MS);
    for (let left = uptimeMs / STEP_MS - START_STEPS; left > 0; left--) {
      for (const [, run] of due.get(`${left}`) ?? []) run(cluster);
      await cluster.step();
    }
    await starting;
    return cluster;
  }

  /** Sends the heartbeats that are due, and lets a second pass. */
  async step(): Promise<void> {
    const heartbeatUnixS = Math.floor(this.runtime.clock.unixMs() / 1000);
    const step = this.#steps++;
    const due = [...this.#processes.values()].filter(
      ({ isBeating }, at) => isBeating && (step === 0 || (at + step) % HEARTBEAT_STEPS === 0),
    );
    const client = portOf(this.member.kv).ungatedClient(ringCodec);
    const writes = [...Map.groupBy(due, ({ key }) => key)].map(([key, beating]) =>
      client.cas(key, (desc = RingDesc.empty) =>
        beating.reduce((ring, { entry }) => ring.set(entry.with({ heartbeatUnixS })), desc),
      ),
    );
    await Promise.all([...writes, this.runtime.runFor(STEP_MS)]);
  }

  move(id: string, state: 'ACTIVE' | 'LEAVING'): void {
    const process = this.#processes.get(id);
    if (process !== undefined) process.entry = process.entry.with({ state });
  }

  silence(id: string): void {
    const process = this.#processes.get(id);
    if (process !== undefined) process.isBeating = false;
  }

  suspect(id: string, by: string): void {
    this.#tell(id, 'suspect', { kind: 'suspected', by, text: `${id} is suspected` });
  }

  refute(id: string): void {
    this.#tell(id, 'alive', { kind: 'refuted', by: id, text: `${id} said that it is alive` });
  }

  declareDead(id: string, by: string): void {
    this.#tell(id, 'dead', { kind: 'died', by, text: `${id} was declared dead by ${by}` });
  }

  /** Stands in for `/ready`. The addresses are invented, so nothing may dial them. */
  #answerAt(url: string): Answer {
    const { host } = new URL(url);
    const process = [...this.#processes.values()].find(({ entry }) => entry.addr === host);
    if (process === undefined || process.state === 'dead') return REFUSED;
    return process.entry.state === 'ACTIVE' ? 200 : 503;
  }

  #tell(id: string, state: Member['state'], entry: Record<'kind' | 'by' | 'text', string>): void {
    const process = this.#processes.get(id);
    if (process !== undefined) process.state = state;
    const unixMs = this.runtime.clock.unixMs();
    portOf(this.member.kv).journal.add({ unixMs, subject: id, state, ...entry });
  }

  /** Returns the names of the ingesters in each zone. */
  #populate(size: number, tokens: number): readonly (readonly string[])[] {
    const add = (
      key: string,
      id: string,
      fields: { zone?: string; addr: string; tokens?: Tokens },
    ) => {
      const registeredUnixS = END_UNIX_MS / 1000 - (3 + (this.#processes.size % 9)) * 86_400;
      const entry = InstanceDesc.of({ id, state: 'ACTIVE', registeredUnixS, ...fields });
      this.#processes.set(id, { key, entry, state: 'alive', isBeating: true });
      return id;
    };
    for (const [at, role] of ['distributor', 'query-scheduler'].entries()) {
      for (const i of [0, 1])
        add(`collectors/${role}`, `${role}-${i}`, { addr: `10.11.${at}.${20 + i}:4040` });
    }
    const zones = hasZones(size) ? ['zone-a', 'zone-b', 'zone-c'] : [''];
    return zones.map((zone, z) =>
      Array.from({ length: Math.floor((size + zones.length - 1 - z) / zones.length) }, (_, i) => {
        const id = zone === '' ? `ingester-${i}` : `ingester-${zone}-${i}`;
        const random = this.runtime.random.fork(id);
        // Six instances share a machine, which fails in a large cluster.
        const rack = i >= 40 && i < 46 ? 40 : ((i * 7) % 23) + 1;
        return add(INGESTERS, id, {
          zone,
          addr: `10.${12 + z}.${rack}.${20 + ((i * 13) % 200)}:4040`,
          tokens: Tokens.of(Array.from({ length: tokens }, () => random.int(2 ** 32))),
        });
      }),
    );
  }
}

function hasZones(size: number): boolean {
  return size >= 6;
}

function configOf(size: number, scenario: Scenario): ReturnType<typeof readConfig> {
  const ring = { replication_factor: 3, zone_awareness_enabled: hasZones(size) };
  const pyroscope = {
    pyroscopedb: {},
    limits: { write_path: 'ingester' },
    ingester: { lifecycler: { heartbeat_period: '5s', ring } },
  };
  const flags = [
    '-product.config=http://distributor',
    '-memberlist.cluster-label=prod-eu',
    '-memberlist.randomize-node-name=false',
    ...(scenario === 'alone'
      ? ['-memberlist.join=10.12.0.11:7946', '-memberlist.join=10.12.0.12:7946']
      : ['-memberlist.join=']),
  ];
  return readConfig(readFlags(flags), {}, JSON.stringify(pyroscope));
}

function memberOf({ entry, state }: Process, self: Member): Member {
  const [host = ''] = entry.addr.split(':');
  return { ...self, name: entry.id, address: { ...SELF, host }, meta: new Uint8Array(), state };
}
