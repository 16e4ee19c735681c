import { LimitedLog } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import { Backups } from './backups.ts';
import { Batches } from './batches.ts';
import { isStamp, isTombstone } from './core/entry.ts';
import { isCounting, type Operation, Operations } from './core/operations.ts';
import { Table } from './core/table.ts';
import { type Entries, Handover } from './handover.ts';
import type { HostedStore, StoreContext } from './host.ts';
import { REFUSED, type Reply, type StoreOperation, topicsOf, VERSION } from './protocol.ts';
import { untilBackedUp, untilServed } from './retries.ts';
import { ShardPeers } from './shard-peers.ts';
import { SharedWork } from './shared-work.ts';

const LOG_INTERVAL_MS = 600_000;

export interface ShardedStoreOptions {
  /** For metrics and logs. The same in all members. */
  readonly name: string;
  readonly maxBytes: number;
  readonly backups: number;
  /** An evicted write cannot hide an older value, so such a store also drops its values when it may have missed writes. */
  readonly evicts: boolean;
  /** The part of an id that decides its owner. Default: all of it. */
  readonly keyOf?: (id: string) => string;
}

/** What the bridge to older protocols gets. */
export interface ShardedBridgeTarget {
  readonly context: StoreContext;
  readonly store: ShardedStore;
}

/** Translates between this protocol and older ones. */
export interface ShardedBridge {
  /** Answers a request on the topic of the handshake. Undefined if it is a probe. */
  serve(data: unknown, from: ClusterMember): unknown;
  ask(to: ClusterMember, id: string, operation: Operation): Promise<Reply>;
  askAll(to: ClusterMember, digest: number, operation: StoreOperation): Promise<Reply>;
  handOver(to: ClusterMember, digest: number, entries: Entries): Promise<unknown>;
  /** The id, or the prefix of ids, under which this member keeps an entry while older members are there. */
  localId(id: string): string;
  localPrefix(prefix: string): string;
}

/**
 * Entries that live at the owner of their key, which orders the operations on them, and at its backups. They move when a
 * member joins or leaves. See docs/design/sharded-maps.md.
 */
export class ShardedStore implements HostedStore {
  readonly name: string;
  readonly topic: string;
  readonly options: ShardedStoreOptions;
  readonly table: Table;
  readonly peers: ShardPeers;
  readonly handover: Handover;
  readonly work: SharedWork;
  readonly #context: StoreContext;
  readonly #keyOf: (id: string) => string;
  readonly #operations: Operations;
  readonly #backups: Backups;
  readonly #batches: Batches;
  readonly #bridge: ShardedBridge | undefined;
  /** Set by the operation that is being applied. */
  #awaitedId: string | undefined;
  #digest = 0;
  #backupCount: number;

