import { sleep, type Timer } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { bytesOf, fromWire, toWire, type WireEntry } from './core/entry.ts';
import type { Table } from './core/table.ts';
import { replicasOf } from './core/view.ts';
import { topicsOf } from './protocol.ts';
import type { ShardPeers } from './shard-peers.ts';

/** How long increments are collected. */
const DELAY_MS = 50;
const RETRY_MS = 20;
/** The size of a message, by the table's estimate. */
export const BATCH_BYTES: number = 256 * 1024;

export interface ShardParts {
  readonly context: FeatureContext;
  readonly topic: string;
  readonly peers: ShardPeers;
  readonly table: Table;
  /** The part of an id that decides its owner. */
  readonly keyOf: (id: string) => string;
}

/** A change that the backups lack. A waiter gets false if the write has to be asked for again. */
interface Change {
  readonly id: string;
  readonly waiters: ((isConfirmed: boolean) => void)[];
}

/** Changes that go to the same backups. */
interface Batch {
  readonly to: readonly string[];
  readonly changes: Change[];
  readonly entries: WireEntry[];
  bytes: number;
}

/** Sends an owner's changes to the backups of their keys, and takes those of other owners. */
export class Backups {
  readonly #parts: ShardParts;
  readonly #topic: string;
  #unsent = new Map<string, Change>();
  readonly #inFlight = new Set<Batch>();
  /** Ids whose change was not confirmed before this member lost their key. */
  readonly #orphans = new Set<string>();
  #isFlushQueued: boolean = false;
  #timer: Timer | undefined;

  constructor(parts: ShardParts) {
    this.#parts = parts;
    this.#topic = topicsOf(parts.topic).backup;
    parts.context.messages.handle(this.#topic, (data, from) => {
      const isAccepted = this.#accept(data, from);
      if (!isAccepted && parts.peers.rebalance.isSynced) parts.peers.reconcile(from.id);
      return isAccepted;
    });
  }

  get isNeeded(): boolean {
    const { rebalance, view } = this.#parts.peers;
    return rebalance.backups > 0 && view.ownerIds.size > 1;
  }

  /** The ids of which a backup may lack the latest change. */
  unconfirmed(): ReadonlySet<string> {
    const sent = [...this.#inFlight].flatMap(({ changes }) => changes.map(({ id }) => id));
    return new Set([...this.#orphans, ...this.#unsent.keys(), ...sent]);
  }

  /** A handover has delivered all entries. */
  onHandedOver(): void {
    this.#orphans.clear();
  }

  /** Sends the entry within 50 ms, or at once if somebody waits for it. */
  push(id: string, waiter?: Change['waiters'][number]): void {
    let change = this.#unsent.get(id);
    if (change === undefined) {
      change = { id, waiters: [] };
      this.#unsent.set(id, change);
    }
    if (waiter === undefined) {
      this.#timer ??= this.#parts.context.runtime.timers.after(DELAY_MS, () => this.#flush());
      return;
    }
    change.waiters.push(waiter);
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    void Promise.resolve().then(() => this.#flush());
  }

  /** Another member has served these keys too, so no write that is under way may be confirmed. */
  refuseWaiters(): void {
    const sent = [...this.#inFlight].flatMap(({ changes }) => changes);
    for (const change of [...this.#unsent.values(), ...sent]) settle(change, false);
  }

  #flush(): void {
    const { context, peers, table, keyOf } = this.#parts;
    const now = peers.now();
    const changes = this.#unsent.values();
    const batches = new Map<string, Batch>();
    this.#unsent = new Map();
    this.#isFlushQueued = false;
    this.#timer?.[Symbol.dispose]();
    this.#timer = undefined;
    for (const change of changes) {
      const { id } = change;
      const [owner, ...to] = replicasOf(peers.view, keyOf(id), peers.rebalance.backups);
      const entry = table.peek(id, now);
      const isOwner = owner === context.members.id && !context.signal.aborted;
      if (!isOwner) this.#orphans.add(id);
      if (!isOwner || entry === undefined || to.length === 0) {
        settle(change, isOwner);
        continue;
      }
      const name = to.length === 1 ? String(to[0]) : JSON.stringify(to);
      const bytes = bytesOf(id, entry);
      let batch = batches.get(name);
      if (batch === undefined || batch.bytes + bytes > BATCH_BYTES) {
        if (batch !== undefined) void this.#send(batch);
        batch = { to, changes: [], entries: [], bytes: 0 };
        batches.set(name, batch);
      }
      batch.changes.push(change);
      batch.entries.push(toWire(id, entry, now));
      batch.bytes += bytes;
    }
    for (const batch of batches.values()) void this.#send(batch);
  }

  /** Never rejects. */
  async #send(batch: Batch): Promise<void> {
    const { context, peers } = this.#parts;
    const { members, messages, runtime } = context;
    const data = [peers.view.digest, batch.entries.splice(0)];
    this.#inFlight.add(batch);
    const answers = batch.to.map((id) => {
      const member = members.get(id);
      return (
        member &&
        messages.request(member, this.#topic, data, { timeoutMs: 0 }).catch((_retried) => false)
      );
    });
    const isConfirmed = (await Promise.all(answers)).every((answer) => answer === true);
    if (!isConfirmed) await sleep(runtime, RETRY_MS);
    this.#inFlight.delete(batch);
    for (const change of batch.changes) {
      if (isConfirmed) settle(change, true);
      else if (change.waiters.length === 0) this.push(change.id);
      else for (const waiter of change.waiters) this.push(change.id, waiter);
    }
  }

  /** Refuses a sender that is not the owner here: another member may be serving its keys. */
  #accept(data: unknown, from: ClusterMember): boolean {
    const { context, peers, table, keyOf } = this.#parts;
    const now = peers.now();
    const [digest, list]: readonly unknown[] = Array.isArray(data) ? data : [];
    if (!Array.isArray(list) || !peers.admits(from.id) || peers.rebalance.backups === 0)
      return false;
    const entries = list.flatMap((wire) =>
      [fromWire(wire, now)].filter((each) => each !== undefined),
    );
    const isRightful = (id: string): boolean => {
      const replicas = replicasOf(peers.view, keyOf(id), peers.rebalance.backups);
      return replicas[0] === from.id && replicas.includes(context.members.id);
    };
    if (digest !== peers.view.digest && !entries.every(([id]) => isRightful(id))) return false;
    for (const [id, entry] of entries) table.merge(id, entry, now);
    return true;
  }
}

function settle({ waiters }: Change, isConfirmed: boolean): void {
  for (const waiter of waiters.splice(0)) waiter(isConfirmed);
}
