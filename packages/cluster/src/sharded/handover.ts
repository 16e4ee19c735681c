import { MlError, sleep } from '@ml/runtime';
import { BATCH_BYTES, type Backups, type ShardParts } from './backups.ts';
import { bytesOf, type Entry, fromWire, toWire } from './core/entry.ts';
import { replicasOf, type View } from './core/view.ts';
import { topicsOf } from './protocol.ts';

/** How many keys to look at before other work gets its turn. */
const KEYS_PER_TURN = 2000;
const RETRY_MS = 10;
export const BATCH_LIMITS = { timeoutMs: 30_000 } as const;

export type Entries = readonly (readonly [id: string, entry: Entry])[];

export interface HandoverOptions extends ShardParts {
  readonly backups: Backups;
  /** Whether values are dropped when they may be stale, instead of being merged. */
  readonly isCache: boolean;
  /** Sends to a member with an older protocol. Undefined if it is none. */
  readonly sendToOlder: (
    id: string,
    digest: number,
    entries: Entries,
  ) => Promise<unknown> | undefined;
}

/**
 * Brings each entry to its owner and then to its backups, while the members agree on who those are. With backups, entries
 * are copied, and the old copies dropped last. Without, they move, so that no stale copy can outlive a crash of the owner.
 */
export class Handover {
  /** Drops the values that arrive: they were written without this member, which may have deleted or replaced them since. */
  isDiscarding: boolean = false;
  readonly #options: HandoverOptions;
  readonly #topic: string;
  #isRunning: boolean = false;
  /** Counts {@link discard}. */
  #generation = 0;

  constructor(options: HandoverOptions) {
    this.#options = options;
    this.#topic = topicsOf(options.topic).handover;
    options.context.messages.handle(this.#topic, (data) => {
      const [digest, list]: readonly unknown[] = Array.isArray(data) ? data : [];
      const now = options.peers.now();
      // A refusal would only make the sender repeat a malformed entry.
      const entries = Array.isArray(list) ? list.map((wire) => fromWire(wire, now)) : [];
      return this.accept(
        digest,
        entries.filter((entry) => entry !== undefined),
      );
    });
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Starts to send entries, if that is needed and allowed now. */
  start(): void {
    if (!this.#isRunning && this.#isDue) void this.#run();
  }

  /** Values that are on their way are stale, and must not be put back if they are refused. */
  discard(): void {
    this.#generation += 1;
  }

  /** Takes a batch, but only in the sender's view: then all its entries belong here. */
  accept(digest: unknown, entries: Entries): boolean {
    const { peers, table } = this.#options;
    const now = peers.now();
    if (!peers.rebalance.isAgreed || digest !== peers.view.digest) return false;
    for (const [id, entry] of entries) {
      if (!this.isDiscarding || entry.value === undefined) table.merge(id, entry, now);
    }
    return true;
  }

  get #isDue(): boolean {
    const { peers, context } = this.#options;
    return (
      peers.rebalance.isAgreed && peers.rebalance.progress !== 'synced' && !context.signal.aborted
    );
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    const { peers, context, backups } = this.#options;
    const { rebalance } = peers;
    this.#isRunning = true;
    while (this.#isDue) {
      const { view, progress, backups: count } = rebalance;
      const holds = (): boolean => {
        peers.now();
        return (
          this.#isDue &&
          rebalance.view === view &&
          rebalance.progress === progress &&
          rebalance.backups === count
        );
      };
      const isLast = progress === 'clean' || count === 0;
      if (!((await this.#sendAll(view, progress === 'none', holds)) && holds())) {
        await sleep(context.runtime, RETRY_MS);
        continue;
      }
      if (isLast) backups.onHandedOver();
      rebalance.advance(isLast ? 'synced' : 'clean');
      peers.update();
    }
    this.#isRunning = false;
  }

  /** False if it was interrupted. */
  async #sendAll(view: View, isForOwners: boolean, holds: () => boolean): Promise<boolean> {
    const { context, peers, table, keyOf, backups } = this.#options;
    const { rebalance } = peers;
    const self = context.members.id;
    const unconfirmed = backups.unconfirmed();
    const batches = new Map<string, { readonly ids: string[]; bytes: number }>();
    const surplus: string[] = [];
    let now = peers.now();
    for (const [at, id] of table.ids().entries()) {
      if (at % KEYS_PER_TURN === KEYS_PER_TURN - 1) {
        await sleep(context.runtime, 0);
        if (!holds()) return false;
        now = peers.now();
      }
      const key = keyOf(id);
      const replicas = replicasOf(view, key, rebalance.backups);
      if (!isForOwners && !replicas.includes(self)) surplus.push(id);
      for (const to of isForOwners ? replicas.slice(0, 1) : replicas.slice(1)) {
        if (to === self || (rebalance.hasCopy(to, key) && !unconfirmed.has(id))) continue;
        const entry = table.peek(id, now);
        const bytes = entry === undefined ? 0 : bytesOf(id, entry);
        let batch = batches.get(to);
        if (batch === undefined || batch.bytes + bytes > BATCH_BYTES) {
          if (batch !== undefined && !(holds() && (await this.#send(view, to, batch.ids))))
            return false;
          batch = { ids: [], bytes: 0 };
          batches.set(to, batch);
        }
        batch.ids.push(id);
        batch.bytes += bytes;
      }
    }
    for (const [to, { ids }] of batches)
      if (!(holds() && (await this.#send(view, to, ids)))) return false;
    if (holds()) for (const id of surplus) table.drop(id);
    return true;
  }

  /** False if the member has not taken the entries. */
  async #send({ digest }: View, to: string, ids: readonly string[]): Promise<boolean> {
    const { context, peers, table, isCache, sendToOlder } = this.#options;
    const member = context.members.get(to);
    if (member === undefined) return false;
    const now = peers.now();
    const moves = peers.rebalance.backups === 0;
    const generation = this.#generation;
    const entries: Entries = ids.flatMap((id) => {
      const entry = table.peek(id, now);
      if (moves) table.drop(id);
      return entry === undefined ? [] : [[id, entry] as const];
    });
    let mayHaveArrived = false;
    try {
      const wire = (): unknown => [digest, entries.map(([id, entry]) => toWire(id, entry, now))];
      const answer =
        sendToOlder(to, digest, entries) ??
        context.messages.request(member, this.#topic, wire(), BATCH_LIMITS);
      if ((await answer) === true) return true;
    } catch (error) {
      mayHaveArrived = !MlError.is(error, 'ML_CLUSTER_QUEUE_FULL');
    }
    // The owner may have taken a cached value, and deleted it since.
    const mayBeStale = isCache && (mayHaveArrived || generation !== this.#generation);
    for (const [id, entry] of moves ? entries : []) {
      if (!mayBeStale || entry.value === undefined) table.merge(id, entry, now);
    }
    return false;
  }
}