  /** @throws {HandlerExistsError} when this member has a store of that name */
  constructor(context: StoreContext, options: ShardedStoreOptions) {
    const { members, messages } = context;
    const { name, backups, evicts, keyOf = String } = options;
    const topic = `@ml/${name}`;
    const topics = topicsOf(topic);
    messages.handle(
      topic,
      (data, from) => this.#bridge?.serve(data, from) ?? peers.onProbe(from.id),
    );
    const table = tableOf(context, options);
    const onApart = (apart: 'served' | 'wrote'): void => this.#onApart(apart);
    const peers = new ShardPeers({
      context,
      topic,
      backups,
      table,
      onChange: () => this.#onChange(),
      onApart,
    });
    const parts = { context, topic, peers, table, keyOf };
    this.name = name;
    this.topic = topic;
    this.options = options;
    this.table = table;
    this.peers = peers;
    this.#context = context;
    this.#keyOf = keyOf;
    this.#backupCount = backups;
    this.#backups = new Backups(parts);
    this.#operations = new Operations({
      self: members.id,
      table,
      clock: members.writeClock,
      onChange: (id, isAwaited) => this.#onWrite(id, isAwaited),
    });
    this.#batches = new Batches(context, topics.operations, (...call) => this.serve(...call));
    this.handover = new Handover({
      backups: this.#backups,
      isCache: evicts,
      sendToOlder: (id, digest, entries) => {
        const member = this.#isOlder(id) ? members.get(id) : undefined;
        return member && this.#bridge?.handOver(member, digest, entries);
      },
      ...parts,
    });
    this.work = new SharedWork(context, peers, topics.fill);
    messages.handle(topics.all, (data) =>
      Array.isArray(data) ? this.serveAll(data[0], data[1]) : REFUSED,
    );
    this.#bridge = peers.set.bridge<ShardedBridgeTarget, ShardedBridge>({ context, store: this });
    context.stores.add(this);
    peers.start();
  }

  get usage(): HostedStore['usage'] {
    return this.table.usage;
  }

  get isHandedOver(): boolean {
    return (
      (this.table.isEmpty && !this.handover.isRunning) || this.peers.rebalance.progress === 'synced'
    );
  }

  get lacksBackups(): boolean {
    const { rebalance, view } = this.peers;
    const isSynced = rebalance.isSynced && rebalance.backups === this.options.backups;
    return this.options.backups > 0 && view.members.length > 1 && !isSynced && !this.table.isEmpty;
  }

  /** The result of an operation at the owner of its key. @throws as {@link untilServed} */
  ask<T>(id: string, operation: Operation): Promise<T> {
    const { members, runtime } = this.#context;
    return untilServed<T>(this.#context, this.topic, (isOverdue) => {
      const owner = this.peers.view.owners.first(this.#keyOf(id))?.id;
      if (owner === members.id) {
        const reply = this.serve(id, operation, owner, isOverdue);
        return reply instanceof Promise ? untilBackedUp(runtime, this.topic, reply) : reply;
      }
      const member = owner === undefined ? undefined : members.get(owner);
      if (member === undefined) return REFUSED;
      if (this.#isOlder(member.id)) return this.#bridge?.ask(member, id, operation);
      return isOverdue
        ? this.#batches.requestAlone(member, id, operation, true)
        : this.#batches.request(member, id, operation);
    });
  }

  /** The result at each member, while no entry is on its way. A member can be asked more than once. @throws as {@link ask} */
  askAll(operation: StoreOperation): Promise<readonly unknown[]> {
    const { members, messages } = this.#context;
    return untilServed(this.#context, this.topic, async () => {
      const { digest, members: ids } = this.peers.view;
      const askOne = (id: string): unknown => {
        const member = members.get(id);
        if (member === undefined) return REFUSED;
        if (this.#isOlder(id)) return this.#bridge?.askAll(member, digest, operation);
        return messages.request(member, topicsOf(this.topic).all, [digest, operation]);
      };
      const answers = (await Promise.all(ids.map(askOne))).flatMap((reply) =>
        Array.isArray(reply) ? reply : [],
      );
      return answers.length === ids.length ? [answers] : REFUSED;
    });
  }

  /** Deletes all that was written before the call. @throws as {@link ask} */
  async clear(): Promise<void> {
    const stamps = await this.askAll(['stamp']);
    await this.askAll(['clear', Math.max(...stamps.map(Number))]);
  }

  /** Applies an operation, if this member owns its key and has the latest entry. */
  serve(
    given: string,
    operation: Operation,
    from: string,
    isOverdue: boolean,
  ): Reply | Promise<Reply> {
    const { peers, table } = this;
    const self = this.#context.members.id;
    const now = peers.now();
    const key = this.#keyOf(given);
    if (peers.view.owners.first(key)?.id !== self || (from !== self && !peers.admits(from)))
      return REFUSED;
    const id = this.#bridge?.localId(given) ?? given;
    const isHere = (): boolean => table.peek(id, now) !== undefined;
    // Hits that are still on their way will be added.
    const mayServe =
      (isOverdue && isCounting(operation) && !peers.isStarting) ||
      peers.rebalance.isSure(key, isHere, isOverdue ? from : undefined);
    if (!mayServe) return REFUSED;
    const reply: Reply = [this.#operations.apply(id, operation, now)];
    const awaitedId = this.#awaitedId;
    if (awaitedId === undefined) return reply;
    this.#awaitedId = undefined;
    return new Promise((resolve) =>
      this.#backups.push(awaitedId, (isConfirmed) => resolve(isConfirmed ? reply : REFUSED)),
    );
  }

  /** Does this member's part of {@link askAll}. */
  serveAll(digest: unknown, operation: unknown): Reply {
    const { peers, table } = this;
    const now = peers.now();
    const [type, argument]: readonly unknown[] = Array.isArray(operation) ? operation : [];
    if (!peers.rebalance.isSettled || digest !== peers.view.digest) return REFUSED;
    if (type === 'stamp')
      return [Math.max(table.latestStamp, this.#context.members.writeClock.read())];
    const prefix =
      type === 'clear' ? '' : (this.#bridge?.localPrefix(String(argument)) ?? String(argument));
    const ids = type === 'clear' ? [] : table.ids().filter((id) => id.startsWith(prefix));
    if (type === 'ids')
      return [ids.filter((id) => !isTombstone(table.peek(id, now) ?? table.tombstone(0, now)))];
    if (type === 'clear' && isStamp(argument)) table.clear(argument, now);
    if (type === 'drop') for (const id of ids) table.drop(id);
    this.#operations.voidLeases(prefix);
    if (peers.rebalance.use()) peers.update();
    return [[]];
  }

  /** Drops the cached values: they may have been deleted or replaced elsewhere. */
  forget(): void {
    const { table, peers } = this;
    if (!this.options.evicts) return;
    const now = peers.now();
    for (const id of table.ids()) if (table.peek(id, now)?.value !== undefined) table.drop(id);
    this.#operations.voidLeases('');
    this.handover.discard();
  }

  #isOlder(id: string): boolean {
    return Number(this.peers.set.get(id)?.version) < VERSION;
  }

  #onWrite(id: string, isAwaited: boolean): void {
    if (this.peers.rebalance.use()) this.peers.update();
    if (!this.#backups.isNeeded) return;
    if (isAwaited) this.#awaitedId = id;
    else this.#backups.push(id);
  }

  #onApart(apart: 'served' | 'wrote'): void {
    this.#backups.refuseWaiters();
    this.table.dropReceipts(Number.POSITIVE_INFINITY);
    this.#operations.voidLeases('');
    if (apart === 'served') return;
    this.forget();
    this.handover.isDiscarding = this.options.evicts;
  }

  #onChange(): void {
    const { rebalance, view } = this.peers;
    if (view.digest !== this.#digest) this.#operations.voidLeases('');
    this.#digest = view.digest;
    if (rebalance.backups === 0 && this.#backupCount > 0) this.#dropBackups();
    this.#backupCount = rebalance.backups;
    if (rebalance.isSynced) this.handover.isDiscarding = false;
    this.handover.start();
  }

  /** A member without backups has come, and expects each entry to exist once. */
  #dropBackups(): void {
    const { settledView } = this.peers.rebalance;
    if (settledView === undefined) return;
    for (const id of this.table.ids()) {
      if (settledView.owners.first(this.#keyOf(id))?.id !== this.#context.members.id)
        this.table.drop(id);
    }
  }
}

/** A table that counts and logs its evictions. */
function tableOf({ runtime, stores, memory }: StoreContext, options: ShardedStoreOptions): Table {
  const { name, maxBytes, evicts, backups } = options;
  const log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  const evictions = stores.evictions(name);
  const onEvicted = (): void => {
    evictions.inc();
    log.warn(
      { store: name, maxBytes, memory: memory.settings.maxBytes },
      'a store is full and evicts its least recently used entries: raise maxBytes or the heap limit, or add members',
    );
  };
  return new Table({
    maxBytes,
    memory,
    evicts,
    keepsTombstones: !evicts || backups > 0,
    onEvicted,
  });
}
