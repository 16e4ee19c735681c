import { MlError, sleep } from '@ml/runtime';
import type { StoreContext } from './host.ts';
import type { View } from './rebalance.ts';
import type { ShardPeers } from './shard-peers.ts';
import type { Entry, Table } from './table.ts';

/** How many keys to look at before other work gets its turn. */
const KEYS_PER_TURN = 2000;
/** The size of a batch, by the table's estimate. */
const BATCH_BYTES = 256 * 1024;
const BATCH_LIMIT_MS = 30_000;
const RETRY_MS = 10;

/** An entry on its way. It has the time that is left, because clocks differ. */
type Moving<V> = readonly [id: string, value: V, leftMs: number];

export interface HandoverOptions<V> {
  readonly host: StoreContext;
  readonly topic: string;
  readonly peers: ShardPeers;
  readonly table: Table<V>;
  readonly keyOf: (id: string) => string;
  readonly isValue: ((value: unknown) => boolean) | undefined;
  readonly merge: ((here: Entry<V>, arrived: Entry<V>) => void) | undefined;
}

/** Moves the entries of a store to their owners, while the members agree on who those are. */
export class Handover<V> {
  /** Drops what arrives: it was written without this member, which may have deleted or replaced it since. */
  isDiscarding: boolean = false;
  readonly #options: HandoverOptions<V>;
  readonly #topic: string;
  #isRunning: boolean = false;
  /** Counts {@link discard}. */
  #generation = 0;

  constructor(options: HandoverOptions<V>) {
    this.#options = options;
    this.#topic = `@ml/store/entries ${options.topic}`;
    options.host.messages.handle(this.#topic, (data) => this.#accept(data));
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Starts to move entries, if that is needed and allowed now. */
  start(): void {
    if (!this.#isRunning && this.#isDue) void this.#run();
  }

  /** Entries that are on their way are stale, and must not be put back if they are refused. */
  discard(): void {
    this.#generation += 1;
  }

  get #isDue(): boolean {
    const { peers, host } = this.#options;
    return peers.rebalance.isAgreed && !peers.rebalance.isClean && !host.signal.aborted;
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    const { peers, host } = this.#options;
    this.#isRunning = true;
    while (this.#isDue) {
      const { view } = peers;
      if ((await this.#moveAll(view)) && peers.view === view) peers.rebalance.clean();
      else await sleep(host.runtime, RETRY_MS);
    }
    this.#isRunning = false;
    peers.update();
  }

  /** False if it was interrupted. */
  async #moveAll(view: View): Promise<boolean> {
    const { host, table, keyOf } = this.#options;
    const batches = new Map<string, { readonly ids: string[]; bytes: number }>();
    for (const [at, id] of table.ids().entries()) {
      if (at % KEYS_PER_TURN === KEYS_PER_TURN - 1) {
        await sleep(host.runtime, 0);
        if (!this.#holds(view)) return false;
      }
      const owner = view.owners.first(keyOf(id))?.id;
      if (owner === undefined || owner === host.members.id) continue;
      const bytes = table.sizeOf(id);
      let batch = batches.get(owner);
      if (batch === undefined || batch.bytes + bytes > BATCH_BYTES) {
        if (batch !== undefined && !(await this.#move(view, owner, batch.ids))) return false;
        batch = { ids: [], bytes: 0 };
        batches.set(owner, batch);
      }
      batch.ids.push(id);
      batch.bytes += bytes;
    }
    for (const [owner, { ids }] of batches) if (!(await this.#move(view, owner, ids))) return false;
    return true;
  }

  #holds(view: View): boolean {
    const { peers } = this.#options;
    peers.now();
    return this.#isDue && peers.view === view;
  }

  /** False if the owner has not taken the entries. */
  async #move(view: View, owner: string, ids: readonly string[]): Promise<boolean> {
    const { host, peers, table, merge } = this.#options;
    const member = host.members.get(owner);
    if (!this.#holds(view) || member === undefined) return false;
    const now = host.runtime.clock.now();
    const entries: Moving<V>[] = [];
    for (const id of ids) {
      const entry = table.take(id, now);
      if (entry !== undefined) entries.push([id, entry.value, entry.expiresAt - now]);
    }
    if (peers.rebalance.passive.has(owner)) return true;
    const generation = this.#generation;
    try {
      const limits = { timeoutMs: BATCH_LIMIT_MS };
      const batch = [view.digest, entries];
      if ((await host.messages.request(member, this.#topic, batch, limits)) === true) return true;
    } catch (error) {
      // The owner may have taken them, and changed them since. Only entries that merge can stay here as well.
      if (merge === undefined && !MlError.is(error, 'ML_CLUSTER_QUEUE_FULL')) return false;
    }
    if (generation === this.#generation) this.#insert(entries, now);
    return false;
  }

  /** Takes a batch, but only in the sender's view: then all its entries belong here. */
  #accept(data: unknown): boolean {
    const { peers } = this.#options;
    const now = peers.now();
    const [digest, entries]: readonly unknown[] = Array.isArray(data) ? data : [];
    const isWelcome = peers.rebalance.isAgreed && digest === peers.view.digest;
    if (!isWelcome || !Array.isArray(entries)) return false;
    // A refusal would only make the sender repeat a malformed entry.
    const valid = entries.filter((entry) => this.#isMoving(entry));
    if (!this.isDiscarding) this.#insert(valid, now);
    return true;
  }

  #isMoving(entry: unknown): entry is Moving<V> {
    const [id, value, leftMs]: readonly unknown[] = Array.isArray(entry) ? entry : [];
    const isLive = typeof leftMs === 'number' && leftMs > 0;
    return typeof id === 'string' && isLive && this.#options.isValue?.(value) !== false;
  }

  #insert(entries: readonly Moving<V>[], now: number): void {
    const { table, merge } = this.#options;
    for (const [id, value, leftMs] of entries) {
      const arrived = { value, expiresAt: now + leftMs };
      const here = table.get(id, now);
      if (here === undefined) table.set(id, arrived);
      else merge?.(here, arrived);
    }
  }
}
