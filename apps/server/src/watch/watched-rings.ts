import { portOf } from '@ml/kv/internal';
import { journalChanges, RingInspection } from '@ml/ring/internal/page';
import { RingDesc } from '@ml/ring/model';
import { partitionRingCodec } from '@ml/ring/partition';
import { observedRingsOf, ownRingOf, type RingFlags } from '../config/flags/ring.ts';
import type { RingKnowledge } from '../config/ring-knowledge.ts';
import type { ServerMember } from '../member/member.ts';
import { withoutSuffix } from '../member/member-name.ts';
import { identityOf, toldRing } from '../member/shared-settings.ts';
import type { Member } from './member-snapshots.ts';
import { type RingRules, rulesOf } from './ring-rules.ts';
import { RingWatch } from './ring-watch.ts';
import { type KnownRing, knownRings, ringIn, ringNamed, storedRing } from './rings.ts';
import { settlementEntry, silenceEntries } from './silence.ts';

/** Rings that are watched: the configured ones, then those in the store, by key. */
const MAX_RINGS = 20;
/** An entry of the journal that is at most this old belongs to the change that is just being seen. */
const SAME_CHANGE_MS = 250;

interface Surroundings {
  readonly knowledge: RingKnowledge;
  readonly members: readonly Member[];
  readonly ownId: string | undefined;
}

/** Finds the rings to watch, and keeps their states, rules and gauges current. */
export class WatchedRings {
  readonly #watch: Surroundings;
  readonly #member: ServerMember;
  /** Ends the gauges of each ring, by its key. */
  readonly #measured = new Map<string, AbortController>();
  readonly #rings = new Map<string, RingWatch>();
  /** Instances without a recent heartbeat at the last poll, by the key of their ring. */
  readonly #silent = new Map<string, ReadonlySet<string>>();
  /** The keys of the rings that {@link #observe} must not report to the journal again. */
  readonly #observed = new Set<string>();
  /** The key of the ring in which the product's data was first seen to go. */
  #dataKey: string | undefined;
  /** The length of the journal at the last change of a ring. */
  #journaled = 0;

  constructor(member: ServerMember, watch: Surroundings) {
    this.#member = member;
    this.#watch = watch;
  }

