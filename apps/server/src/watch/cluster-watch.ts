import type { Cluster } from '@ml/cluster/core';
import { observedRingsOf, ownRingOf } from '@ml/ring/config';
import { RingDesc } from '@ml/ring/model';
import { RingInspection } from '@ml/ring/page';
import { PartitionRing, PartitionRingDesc, partitionRingCodec } from '@ml/ring/partition';
import { BoundedMap, type Timer } from '@ml/runtime';
import { knowledgeOf, type RingKnowledge } from '../config/ring-knowledge.ts';
import type { GossipSettings } from '../contract/schema/cluster.ts';
import type { ClusterMember, MemberObserver } from '../member/member.ts';
import { withoutSuffix } from '../member/member-name.ts';
import type { RoundTrips } from '../member/round-trips.ts';
import { identityOf, toldRing } from '../member/shared-settings.ts';
import { componentPort, httpPorts } from './http-ports.ts';
import { MemberProbes } from './member-probes.ts';
import type { Member } from './member-snapshots.ts';
import { PodWatch, type Probes, type ServiceState } from './pod-watch.ts';
import { ProductContact } from './product-contact.ts';
import { ProductSearch } from './product-search.ts';
import { PROBE_MS } from './ready-probe.ts';
import { RingHosts } from './ring-hosts.ts';
import { type RingRules, rulesOf } from './ring-rules.ts';
import { RingWatch } from './ring-watch.ts';
import { type KnownRing, knownRings, ringIn, ringNamed, storedRing } from './rings.ts';
import { SERIES_STEP_MS } from './series.ts';
import { silenceEntries } from './silence.ts';
import { VerdictHistory } from './verdict-history.ts';

/** How often this node polls the rings. Heartbeats in joined rings are recorded on arrival. */
const POLL_MS = 1000;
/** A join delivers the members before the values, and the first poll may fall between the two. */
const POLLS_TO_SYNC = 2;
/** Rings that are watched: the configured ones, then those in the store, by key. */
const MAX_RINGS = 20;
/** Gone members that are remembered. */
const MAX_GONE = 1000;

/** Keeps the history that the API serves: earlier ring states and heartbeat arrivals. */
export class ClusterWatch implements MemberObserver {
  readonly startUnixMs: number;
  readonly knowledge: RingKnowledge;
  /** Undefined without a product, or if the probes are off. */
  readonly memberProbes: MemberProbes | undefined;
  readonly ringHosts: RingHosts | undefined;
  /** Undefined unless this node is the observer of a product. */
  readonly contact: ProductContact | undefined;
  readonly verdicts: Readonly<Record<'writes' | 'queries', VerdictHistory>> = {
    writes: new VerdictHistory(),
    queries: new VerdictHistory(),
  };
  readonly #member: ClusterMember;
  /** Ends the gauges of each ring, by its key. */
  readonly #measured = new Map<string, AbortController>();
  readonly #partitionRings = new WeakMap<PartitionRingDesc, PartitionRing>();
  readonly #rings = new Map<string, RingWatch>();
  /** Instances without a recent heartbeat at the last poll, by the key of their ring. */
  readonly #silent = new Map<string, ReadonlySet<string>>();
  /** The keys of the rings that the console has found and follows. */
  readonly #observed = new Set<string>();
  readonly #listeners = new Set<() => void>();
  /** Members that were dead or had left when last seen. Gossip forgets them after a while. */
  readonly #gone = new BoundedMap<string, Member>(MAX_GONE);
  readonly #pods: readonly PodWatch[];
  readonly #search: ProductSearch | undefined;
  #timer: Timer | undefined;
  #nextProbeMs = 0;
  #serviceProbes = 0;
  #nextSampleMs = 0;
  #pollsSinceJoin = 0;
  /** The key of the ring in which the product's data was first seen to go. */
  #dataKey: string | undefined;

  constructor(
    member: ClusterMember,
    knowledge: RingKnowledge = knowledgeOf(member.ringFlags),
    probes?: Probes,
  ) {
    const { product, httpPort, skipsProbes } = knowledge;
    const { runtime } = member.cluster.kv;
    const used = skipsProbes === true ? undefined : probes;
    const http = product && { ...product.http, port: httpPort ?? product.http.port };
    this.#pods = http
      ? product.services.map((facts) => {
          const port = httpPort ?? componentPort(knowledge, facts.component) ?? http.port;
          return new PodWatch(facts, { ...http, port }, runtime, used);
        })
      : [];
    const ping = async (to: Member) => await member.cluster.kv.memberlist?.ping(to);
    this.memberProbes = http && used && new MemberProbes(http, runtime, used.askReady, ping);
    this.ringHosts = http && used && new RingHosts(http, used.askReady);
    if (product !== undefined && member.ringFlags.mode === 'observer')
      this.contact = new ProductContact(member.cluster.kv, this.memberProbes);
    this.#search = knowledge.searchesProduct
      ? new ProductSearch(member.cluster.kv, this.memberProbes, knowledge.showsWorkers)
      : undefined;
    this.knowledge = knowledge;
    this.#member = member;
    member.observe(this);
    this.startUnixMs = member.cluster.kv.runtime.clock.unixMs();
    this.#findRings();
  }

