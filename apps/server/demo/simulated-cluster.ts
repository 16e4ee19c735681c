import { hashKey } from '@ml/ring';
import { InstanceDesc, RingDesc, Tokens } from '@ml/ring/model';
import { RingInspection } from '@ml/ring/page';
import { type Random, seededRandom } from '@ml/runtime';
import type { ClusterView, Issue } from '../src/contract/schema/cluster.ts';
import type { SeriesView } from '../src/contract/schema/history.ts';
import type { InstanceDetails, InstanceView } from '../src/contract/schema/instances.ts';
import type { OwnersView } from '../src/contract/schema/owners.ts';
import type { StoreEntry, StoreValue } from '../src/contract/schema/store.ts';
import { compareNames } from '../src/verdicts/plan/names.ts';
import { HEARTBEAT_PERIOD_MS, HEARTBEAT_TIMEOUT_MS, History, type Scenario } from './history.ts';

const MINUTE_MS = 60_000;
const RF = 3;
const TOKENS = 128;
const SELF = 'ml-0';

/** What never changes about an invented instance. */
interface DemoInstance {
  readonly id: string;
  readonly zone: string;
  readonly host: string;
  readonly tokens: Tokens;
  readonly phaseMs: number;
  readonly registered: number;
}

/**
 * A cluster of any size with invented events, as the API would tell it. Who holds which key is worked out as in a real one.
 */
export class SimulatedCluster {
  readonly history: History;
  readonly #instances = new Map<string, DemoInstance>();
  readonly #forgotten = new Map<string, number>();
  readonly #startedAt: number;
  readonly #scenario: Scenario;
  readonly #zones: readonly string[];

