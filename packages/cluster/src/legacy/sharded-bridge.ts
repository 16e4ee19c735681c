import type { ClusterMember } from '../members/members.ts';
import type { Operation } from '../sharded/core/operation.ts';
import { fromStored, toStored } from '../sharded/core/value.ts';
import { BATCH_LIMITS, type Entries } from '../sharded/handover.ts';
import { keyOf, namespacedId, namespaceOf } from '../sharded/namespaces.ts';
import { decodeOperation, REFUSED, type Reply, type StoreOperation } from '../sharded/protocol.ts';
import type { ShardedBridge, ShardedBridgeTarget } from '../sharded/sharded-store.ts';
import { CACHE, COUNTERS, type OlderFormat, olderEntry } from './sharded-formats.ts';

/** Rate limits and the cache are the stores that releases before 0.1.0 have. */
export function unnumberedBridge(target: ShardedBridgeTarget): ShardedBridge | undefined {
  const { name } = target.store;
  if (name === 'keyv') return new OlderMembers(target, CACHE);
  return name.startsWith('rate-limit/') ? new OlderMembers(target, COUNTERS) : undefined;
}

/**
 * Members of 5e3f288d (version 2) take part in a rebalance, but keep no backups.
 *
 * Members of f3c18ef (version 1) are passive owners. They serve keys without waiting for the others, know no namespaces,
 * and do not notice when they have missed writes. So a cache starts empty when one comes, and when the last has gone.
 */
class OlderMembers implements ShardedBridge {
  readonly #target: ShardedBridgeTarget;
  readonly #format: OlderFormat;
  #sequence = 0;

  constructor(target: ShardedBridgeTarget, format: OlderFormat) {
    const { context, store } = target;
    const { messages } = context;
    const { topic } = store;
    this.#target = target;
    this.#format = format;
    messages.handle(`@ml/batch ${topic}`, (data, from) => this.#serveBatch(data, from));
    messages.handle(`@ml/store/entries ${topic}`, (data) => this.#accept(data));
    messages.handle(`@ml/store/all ${topic}`, (data) => this.#serveAll(data));
    this.#bridgeVersion1();
  }

  serve(data: unknown, from: ClusterMember): Reply | Promise<Reply> | undefined {
    const { context, store } = this.#target;
    const [key, request]: readonly unknown[] = Array.isArray(data) ? data : [];
    if (typeof key !== 'string') return undefined;
    const parts = Array.isArray(request) ? request : [];
    const [id, wire] = this.#format.decode(
      key,
      parts,
      context.members.writeClock.read(),
      this.#unique(),
    );
    const operation = decodeOperation(wire);
    if (operation === undefined) return [undefined];
    const reply = store.serve(id, operation, { member: from.id, isOverdue: false, attempt: 0 });
    if (reply instanceof Promise || reply.length === 0) return reply;
    const [result] = reply;
    // A failure is a record. They take false for "too large".
    return [
      operation.type === 'get' ? fromStored(result) : Object(result).failure ? false : result,
    ];
  }

  async ask(to: ClusterMember, id: string, operation: Operation): Promise<Reply> {
    const { context, store } = this.#target;
    const reply = await context.messages.request(
      to,
      store.topic,
      this.#format.encode(id, operation),
    );
    if (!Array.isArray(reply) || reply.length === 0) return REFUSED;
    const result = reply[0] ?? undefined;
    if (operation.type === 'set' && result === false)
      return [{ failure: 'full', reason: 'it exceeds maxBytes of its owner' }];
    return [operation.type === 'get' && result !== undefined ? toStored(result) : result];
  }

  async askAll(to: ClusterMember, digest: number, [type, prefix]: StoreOperation): Promise<Reply> {
    const { context, store } = this.#target;
    const isPassive = store.peers.rebalance.passive.has(to.id);
    if (type === 'stamp' || (type === 'clear' && isPassive)) return [0];
    const namespace = type === 'clear' ? '' : namespaceOf(String(prefix));
    const action = type === 'ids' ? 'keys' : 'clear';
    const reply = isPassive
      ? [await context.messages.request(to, `${store.topic}/${action}`, keyPrefixOf(namespace))]
      : await context.messages.request(to, `@ml/store/all ${store.topic}`, [
          digest,
          [action, namespace],
        ]);
    if (!Array.isArray(reply) || reply.length === 0) return REFUSED;
    return [
      Array.isArray(reply[0]) ? reply[0].map((key) => namespacedId(namespace, String(key))) : [],
    ];
  }

  async handOver(to: ClusterMember, digest: number, entries: Entries): Promise<unknown> {
    const { context, store } = this.#target;
    if (store.peers.rebalance.passive.has(to.id)) return true;
    const now = context.runtime.clock.now();
    const batch = [digest, entries.flatMap(([id, entry]) => olderEntry(id, entry, now))];
    return await context.messages.request(
      to,
      `@ml/store/entries ${store.topic}`,
      batch,
      BATCH_LIMITS,
    );
  }

  localId(id: string): string {
    return this.#lacksNamespaces ? namespacedId('', keyOf(id)) : id;
  }

  localPrefix(prefix: string): string {
    return this.#lacksNamespaces
      ? namespacedId('', keyOf(prefix) || keyPrefixOf(namespaceOf(prefix)))
      : prefix;
  }

  /** Then only the prefixes of the keys keep caches apart. */
  get #lacksNamespaces(): boolean {
    return this.#format === CACHE && this.#target.store.peers.rebalance.passive.size > 0;
  }

  #serveBatch(data: unknown, from: ClusterMember): Promise<unknown> {
    const [keys, requests]: readonly unknown[] = Array.isArray(data) ? data : [];
    if (!Array.isArray(keys) || !Array.isArray(requests))
      throw new TypeError('not a batch of requests');
    let request: unknown;
    const replies = keys.map((key, at) => {
      request = requests[at] ?? request;
      return this.serve([key, request], from) ?? REFUSED;
    });
    return Promise.all(replies);
  }