  get cluster(): Cluster {
    return this.#member.cluster;
  }

  get roundTrips(): RoundTrips {
    return this.#member.roundTrips;
  }

  /** The instance of this node, if it has one. */
  get ownId(): string | undefined {
    return this.#member.ring?.lifecycler?.entry.id;
  }

  /** All members that this node remembers, the dead included. */
  get members(): readonly Member[] {
    const known = this.cluster.kv.memberlist?.members({ all: true }) ?? [];
    const names = new Set(known.map(({ name }) => name));
    return [...known, ...[...this.#gone.values()].filter(({ name }) => !names.has(name))];
  }

  /** The main ring first: that of this node, or the one that takes the product's data. */
  get rings(): readonly RingWatch[] {
    const all = [...this.#rings.values()];
    const main = this.knowledge.followsData === true ? this.dataRing : undefined;
    return main === undefined ? all : [main, ...all.filter((ring) => ring !== main)];
  }

  /** The ring that takes the product's data. Undefined without a product, or if it does not gossip that ring. */
  get dataRing(): RingWatch | undefined {
    return this.#rings.get(this.#dataKey ?? this.#dataKeys()[0] ?? '');
  }

  /** The product's components that do not gossip, as of the last probe. */
  get services(): readonly ServiceState[] {
    return this.#pods.map(({ state }) => state);
  }

  /** Grows with each entry of the journal, each changed answer of a member, and each probe of the Services. */
  get events(): number {
    return this.cluster.journal.added + (this.memberProbes?.changes ?? 0) + this.#serviceProbes;
  }

  /** How long a ring keeps the tombstone of an instance; 0: forever. */
  get tombstoneTimeoutMs(): number {
    return this.#member.memberlistFlags.leftIngestersTimeoutMs;
  }

  /** The gossip settings of the product, or else of this node. */
  get gossip(): GossipSettings {
    const own = this.#member.memberlistFlags;
    return (
      this.knowledge.product?.gossip ?? {
        intervalMs: own.gossipIntervalMs,
        nodes: own.gossipNodes,
        pushPullMs: own.pushPullIntervalMs,
        retransmitFactor: own.retransmitFactor,
      }
    );
  }

  /** Whether this node has joined and read the cluster's rings. Until then, an empty ring proves nothing. */
  get hasSynced(): boolean {
    return this.#pollsSinceJoin >= POLLS_TO_SYNC;
  }

  /** An observer with no address to join, which no member has joined either. */
  get lacksSeeds(): boolean {
    const { ringFlags, memberlistFlags } = this.#member;
    return (
      ringFlags.mode === 'observer' &&
      memberlistFlags.joinMembers.length === 0 &&
      this.members.length < 2
    );
  }

  /** The gossip addresses of the processes in `-product.config` that are in another cluster, or in none. */
  get outsiders(): readonly string[] {
    return this.#member.derivedSeeds?.outside ?? [];
  }

  /** Polls the rings from now on, until it is disposed. */
  start(): void {
    this.#timer ??= this.cluster.kv.runtime.timers.every(POLL_MS, () => this.#poll());
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    this.#listeners.clear();
    for (const gauges of this.#measured.values()) gauges.abort();
  }

  /** A ring by its name or key. Default: the main ring. */
  ring(name?: string): RingWatch | undefined {
    if (name === undefined) return this.rings[0];
    const find = () => ringNamed(this.rings, this.#member.ringFlags, name);
    const known = find();
    if (known !== undefined) return known;
    this.#findRings();
    return find();
  }

  /** Records a joined ring immediately, so that the arrival of a heartbeat is known to the millisecond. */
  see(key: string): void {
    const ring = this.#rings.get(key);
    if (ring === undefined) return;
    const { size } = ring.stored;
    ring.see(storedRing(this.cluster.kv, key), this.#now());
    if (ring.stored.size !== size) this.#review(ring);
  }

  /** Reads all rings from the store now. The restart gate must not judge by the last poll. */
  refresh(): void {
    this.#findRings();
    for (const key of this.#rings.keys()) this.see(key);
    this.#findData(this.#now());
  }

  /** Brings {@link services} up to date. Never rejects. */
  async probe(): Promise<void> {
    this.#nextProbeMs = this.cluster.kv.runtime.clock.now() + PROBE_MS;
    const ports = () => httpPorts(this.knowledge, this.rings);
    void this.ringHosts?.probe(this.rings, this.cluster.members(), ports, this.#now());
    await Promise.all(this.#pods.map((pods) => pods.probe()));
    if (this.#pods.length > 0) this.#serviceProbes++;
  }

  /** The partition ring of a key, as it is now. */
  partitionRing(key: string): PartitionRing | undefined {
    const { value, deleted } = this.cluster.kv.entry(key) ?? {};
    if (deleted !== false || !(value instanceof PartitionRingDesc)) return undefined;
    const ring =
      this.#partitionRings.get(value) ?? new PartitionRing(value.removeTombstones(undefined).value);
    this.#partitionRings.set(value, ring);
    return ring;
  }

  /** The `name` label of a ring's metrics. */
  labelOf({ name, key }: KnownRing): string {
    const { product, usesProductLabels } = this.knowledge;
    const facts = usesProductLabels
      ? product?.rings.find((ring) => ring.key === key)?.facts
      : undefined;
    return facts?.label ?? facts?.name ?? name;
  }

  /** Calls `listener` after each poll. */
  onPoll(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => this.#listeners.delete(listener) };
  }

  #now(): number {
    return this.cluster.kv.runtime.clock.unixMs();
  }

  #poll(): void {
    const unixMs = this.#now();
    if (!this.hasSynced && this.members.length > 1 && this.cluster.kv.state.type === 'running') {
      this.#pollsSinceJoin++;
      this.#findRings();
    }
    if (this.cluster.kv.runtime.clock.now() >= this.#nextProbeMs) void this.probe();
    this.memberProbes?.poll(this.members, () => httpPorts(this.knowledge, this.rings));
    this.#member.derivedSeeds?.poll();
    void this.contact?.poll();
    this.#search?.poll(this.members);
    const isSampled = this.cluster.kv.runtime.clock.now() >= this.#nextSampleMs;
    if (isSampled) {
      this.#nextSampleMs = this.cluster.kv.runtime.clock.now() + SERIES_STEP_MS;
      this.#rememberGone();
    }
    if (isSampled || this.knowledge.showsWorkers) this.#findRings();
    for (const ring of this.#rings.values()) {
      ring.see(storedRing(this.cluster.kv, ring.key), unixMs);
      this.#review(ring);
      const silent = this.#recordSilence(ring, unixMs);
      if (isSampled) sample(ring, silent, unixMs);
    }
    this.#findData(unixMs);
    for (const listener of this.#listeners) listener();
    for (const ring of this.#rings.values()) ring.heartbeats.clearRecent();
  }

  /** The keys of the rings that may take the data: several if the configuration leaves the architecture open. */
  #dataKeys(): readonly string[] {
    return (this.knowledge.product?.rings ?? [])
      .filter(
        ({ facts, store = 'memberlist' }) =>
          facts.takesData && ['memberlist', 'multi'].includes(store),
      )
      .map(({ key }) => key);
  }

  /** The choice is final, so that losing all instances of that ring shows as an outage. */
  #findData(unixMs: number): void {
    if (this.#dataKey !== undefined) return;
    const keys = this.#dataKeys();
    const isUnwatched = (key: string): boolean =>
      !this.#rings.has(key) && ringIn(this.cluster.kv, key).size > 0;
    if (keys.some(isUnwatched)) this.#findRings();
    const inspections = keys.map((key) => this.#rings.get(key)?.now(unixMs).inspection);
    const live = inspections.findIndex((ring) =>
      ring?.instances.some((_, at) => ring.isFresh(at, unixMs)),
    );
    this.#dataKey = keys[live] ?? keys[inspections.findIndex((ring) => ring?.instances.length)];
  }

  #rememberGone(): void {
    for (const member of this.cluster.kv.memberlist?.members({ all: true }) ?? []) {
      this.#gone.delete(member.name);
      if (member.state === 'dead' || member.state === 'left') this.#gone.set(member.name, member);
    }
  }

  #findRings(): void {
    const flags = this.#member.ringFlags;
    const ownId = (): string | undefined => this.ownId;
    const own = ownRingOf(flags);
    const { showsWorkers = false } = this.knowledge;
    const all = knownRings(this.cluster.kv, flags);
    // The console has no ring of its own. The empty one of its flags stands in until it finds another.
    const dropsOwn = showsWorkers && all.length > 1 && !this.cluster.kv.entry(own.key);
    const joined = dropsOwn ? [] : [own, ...observedRingsOf(flags)];
    const known = dropsOwn ? all.slice(1) : all;
    const choices = [
      ...joined,
      ...known
        .filter(({ key }) => joined.every((ring) => ring.key !== key))
        .map((ring) => ({ ...ring, name: this.#nameOf(ring, known) })),
    ].slice(0, Math.max(MAX_RINGS, joined.length));
    const startUnixMs = this.#now();
    for (const choice of choices) {
      const { name, key } = choice;
      if (showsWorkers && this.cluster.kv.entry(key)) this.#observe(choice);
      if (this.#rings.has(key)) continue;
      const isJoined = showsWorkers || joined.some((ring) => ring.key === key);
      const rules = this.#rulesOf(key, RingDesc.empty, undefined);
      const { clock } = this.cluster.kv.runtime;
      const ring = new RingWatch({ name, key, rules, isJoined, ownId, startUnixMs, clock });
      ring.see(storedRing(this.cluster.kv, key), startUnixMs);
      this.#review(ring);
      // The ring that this process is a member of has gauges already.
      if (key !== own.key || own.mode === 'observer') this.#measure(ring);
      this.#rings.set(key, ring);
    }
    for (const key of this.#rings.keys()) {
      if (choices.some((choice) => choice.key === key)) continue;
      this.#rings.delete(key);
      this.#silent.delete(key);
      this.#measured.get(key)?.abort();
      this.#measured.delete(key);
    }
  }

  #observe({ name, key }: KnownRing): void {
    if (this.#observed.has(key)) return;
    this.#observed.add(key);
    this.#member.observeRing({ name, key }).catch((err: unknown) => {
      this.cluster.kv.runtime.log.warn({ ring: name, err }, 'the journal will lack this ring');
    });
  }

  /** A ring gets the name that its product or `joinRing()` gives it, unless another ring has that name. */
  #nameOf({ name, key }: KnownRing, known: readonly KnownRing[]): string {
    const theirs = this.knowledge.showsWorkers
      ? /^collectors\/(.+)-ring$/.exec(key)?.[1]
      : this.knowledge.product?.rings.find((ring) => ring.key === key)?.facts.name;
    return theirs === undefined || known.some((ring) => ring.name === theirs) ? name : theirs;
  }

  #measure(ring: RingWatch): void {
    const gauges = new AbortController();
    this.#measured.set(ring.key, gauges);
    const label = this.labelOf(ring);
    const isTaken = this.rings.some((other) => this.labelOf(other) === label);
    RingInspection.measure(() => ring.now(this.#now()).inspection, {
      name: isTaken ? ring.key : label,
      metrics: this.#member.metrics,
      nowUnixMs: () => this.#now(),
      signal: gauges.signal,
    });
  }

  /** Works out the rules of a ring again, with what has been seen since. Those of our own ring cannot change. */
  #review(ring: RingWatch): void {
    const isOwn = this.#member.ringFlags.mode === 'member' && ring === this.rings[0];
    if (isOwn && !ring.rules.isForeign) return;
    const { heartbeats } = ring;
    const periodMs = this.knowledge.showsWorkers ? heartbeats.earlyPeriodMs : heartbeats.periodMs;
    ring.setRules(this.#rulesOf(ring.key, ring.stored, periodMs), this.#now());
  }

  #rulesOf(key: string, desc: RingDesc, periodMs: number | undefined): RingRules {
    const isInstance = (member: Member): boolean =>
      desc.has(identityOf(member)?.id ?? withoutSuffix(member.name));
    return rulesOf(key, this.#member.ringFlags, this.knowledge, {
      told: this.members.filter(isInstance).flatMap((member) => toldRing(member, key) ?? []),
      hasZones: new Set(desc.instances.map(({ zone }) => zone)).size > 1,
      periodMs,
      hasPartitionRing: this.cluster.kv.keysOf(partitionRingCodec).length > 0,
    });
  }

  /** Writes into the journal whose heartbeats stopped or resumed. Returns how many are silent. */
  #recordSilence(ring: RingWatch, unixMs: number): number {
    const { inspection } = ring.now(unixMs);
    const silent = new Set<string>();
    for (const [position, { id }] of inspection.instances.entries()) {
      if (!inspection.isFresh(position, unixMs)) silent.add(id);
    }
    const before = this.#silent.get(ring.key);
    this.#silent.set(ring.key, silent);
    if (before === undefined || !ring.isJoined) return silent.size;
    for (const entry of silenceEntries(ring, before, silent, unixMs))
      this.cluster.journal.add(entry);
    return silent.size;
  }
}

function sample(ring: RingWatch, unhealthy: number, unixMs: number): void {
  const { instances } = ring.now(unixMs).inspection;
  const oldestUnixS = instances.reduce(
    (oldest, { heartbeatUnixS }) => Math.min(oldest, heartbeatUnixS),
    Number.POSITIVE_INFINITY,
  );
  const lateness = ring.heartbeats.takeLatenessMs();
  ring.series.add({
    unixMs,
    oldestHeartbeatMs:
      instances.length === 0 ? undefined : Math.max(0, unixMs - oldestUnixS * 1000),
    spreadP50Ms: lateness?.p50,
    spreadP99Ms: lateness?.p99,
    unhealthy,
  });
}
