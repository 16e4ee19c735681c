import { MlError } from '@ml/runtime';
import type { Item } from '../core/item.ts';

/** The database of the option `persist` cannot be used. `cause` has its error, if there is one. */
export class PersistError extends MlError<'ML_CLUSTER_PERSIST'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_PERSIST', message, options);
  }
}

/** A database for the option `persist`. Get one from `postgresStore`; its method is internal. */
export interface MapStore {
  openMaps(options: never): unknown;
}

/** What {@link MapStore.openMaps} takes. */
export interface MapDatabaseOptions {
  readonly label: string;
  readonly member: string;
  /** The entries of the option `secret`. */
  readonly secrets: readonly string[];
  /** Comments in the option `secret`, with which release 0.1.0 may have sealed the data key. */
  readonly secretComments?: readonly string[] | undefined;
}

/** Members do not share a clock, so an item has the time that it has left. Infinity: it does not expire. */
export interface StoredItem extends Omit<Item, 'endsAt'> {
  readonly leftMs: number;
  /** It has beaten another value with the same stamp, which the database cannot tell from it. */
  readonly isTieWinner?: boolean;
}

/** How many saves of one member a database holds, and the time of the last by the database's clock. */
export interface Generation {
  readonly count: number;
  readonly at: number;
}

/**
 * The maps of one label in a database. Each method is safe to repeat after a failure. A {@link PersistError} means that
 * waiting will not help.
 */
export interface MapDatabase {
  /** Creates what is missing. `id` is the same for all who use this database; `idleMs` is the time since the last save. */
  open(): Promise<{ readonly id: string; readonly idleMs: number | undefined }>;
  /** The page after a cursor, which starts as `''`. Expired items are left out. `next` is undefined at the end. */
  load(
    after: string,
  ): Promise<{ readonly items: readonly StoredItem[]; readonly next: string | undefined }>;
  /** In one transaction, stores the items unless it has later versions, and advances this member's generation. */
  save(
    items: readonly StoredItem[],
  ): Promise<{ readonly before: Generation | undefined; readonly after: Generation }>;
  /** Deletes expired items, and those that were last saved before a time. False if there may be more. */
  prune(savedBefore: number): Promise<boolean>;
  /** Never rejects. */
  close(): Promise<void>;
}