  #serveAll(data: unknown): Reply {
    const [digest, request]: readonly unknown[] = Array.isArray(data) ? data : [];
    const [action, namespace]: readonly unknown[] = Array.isArray(request) ? request : [];
    return this.#clearOrList(
      digest,
      action,
      this.#format === CACHE ? namespacedId(String(namespace), '') : '',
    );
  }

  #clearOrList(digest: unknown, action: unknown, prefix: string): Reply {
    const reply = this.#target.store.serveAll(digest, [action === 'keys' ? 'ids' : 'drop', prefix]);
    return Array.isArray(reply[0]) ? [reply[0].map(keyOf)] : REFUSED;
  }

  #accept(data: unknown): boolean {
    const { context, store } = this.#target;
    const [digest, list]: readonly unknown[] = Array.isArray(data) ? data : [];
    const now = context.runtime.clock.now();
    const stamp = Math.max(context.members.writeClock.read(), store.table.clearedAt + 1);
    const entries = (Array.isArray(list) ? list : []).flatMap((moving: unknown) => {
      const [id, value, leftMs]: readonly unknown[] = Array.isArray(moving) ? moving : [];
      if (typeof id !== 'string' || typeof leftMs !== 'number' || !(leftMs > 0)) return [];
      const entry = this.#format.entryOf(value, this.#unique(), stamp, leftMs, now);
      // Its stamp is new, but a value that is here was written later.
      return entry === undefined || store.table.peek(id, now)?.value !== undefined
        ? []
        : [[id, entry] as const];
    });
    return store.handover.accept(digest, entries);
  }

  #bridgeVersion1(): void {
    const { context, store } = this.#target;
    const { messages } = context;
    const { topic, peers } = store;
    const { rebalance } = peers;
    // What they tell a member that returns from the dead.
    messages.handle(`${topic}/forget`, () => store.forget());
    for (const action of ['clear', 'keys']) {
      const serve = (prefix: unknown): unknown =>
        this.#clearOrList(peers.view.digest, action, namespacedId('', String(prefix)))[0] ??
        store.forget() ??
        [];
      messages.handle(`${topic}/${action}`, serve);
    }
    // They learn for each topic which members have it.
    for (const each of [topic, `${topic}/fill`]) messages.broadcast(each, undefined);
    peers.set.watch(({ type, peer }) => {
      const isPassive = rebalance.passive.has(peer.id);
      if (type === 'removed' && isPassive && rebalance.passive.size === 1) store.forget();
      if (type === 'removed' || peer.version !== 1 || isPassive) return;
      rebalance.meetPassive(peer.id);
      store.forget();
      if (this.#format === CACHE && rebalance.divergence.isUsed)
        messages.send(peer.member, `${topic}/forget`, undefined);
    });
  }

  #unique(): string {
    this.#sequence += 1;
    return `${this.#target.context.members.id} older ${this.#sequence}`;
  }
}

/** What Keyv puts before the keys of a namespace. */
function keyPrefixOf(namespace: string): string {
  return namespace === '' ? '' : `${namespace}:`;
}
