import { sleep, type Timer } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { messageBytesOf } from './core/entry.ts';
import type { Table } from './core/table.ts';
import { replicasOf } from './core/view.ts';
import { decodeEntries, encodeEntry, listOf, topicOf, type WireEntry } from './protocol.ts';
import type { ShardPeers } from './shard-peers.ts';

/** How long increments are batched before they go to the backups. */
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

/** Called with true when the backups have a change, or with false if its operation must be retried. */
type Waiter = (isConfirmed: boolean) => void;

/** A change that the backups lack. */
interface Change {
  readonly id: string;
  readonly waiters: Waiter[];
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
  /** For each id, the change with its latest write, until the backups have confirmed that. */
  readonly #writes = new Map<string, Change>();
  /** Ids whose change was still unconfirmed when their key moved to another owner. */
  readonly #orphans = new Set<string>();
  #isFlushQueued: boolean = false;
  #timer: Timer | undefined;
  /** Set while event-loop turns are long. Resolves when this turn's increments have been sent. */
  #sent: Promise<boolean> | undefined;

  constructor(parts: ShardParts) {
    this.#parts = parts;
    this.#topic = topicOf(parts.topic, 'backup');
    parts.context.messages.handle(this.#topic, (data, from) => {
      const isAccepted = this.#accept(data, from);
      if (!isAccepted && parts.peers.rebalance.hasReached('synced')) parts.peers.reconcile(from.id);
      return isAccepted;
    });
  }

  get isNeeded(): boolean {
    const { rebalance, view } = this.#parts.peers;
    return rebalance.backups > 0 && view.ownersById.size > 1;
  }

  /** Whether the answers to increments wait for the end of the turn. */
  get holdsAnswers(): boolean {
    return this.#parts.context.members.health.hasLongTurns(DELAY_MS) && this.isNeeded;
  }

  /** The ids of which a backup may lack the latest change. */
  unconfirmed(): ReadonlySet<string> {
    const sent = [...this.#inFlight].flatMap(({ changes }) => changes.map(({ id }) => id));
    return new Set([...this.#orphans, ...this.#unsent.keys(), ...sent]);
  }

  /** Called when a handover has delivered all entries to their new owners. */
  onHandedOver(): void {
    this.#orphans.clear();
  }

  /** Sends the entry within 50 ms, or at the end of a longer turn. */
  pushSoon(id: string): void {
    this.#unsentChange(id);
    const { runtime, messages } = this.#parts.context;
    if (!this.holdsAnswers) {
      this.#timer ??= runtime.timers.after(DELAY_MS, () => this.#flush());
      return;
    }
    // Answers to increments wait for this promise. Otherwise a crash would lose the acknowledged increments of several
    // long turns.
    this.#sent ??= new Promise((resolve) => {
      messages.turnEnd.add(() => {
        this.#sent = undefined;
        this.#flush();
        resolve(true);
      });
    });
  }

  /** Sends the entry at once. While other batches are in flight, it waits for the other writes of this event-loop turn. */
  pushWrite(id: string): void {
    this.#writes.set(id, this.#unsentChange(id));
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    if (this.#inFlight.size > 0) this.#parts.context.messages.turnEnd.add(() => this.#flush());
    else void Promise.resolve().then(() => this.#flush());
  }

  /**
   * Resolves to whether the backups have the latest write of an entry. Undefined if they have it already. Reads wait for it
   * too: a crash could otherwise undo a value that a caller has seen.
   */
  confirmation(id: string): Promise<boolean> | undefined {
    const change = this.#writes.size > 0 ? this.#writes.get(id) : undefined;
    if (change === undefined)
      return this.#sent !== undefined && this.#unsent.has(id) ? this.#sent : undefined;
    return new Promise((resolve) => change.waiters.push(resolve));
  }

  /** Fails all writes that wait for a backup, because another member has served the same keys meanwhile. */
  refuseWaiters(): void {
    const sent = [...this.#inFlight].flatMap(({ changes }) => changes);
    for (const change of [...this.#unsent.values(), ...sent]) answer(change, false);
  }

  #unsentChange(id: string): Change {
    let change = this.#unsent.get(id);
    if (change === undefined) {
      change = { id, waiters: [] };
      this.#unsent.set(id, change);
    }
    return change;
  }

  #settle(change: Change, isConfirmed: boolean): void {
    if (this.#writes.get(change.id) === change) this.#writes.delete(change.id);
    answer(change, isConfirmed);
  }

  #repeat(change: Change): void {
    const { id, waiters } = change;
    if (waiters.length === 0 && this.#writes.get(id) !== change) {
      this.pushSoon(id);
      return;
    }
    this.pushWrite(id);
    for (const waiter of waiters) this.#unsentChange(id).waiters.push(waiter);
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
      const replicas = replicasOf(peers.view, keyOf(id), peers.rebalance.backups);
      const to = replicas.slice(1);
      const entry = table.peek(id, now);
      const isOwner = replicas[0] === context.members.id && !context.signal.aborted;
      if (!isOwner) this.#orphans.add(id);
      if (!isOwner || entry === undefined || to.length === 0) {
        this.#settle(change, isOwner);
        continue;
      }
      const name = to.length === 1 ? String(to[0]) : JSON.stringify(to);
      const bytes = messageBytesOf(id, entry);
      let batch = batches.get(name);
      if (batch === undefined || batch.bytes + bytes > BATCH_BYTES) {
        if (batch !== undefined) void this.#send(batch);
        batch = { to, changes: [], entries: [], bytes: 0 };
        batches.set(name, batch);
      }
      batch.changes.push(change);
      batch.entries.push(encodeEntry(id, entry, now));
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
      const member = peers.rebalance.isKnownToAll(id) ? members.get(id) : undefined;
      return (
        member &&
        messages.request(member, this.#topic, data, { timeoutMs: 0 }).catch((_retried) => false)
      );
    });
    let isConfirmed = true;
    for (const each of answers) if ((await each) !== true) isConfirmed = false;
    if (!isConfirmed) await sleep(runtime, RETRY_MS);
    this.#inFlight.delete(batch);
    for (const change of batch.changes) {
      if (isConfirmed) this.#settle(change, true);
      else this.#repeat(change);
    }
  }

  /**
   * Stores an owner's changes. Refuses them if the sender is not the owner in this member's view, since another member
   * may be serving those keys.
   */
  #accept(data: unknown, from: ClusterMember): boolean {
    const { context, peers, table, keyOf } = this.#parts;
    const now = peers.now();
    const [digest, list] = listOf(data);
    if (!peers.admits(from.id) || peers.rebalance.backups === 0) return false;
    const entries = decodeEntries(list, now);
    const isRightful = (id: string): boolean => {
      const replicas = replicasOf(peers.view, keyOf(id), peers.rebalance.backups);
      return replicas[0] === from.id && replicas.includes(context.members.id);
    };
    if (digest !== peers.view.digest && !entries.every(([id]) => isRightful(id))) return false;
    for (const [id, entry] of entries) table.merge(id, entry, now);
    return true;
  }
}

function answer({ waiters }: Change, isConfirmed: boolean): void {
  for (const waiter of waiters.splice(0)) waiter(isConfirmed);
}
