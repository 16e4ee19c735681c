import { isRecord, onAbort } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { type PeerChange, PeerSet } from '../peers/peer-set.ts';
import { isStamp } from './core/entry.ts';
import { Rebalance, type Status } from './core/rebalance.ts';
import type { Table } from './core/table.ts';
import type { View } from './core/view.ts';
import { topicsOf, VERSION } from './protocol.ts';

/** While the members are not synced, statuses are repeated this often: a full queue can drop one. */
const REPEAT_MS = 1000;
/** How long a new member waits for its counters before it counts without them. */
const START_MS = 10_000;

export interface ShardPeersOptions {
  readonly context: FeatureContext;
  readonly topic: string;
  readonly backups: number;
  readonly table: Table;
  /** The view or its state may have changed. */
  readonly onChange: () => void;
  /** Others have served keys of this member, or may have. `wrote`: it may have missed writes. */
  readonly onApart: (apart: 'served' | 'wrote') => void;
}

/** Runs the {@link Rebalance} of one store with the members that have it. */
export class ShardPeers {
  readonly rebalance: Rebalance;
  readonly set: PeerSet<number>;
  readonly #options: ShardPeersOptions;
  readonly #statusTopic: string;
  readonly #startedAt: number;
  #wasSynced: boolean = true;

  constructor(options: ShardPeersOptions) {
    const { context, topic, backups } = options;
    this.#options = options;
    this.#startedAt = context.runtime.clock.now();
    this.#statusTopic = topicsOf(topic).status;
    this.rebalance = new Rebalance(context.members.id, backups);
    this.set = new PeerSet<number>(context, {
      feature: 'sharded',
      topic,
      hello: () => [],
      versionOf: (answer) => Number(Object(answer)[0]) || 1,
    });
  }

  start(): void {
    const { members, messages, runtime, signal } = this.#options.context;
    messages.handle(this.#statusTopic, (data, from) => this.#onStatus(data, from));
    const ticks = runtime.timers.every(REPEAT_MS, () => this.#tick());
    onAbort(signal, () => ticks[Symbol.dispose]());
    this.set.watch((change) => this.#onChange(change));
    members.watch((change) => {
      if (change.type === 'parting' && change.id === members.id) this.#review();
    });
    members.pauses.watch((absence) => {
      // A member that has declared this one dead says so in its next status.
      if (absence !== 'paused') return;
      this.rebalance.doubt();
      this.update();
    });
    this.set.start();
    this.#review();
  }

  get view(): View {
    return this.rebalance.view;
  }

  get isStarting(): boolean {
    return this.rebalance.settledView === undefined && this.now() - this.#startedAt < START_MS;
  }

  /** The time now. Call it before relying on the rebalance state: it notices if this process has been paused. */
  now(): number {
    return this.#options.context.members.pauses.now();
  }

  /** Whether the requests of a member can be taken. If not, finds out more about it. */
  admits(id: string): boolean {
    if (this.rebalance.hasHeard(id)) return true;
    this.onProbe(id);
    return false;
  }

  /** Another member asks whether this one has the store, and so has it itself. Returns the answer. */
  onProbe(id: string): readonly unknown[] {
    if (!this.rebalance.has(id)) this.set.probe(id);
    return [VERSION];
  }

  /** Exchanges statuses with a member that acts on another view. */
  reconcile(id: string): void {
    this.rebalance.repeat(id);
    this.update(true);
  }

  /** Recomputes the rebalance state and sends it to peers. */
  update(wantsReply = false): void {
    const { context, table, onChange } = this.#options;
    const { rebalance } = this;
    rebalance.recompute(this.set.isComplete);
    for (const [id, status] of rebalance.changedStatuses()) {
      const data = { wantsReply, version: VERSION, clearedAt: table.clearedAt, ...status };
      context.messages.multicast([id], this.#statusTopic, data);
    }
    onChange();
  }

  #review(): void {
    const { members } = this.#options.context;
    this.rebalance.review((id) => members.isOwner(id));
    this.update();
  }

  #onStatus(data: unknown, from: ClusterMember): void {
    const { context, table, onApart } = this.#options;
    const { id } = from;
    // When gossip brings the sender, it is probed and asked again.
    if (!isRecord(data) || context.members.get(id) === undefined) return;
    const now = this.now();
    const { clearedAt, version = 2, wantsReply } = data;
    if (isStamp(clearedAt)) table.clear(clearedAt, now);
    // Its fields are only compared, so a malformed status merely fails to agree.
    const apart = this.rebalance.hear(id, data as unknown as Status);
    if (apart !== 'nothing') onApart(apart);
    if (wantsReply === true) this.rebalance.repeat(id);
    // A process cannot go back to an older protocol.
    const known = Number(this.set.get(id)?.version) || 2;
    this.set.admit(from, Math.max(2, known, Number(version) || 2));
    this.update();
  }

  #onChange({ type, peer }: PeerChange<number>): void {
    if (type !== 'removed') {
      if (Number(peer.version) >= 2) this.rebalance.meet(peer.id);
    } else {
      this.now();
      if (this.rebalance.drop(peer.id)) this.#options.onApart('wrote');
    }
    this.#review();
  }

  #tick(): void {
    const { rebalance } = this;
    this.#options.table.sweep(this.now());
    const isLate = !rebalance.isSynced && !this.#wasSynced;
    this.#wasSynced = rebalance.isSynced;
    if (!isLate) return;
    for (const id of this.view.members) rebalance.repeat(id);
    this.update(true);
  }
}
