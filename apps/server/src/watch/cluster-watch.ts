import type { Cluster } from '@ml/cluster/core';
import type { JournalEntry } from '@ml/kv';
import { observedRingsOf, ownRingOf } from '@ml/ring/config';
import type { Timer } from '@ml/runtime';
import type { ClusterMember, MemberObserver } from '../member/member.ts';
import type { RoundTrips } from '../member/round-trips.ts';
import type { Member } from './member-moments.ts';
import { RingWatch } from './ring-watch.ts';
import { knownRings, ringIn, ringNamed } from './rings.ts';
import { SERIES_STEP_MS } from './series.ts';

/** How often this node looks at the rings. Arrivals of heartbeats in joined rings are noted at once. */
const LOOK_MS = 1000;
/** Rings that are watched: those that this node was told of, then those in the store, by key. */
const MAX_RINGS = 20;
/** Gone members that are remembered. */
const MAX_GONE = 1000;
/** Instances whose silence gets an entry of its own in the journal; the others share one. */
const MAX_SINGLE = 20;

/** Remembers what the API tells beyond the present moment: how the rings were, and when their heartbeats came. */
export class ClusterWatch implements MemberObserver {
  readonly startUnixMs: number;
  readonly #member: ClusterMember;
  readonly #rings = new Map<string, RingWatch>();
  /** Instances without a recent heartbeat at the last look, by the key of their ring. */
  readonly #silent = new Map<string, ReadonlySet<string>>();
  readonly #listeners = new Set<() => void>();
  /** Members that were dead or had left when last seen. Gossip forgets them after a while. */
  readonly #gone = new Map<string, Member>();
  #timer: Timer | undefined;
  #nextSampleMs = 0;

  constructor(member: ClusterMember) {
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

  /** The ring of this node first. */
  get rings(): readonly RingWatch[] {
    return [...this.#rings.values()];
  }

  /** Looks at the rings from now on, until it is disposed. */
  start(): void {
    this.#timer ??= this.cluster.kv.runtime.timers.every(LOOK_MS, () => this.#look());
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    this.#listeners.clear();
  }

  /** A ring by its name or key. Default: the ring of this node. */
  ring(name?: string): RingWatch | undefined {
    if (name === undefined) return this.rings[0];
    const find = () => ringNamed(this.rings, this.#member.ringFlags, name);
    const known = find();
    if (known !== undefined) return known;
    this.#findRings();
    return find();
  }

  /** Notes at once what a joined ring looks like, so that the arrival of a heartbeat is known to the millisecond. */
  see(key: string): void {
    this.#rings.get(key)?.see(ringIn(this.cluster.kv, key), this.#now());
  }

  /** Calls `listener` after each look. */
  onLook(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => this.#listeners.delete(listener) };
  }

  #now(): number {
    return this.cluster.kv.runtime.clock.unixMs();
  }

  #look(): void {
    const unixMs = this.#now();
    const isSampled = this.cluster.kv.runtime.clock.now() >= this.#nextSampleMs;
    if (isSampled) {
      this.#nextSampleMs = this.cluster.kv.runtime.clock.now() + SERIES_STEP_MS;
      this.#findRings();
      this.#rememberGone();
    }
    for (const ring of this.#rings.values()) {
      ring.see(ringIn(this.cluster.kv, ring.key), unixMs);
      const silent = this.#lookForSilence(ring, unixMs);
      if (isSampled) sample(ring, silent, unixMs);
    }
    for (const listener of this.#listeners) listener();
    for (const ring of this.#rings.values()) ring.heartbeats.clearRecent();
  }

  #rememberGone(): void {
    for (const member of this.cluster.kv.memberlist?.members({ all: true }) ?? []) {
      this.#gone.delete(member.name);
      if (member.state === 'dead' || member.state === 'left') this.#gone.set(member.name, member);
    }
    for (const name of this.#gone.keys()) {
      if (this.#gone.size <= MAX_GONE) break;
      this.#gone.delete(name);
    }
  }

  #findRings(): void {
    const flags = this.#member.ringFlags;
    const ownId = (): string | undefined => this.ownId;
    const own = ownRingOf(flags);
    const joined = [own, ...observedRingsOf(flags)];
    const known = knownRings(this.cluster.kv, flags);
    const choices = [
      ...joined,
      ...known
        .filter(({ key }) => joined.every((ring) => ring.key !== key))
        .map((ring) => ({ ...own, ...ring })),
    ].slice(0, Math.max(MAX_RINGS, joined.length));
    const startUnixMs = this.#now();
    for (const choice of choices) {
      const { key } = choice;
      if (this.#rings.has(key)) continue;
      const isJoined = joined.some((ring) => ring.key === key);
      const ring = new RingWatch({ choice, isJoined, ownId, startUnixMs });
      ring.see(ringIn(this.cluster.kv, key), startUnixMs);
      this.#rings.set(key, ring);
    }
    for (const key of this.#rings.keys()) {
      if (choices.some((choice) => choice.key === key)) continue;
      this.#rings.delete(key);
      this.#silent.delete(key);
    }
  }

  /** Writes into the journal whose heartbeats stopped or came back. Returns how many are silent. */
  #lookForSilence(ring: RingWatch, unixMs: number): number {
    const { inspection } = ring.now(unixMs);
    const silent = new Set<string>();
    for (const [position, { id }] of inspection.instances.entries()) {
      if (!inspection.isFresh(position, unixMs)) silent.add(id);
    }
    const before = this.#silent.get(ring.key);
    this.#silent.set(ring.key, silent);
    if (before === undefined || !ring.isJoined) return silent.size;
    const { name } = ring;
    const note = (kind: string, id: string, what: string, state: string): JournalEntry => {
      const text = `instance ${id} of ring ${name} ${what}`;
      return { unixMs, kind, subject: id, text, ring: name, state };
    };
    const entries = [
      ...[...silent]
        .filter((id) => !before.has(id))
        .map((id) => note('instanceUnhealthy', id, 'sends no heartbeats any more', 'UNHEALTHY')),
      ...[...before].flatMap((id) => {
        const instance = silent.has(id) ? undefined : inspection.desc.get(id);
        if (instance === undefined) return [];
        return [note('instanceHealthy', id, 'sends heartbeats again', instance.state)];
      }),
    ];
    for (const entry of entries.slice(0, MAX_SINGLE)) this.cluster.journal.add(entry);
    const rest = entries.length - MAX_SINGLE;
    if (rest > 0) {
      const text = `${rest} more instances of ring ${name} fell silent or came back`;
      const kind = 'instanceUnhealthy';
      this.cluster.journal.add({ unixMs, kind, subject: '', text, ring: name });
    }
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