  get all(): readonly RingWatch[] {
    const all = [...this.#rings.values()];
    const main = this.#watch.knowledge.followsData === true ? this.dataRing : undefined;
    return main === undefined ? all : [main, ...all.filter((ring) => ring !== main)];
  }

  get dataRing(): RingWatch | undefined {
    return this.#rings.get(this.#dataKey ?? this.#dataKeys()[0] ?? '');
  }

  [Symbol.dispose](): void {
    for (const gauges of this.#measured.values()) gauges.abort();
  }

  named(name?: string): RingWatch | undefined {
    if (name === undefined) return this.all[0];
    const find = () => ringNamed(this.all, this.#member.ringFlags, name);
    const known = find();
    if (known !== undefined) return known;
    this.find();
    return find();
  }

  see(key: string): void {
    const ring = this.#rings.get(key);
    if (ring === undefined) return;
    const { size } = ring.stored;
    this.#see(ring, this.#changedAt(ring));
    if (ring.stored.size !== size) this.#review(ring);
  }

  refresh(): void {
    this.find();
    for (const key of this.#rings.keys()) this.see(key);
    this.#findData(this.#now());
  }

  /** Judges all rings by new knowledge of the product, which may identify a ring, or say that another one takes the data. */
  learn(flags: RingFlags): void {
    this.#observed.add(ownRingOf(this.#member.ringFlags).key);
    this.#member.ringFlags = flags;
    this.#observe(ownRingOf(flags));
    if (!this.#dataKeys().includes(this.#dataKey ?? '')) this.#dataKey = undefined;
    this.refresh();
    const known = knownRings(this.#member.kv, flags);
    const names = new Map(known.map((ring) => [ring.key, this.#nameOf(ring, known)]));
    for (const ring of this.#rings.values()) {
      ring.isJoined ||= this.#observed.has(ring.key);
      this.#review(ring);
      const name = names.get(ring.key) ?? ring.name;
      if (ring.isJoined || name === ring.name) continue;
      ring.name = name;
      this.#measure(ring);
    }
  }

  labelOf({ name, key }: KnownRing): string {
    const { product, usesProductLabels } = this.#watch.knowledge;
    const facts = usesProductLabels
      ? product?.rings.find((ring) => ring.key === key)?.facts
      : undefined;
    return facts?.label ?? facts?.name ?? name;
  }

  /** Records each ring. If `isSampled`, its series also gets a point. */
  poll(unixMs: number, isSampled: boolean): void {
    if (isSampled || this.#watch.knowledge.showsWorkers) this.find();
    for (const ring of this.#rings.values()) {
      this.#see(ring, unixMs);
      this.#review(ring);
      const silent = this.#recordSilence(ring, unixMs);
      if (isSampled) sample(ring, silent, unixMs);
    }
    this.#findData(unixMs);
  }

  /** Starts to watch new rings, and drops those that are gone. */
  find(): void {
    const flags = this.#member.ringFlags;
    const ownId = (): string | undefined => this.#watch.ownId;
    const own = ownRingOf(flags);
    const { showsWorkers = false } = this.#watch.knowledge;
    const all = knownRings(this.#member.kv, flags);
    // The console has no ring of its own. The empty one of its flags stands in until it finds another.
    const dropsOwn = showsWorkers && all.length > 1 && !portOf(this.#member.kv).entry(own.key);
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
      if (showsWorkers && portOf(this.#member.kv).entry(key)) this.#observe(choice);
      if (this.#rings.has(key)) continue;
      const isJoined = showsWorkers || joined.some((ring) => ring.key === key);
      const rules = this.#rulesOf(key, RingDesc.empty, undefined);
      const { clock } = this.#member.kv.runtime;
      const ring = new RingWatch({ name, key, rules, isJoined, ownId, startUnixMs, clock });
      ring.see(storedRing(this.#member.kv, key), startUnixMs);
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

  #see(ring: RingWatch, unixMs: number): void {
    const { kv } = this.#member;
    const { journal } = portOf(kv);
    const { name, stored: before, hasHadInstances } = ring;
    ring.see(storedRing(kv, ring.key), unixMs);
    // A joined ring writes into the journal by itself.
    if (hasHadInstances && !ring.isJoined && isJournaled(ring) && ring.stored !== before)
      journalChanges(journal, { name, before, after: ring.stored }, unixMs);
    for (const settlement of ring.departures.takeSettlements())
      if (isJournaled(ring)) journal.add(settlementEntry(name, settlement, unixMs));
  }

  /** A joined ring has written its change into the journal a moment ago. The ring's history must not date it later. */
  #changedAt({ name }: RingWatch): number {
    const { journal } = portOf(this.#member.kv);
    const unixMs = this.#now();
    if (journal.added === this.#journaled) return unixMs;
    this.#journaled = journal.added;
    const recent = journal.entries({ sinceUnixMs: unixMs - SAME_CHANGE_MS, untilUnixMs: unixMs });
    return recent.find(({ ring }) => ring === name)?.unixMs ?? unixMs;
  }

  #now(): number {
    return this.#member.kv.runtime.clock.unixMs();
  }

  /** The keys of the rings that may take the data: several if the configuration leaves the architecture open. */
  #dataKeys(): readonly string[] {
    return (this.#watch.knowledge.product?.rings ?? [])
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
      !this.#rings.has(key) && ringIn(this.#member.kv, key).size > 0;
    if (keys.some(isUnwatched)) this.find();
    const inspections = keys.map((key) => this.#rings.get(key)?.now(unixMs).inspection);
    const live = inspections.findIndex((ring) =>
      ring?.instances.some((_, at) => ring.isFresh(at, unixMs)),
    );
    this.#dataKey = keys[live] ?? keys[inspections.findIndex((ring) => ring?.instances.length)];
  }

  #observe({ name, key }: KnownRing): void {
    if (this.#observed.has(key)) return;
    this.#observed.add(key);
    this.#member.observeRing({ name, key }).catch((err: unknown) => {
      this.#member.kv.runtime.log.warn({ ring: name, err }, 'the journal will lack this ring');
    });
  }

  /** A ring gets the name that its product or `joinRing()` gives it, unless another ring has that name. */
  #nameOf({ name, key }: KnownRing, known: readonly KnownRing[]): string {
    const theirs = this.#watch.knowledge.showsWorkers
      ? /^collectors\/(.+)-ring$/.exec(key)?.[1]
      : this.#watch.knowledge.product?.rings.find((ring) => ring.key === key)?.facts.name;
    return theirs === undefined || known.some((ring) => ring.name === theirs) ? name : theirs;
  }

  #measure(ring: RingWatch): void {
    const gauges = new AbortController();
    this.#measured.get(ring.key)?.abort();
    this.#measured.set(ring.key, gauges);
    const label = this.labelOf(ring);
    const isTaken = this.all.some((other) => other !== ring && this.labelOf(other) === label);
    RingInspection.measure(() => ring.now(this.#now()).inspection, {
      name: isTaken ? ring.key : label,
      metrics: this.#member.metrics,
      nowUnixMs: () => this.#now(),
      signal: gauges.signal,
    });
  }

  /** Works out the rules of a ring again, with what has been seen since. Those of our own ring cannot change. */
  #review(ring: RingWatch): void {
    const isOwn = this.#member.ringFlags.mode === 'member' && ring === this.all[0];
    if (isOwn && !ring.rules.isForeign) return;
    const { heartbeats } = ring;
    const periodMs = this.#watch.knowledge.showsWorkers
      ? heartbeats.earlyPeriodMs
      : heartbeats.periodMs;
    ring.setRules(this.#rulesOf(ring.key, ring.stored, periodMs), this.#now());
  }

  #rulesOf(key: string, desc: RingDesc, periodMs: number | undefined): RingRules {
    const isInstance = (member: Member): boolean =>
      desc.has(identityOf(member)?.id ?? withoutSuffix(member.name));
    return rulesOf(key, this.#member.ringFlags, this.#watch.knowledge, {
      told: this.#watch.members.filter(isInstance).flatMap((member) => toldRing(member, key) ?? []),
      hasZones: new Set(desc.instances.map(({ zone }) => zone)).size > 1,
      periodMs,
      hasPartitionRing: portOf(this.#member.kv).keysOf(partitionRingCodec).length > 0,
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
    if (before === undefined || !isJournaled(ring)) return silent.size;
    for (const entry of silenceEntries(ring, before, silent, unixMs))
      portOf(this.#member.kv).journal.add(entry);
    return silent.size;
  }
}

/** Rings that only list processes would repeat the events of their members, and push others out of the journal. */
function isJournaled({ isJoined, rules }: RingWatch): boolean {
  return isJoined || (rules.product !== undefined && rules.strategy.value !== 'list');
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