  constructor({
    size,
    scenario,
    now,
  }: { readonly size: number; readonly scenario: Scenario; readonly now: number }) {
    this.#scenario = scenario;
    this.#startedAt = now - 117 * MINUTE_MS;
    this.#zones = size < 6 ? [] : ['zone-a', 'zone-b', 'zone-c'];
    this.history = new History(this.#startedAt);
    const random = seededRandom(size);
    for (let i = 0; i < size; i++) {
      const made = this.#makeInstance(i, size, random);
      this.#instances.set(made.id, made);
    }
    this.#tell(size, now);
  }

  get startedAt(): number {
    return this.#startedAt;
  }

  instances(t: number): readonly InstanceView[] {
    const inspection = this.#inspect(t);
    const isDown = this.#isDownAt(t);
    const { holds, lostWithout } = inspection.keyHealth(t, isDown);
    return inspection.instances.map((instance, position): InstanceView => {
      const { id, zone, addr, state, tokens } = instance;
      const made = this.#instances.get(id);
      const past = this.history.at(id, t, made?.phaseMs ?? 0);
      const isSilent = t - past.heartbeat > HEARTBEAT_TIMEOUT_MS;
      return {
        id,
        zone,
        addr,
        tokens: tokens.size,
        healthy: inspection.isWritable(position, t) && !isDown(id),
        ring: {
          state,
          healthy: !isSilent,
          heartbeat: past.heartbeat,
          registered: made?.registered ?? 0,
          readOnly: false,
        },
        gossip: {
          name: id,
          state: past.gossip,
          addr: `${made?.host}:7946`,
          incarnation: 4 + (position % 5),
          since: past.since,
          ...(past.gossip === 'alive' && { rttMs: 0.4 + (position % 7) / 10 }),
        },
        holds: holds[position] ?? 0,
        lostIfDown: lostWithout[position] ?? 0,
      };
    });
  }

  instance(id: string, t: number): InstanceDetails | undefined {
    const view = this.instances(t).find((one) => one.id === id);
    if (view === undefined) return undefined;
    const last = view.ring.heartbeat;
    const heartbeats = Array.from(
      { length: 120 },
      (_, i) => last - (119 - i) * HEARTBEAT_PERIOD_MS,
    );
    return { ...view, heartbeats };
  }

  cluster(t: number): ClusterView {
    const inspection = this.#inspect(t);
    const isDown = this.#isDownAt(t);
    const { lost, atQuorum, full, lostWithout, lostWithoutZone } = inspection.keyHealth(t, isDown);
    const instances = this.instances(t);
    const isHealthy = instances.map(({ healthy }) => healthy);
    const healthy = isHealthy.filter(Boolean).length;
    const hasZones = this.#zones.length > 0;
    const withoutOne = [...lostWithout].filter((_, i) => isHealthy[i]);
    return {
      self: SELF,
      label: 'prod-eu',
      now: t,
      startedAt: this.#startedAt,
      ring: {
        name: 'ingester',
        key: 'collectors/ring',
        rf: RF,
        needed: inspection.needed,
        zoneAware: hasZones,
        zones: inspection.zones,
        heartbeatTimeoutMs: HEARTBEAT_TIMEOUT_MS,
        heartbeatPeriodMs: HEARTBEAT_PERIOD_MS,
        version: `${inspection.instances.length}`,
      },
      rings: [
        { name: 'ingester', key: 'collectors/ring', total: instances.length, healthy },
        { name: 'distributor', key: 'collectors/distributor', total: 4, healthy: 4 },
        { name: 'query-scheduler', key: 'collectors/query-scheduler', total: 2, healthy: 2 },
      ],
      partitionRings:
        this.#scenario === 'leaving'
          ? [{ key: 'ingester-partitions', partitions: 12, active: 11 }]
          : [],
      total: instances.length,
      healthy,
      keys: [lost, atQuorum, full],
      safeToRestart: {
        zones: hasZones ? this.#zones.filter((_, i) => lostWithoutZone[i] === 0) : [],
        instances: withoutOne.filter((share) => share === 0).length,
        otherwiseLost: Math.min(1, Math.max(0, ...(hasZones ? lostWithoutZone : withoutOne))),
      },
      issues: this.#issues(instances, t),
    };
  }

  /** The answer of `/tokens`. */
  tokens(t: number): Buffer {
    const { tokenOwners, instances } = this.#inspect(t);
    const { tokens, owners } = tokenOwners;
    return Buffer.concat([
      Buffer.from(Uint32Array.of(tokens.length).buffer),
      Buffer.from(Uint32Array.from(tokens).buffer),
      Buffer.from(Uint16Array.from(owners).buffer),
      Buffer.from(JSON.stringify(instances.map(({ id }) => id))),
    ]);
  }

  owners(key: string, isToken: boolean, t: number): OwnersView {
    const inspection = this.#inspect(t);
    const token = isToken ? Number(key) : hashKey(key);
    const { needed, healthy, steps } = inspection.walk(token, t);
    let replica = 0;
    const walk = steps.map(({ position, skipped, ...step }) => {
      const id = inspection.instances[position]?.id ?? '';
      if (skipped !== undefined) return { id, token: step.token, skipped };
      return { id, token: step.token, replica: ++replica, healthy: step.healthy };
    });
    return { ring: 'ingester', token, needed, healthy, walk };
  }

  series(from: number, to: number): SeriesView {
    const stepMs = 20_000;
    const random = seededRandom(5);
    const times = Array.from(
      { length: Math.floor((to - from) / stepMs) + 1 },
      (_, i) => from + i * stepMs,
    );
    const troubled = [...this.#instances.values()].filter(({ id }) => this.history.troubleOf(id));
    const firstDeath = Math.min(
      ...troubled.map(({ id }) => this.history.troubleOf(id)?.died ?? Number.POSITIVE_INFINITY),
    );
    const size = Math.log2(this.#instances.size) / 5;
    const burst = (t: number): number =>
      t > firstDeath - 20_000 && t < firstDeath + 120_000
        ? 1 + 2.2 * Math.exp((firstDeath - 20_000 - t) / 50_000)
        : 1;
    return {
      from,
      stepMs,
      oldestHeartbeatMs: times.map((t) => {
        const ages = troubled.map(
          ({ id, phaseMs }) => t - this.history.at(id, t, phaseMs).heartbeat,
        );
        return Math.max(5000 + random.float() * 900, ...ages);
      }),
      spreadP50Ms: times.map(() => (190 + random.float() * 40) * size),
      spreadP99Ms: times.map((t) => (430 + random.float() * 130) * size * burst(t)),
      unhealthy: times.map((t) => troubled.filter(({ id }) => this.#isBad(id, t)).length),
    };
  }

  store(t: number): readonly StoreEntry[] {
    const size = this.#instances.size;
    const entry = (
      key: string,
      codec: string,
      version: number,
      bytes: number,
      ageMs: number,
    ): StoreEntry => {
      return { key, codec, version, bytes, changed: t - ageMs, deleted: false };
    };
    return [
      entry('collectors/distributor', 'ringDesc', 41_022, 612, 1100),
      entry('collectors/query-scheduler', 'ringDesc', 20_511, 306, 2600),
      entry('collectors/ring', 'ringDesc', 184_233 + size, size * 667, 400),
      entry('collectors/versions', 'versions', 55, 123, 4_020_000),
    ];
  }

  storeValue(key: string, t: number): StoreValue | undefined {
    const entry = this.store(t).find((one) => one.key === key);
    if (entry === undefined) return undefined;
    const download = `/memberlist?downloadKey=${encodeURIComponent(key)}`;
    if (entry.codec !== 'ringDesc') return { ...entry, download };
    const ingesters = this.#inspect(t).instances.map(
      ({ id, addr, state, zone, heartbeatUnixS, tokens }) => [
        id,
        { addr, state, zone, timestamp: heartbeatUnixS, tokens: [...tokens] },
      ],
    );
    const shown = key === 'collectors/ring' ? ingesters : ingesters.slice(0, 2);
    return { ...entry, value: { ingesters: Object.fromEntries(shown) }, download };
  }

  forget(ids: readonly string[], t: number): void {
    for (const id of ids) {
      this.#forgotten.set(id, t);
      this.history.forget(id, '127.0.0.1', t);
    }
  }

  /** The instances whose heartbeats came between two moments. */
  beats(from: number, to: number): readonly string[] {
    return [...this.#instances.values()]
      .filter(({ id, phaseMs }) => this.history.at(id, to, phaseMs).heartbeat > from - 180)
      .map(({ id }) => id);
  }

  #makeInstance(i: number, size: number, random: Random): DemoInstance {
    const zones = Math.max(1, this.#zones.length);
    const perZone = Math.ceil(size / zones);
    const z = Math.floor(i / perZone);
    const k = i % perZone;
    const zone = this.#zones[z] ?? '';
    const rack = size > 100 ? (k >= 40 && k < 46 ? 40 : ((k * 7) % 23) + 1) : k + 1;
    const own = random.fork(`${i}`);
    const tokens = Array.from({ length: this.#scenario === 'no-keys' ? 0 : TOKENS }, () =>
      own.int(2 ** 32),
    );
    return {
      id: zone === '' ? `ingester-${k}` : `ingester-${zone}-${k}`,
      zone,
      host: `10.${12 + z}.${rack}.${20 + ((k * 13) % 200)}`,
      tokens: Tokens.of(tokens),
      phaseMs: random.int(HEARTBEAT_PERIOD_MS),
      registered: this.#startedAt - (3 + (k % 9)) * 24 * 60 * MINUTE_MS,
    };
  }

  #tell(size: number, now: number): void {
    const zone = (name: string): readonly string[] =>
      [...this.#instances.values()].filter((one) => one.zone === name).map(({ id }) => id);
    const [a = [], b = [], c = []] =
      this.#zones.length > 0 ? this.#zones.map(zone) : [zone(''), zone(''), zone('')];
    const history = this.history;
    if (this.#scenario === 'leaving') {
      history.roll(b, now - 6 * MINUTE_MS, (6 * MINUTE_MS) / b.length, Math.min(2, b.length));
      return;
    }
    history.roll(c, now - 97 * MINUTE_MS, (20 * MINUTE_MS) / c.length);
    const other = size > 5 ? 7 : 2;
    history.doubt(a[other] ?? '', b[1] ?? '', now - 44 * MINUTE_MS);
    history.forget(
      size > 5 ? `ingester-zone-a-${a.length}` : 'ingester-5',
      '10.0.3.9',
      now - 31 * MINUTE_MS,
    );
    history.doubt(c[size > 5 ? 8 : 1] ?? '', a[0] ?? '', now - 9 * MINUTE_MS);
    if (this.#scenario !== 'trouble' && this.#scenario !== 'lost') return;
    const by = [a[1], c[4], a[2], c[0]].flatMap((id) => id ?? []);
    const gone = size > 100 ? b.slice(40, 46) : [b[3] ?? ''];
    history.die(gone, now - 14.5 * MINUTE_MS, by);
    if (size > 5) history.stall((size > 100 ? a[12] : b[7]) ?? '', now - 3.5 * MINUTE_MS);
    if (this.#scenario === 'lost') history.die(a.slice(0, 2), now - 4 * MINUTE_MS, by.slice(1));
  }

  #inspect(t: number): RingInspection {
    const living = [...this.#instances.values()].filter(
      ({ id }) => t < (this.#forgotten.get(id) ?? Number.POSITIVE_INFINITY),
    );
    const desc = RingDesc.of(
      living.map(({ id, zone, host, tokens, phaseMs, registered }) => {
        const { state, heartbeat } = this.history.at(id, t, phaseMs);
        return InstanceDesc.of({
          id,
          zone,
          tokens,
          addr: `${host}:9095`,
          state: state === 'UNKNOWN' ? 'PENDING' : state,
          heartbeatUnixS: Math.floor(heartbeat / 1000),
          registeredUnixS: Math.floor(registered / 1000),
        });
      }),
    );
    const options = {
      replicationFactor: RF,
      zoneAwarenessEnabled: this.#zones.length > 0,
      excludedZones: [],
      heartbeatTimeoutMs: HEARTBEAT_TIMEOUT_MS,
    };
    return RingInspection.of(desc, options, t);
  }

  #isDownAt(t: number): (id: string) => boolean {
    return (id) => this.history.at(id, t, 0).gossip === 'dead';
  }

  #isBad(id: string, t: number): boolean {
    const { gossip, heartbeat } = this.history.at(id, t, 0);
    return gossip === 'dead' || t - heartbeat > HEARTBEAT_TIMEOUT_MS;
  }

  #issues(instances: readonly InstanceView[], t: number): readonly Issue[] {
    if (this.#scenario === 'alone') {
      const tried = [
        { address: '10.12.0.11:7946', error: 'no answer within 10 s' },
        { address: '10.12.0.12:7946', error: 'connection refused' },
      ];
      return [
        {
          kind: 'alone',
          ids: [],
          since: t - 4 * MINUTE_MS,
          confirmedBy: [],
          detail: `${SELF} tries to join every 30 s.`,
          tried,
        },
      ];
    }
    const groups = new Map<string, Issue>();
    for (const { id, zone } of instances.toSorted((x, y) => compareNames(x.id, y.id))) {
      const trouble = this.history.troubleOf(id);
      if (trouble === undefined || !this.#isBad(id, t)) continue;
      const { died, lastHeartbeat, accuser, confirmedBy } = trouble;
      const kind = died === undefined ? 'stuck' : 'gone';
      const known = groups.get(`${kind} ${zone}`);
      groups.set(`${kind} ${zone}`, {
        ...(known ?? {
          kind,
          zone,
          since: died ?? lastHeartbeat + HEARTBEAT_TIMEOUT_MS,
          confirmedBy,
          detail:
            kind === 'gone'
              ? 'Gossip does not reach it.'
              : 'It sends no heartbeat, but gossip still reaches it: its process runs.',
          ...(accuser !== undefined && { accuser }),
        }),
        ids: [...(known?.ids ?? []), id],
      });
    }
    return [...groups.values()].sort(
      (x, y) => (x.kind === 'gone' ? 0 : 1) - (y.kind === 'gone' ? 0 : 1),
    );
  }
}
