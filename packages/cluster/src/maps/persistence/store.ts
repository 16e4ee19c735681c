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
  /**
   * Whether the item has won a tie against another value with the same timestamp. The database compares only
   * timestamps, so it has to be told.
   */
  readonly isTieWinner?: boolean;
}

/** Members of release 0.1.0 count their saves from 1, and later ones from here. */
export const FIRST_GENERATION: number = 2 ** 40;

/** How long a database keeps the values that were dropped without a tombstone. */
export const DROPPED_TTL_MS: number = 7 * 86_400_000;

/** The last save of one member that a database holds. Times are by the database's clock. */
export interface Generation {
  /** Grows with each save. The member chooses it, so two copies of a database cannot agree by chance. */
  readonly count: number;
  readonly at: number;
  /** The member was stopping. */
  readonly hasStopped?: boolean;
}

export const NOT_SAVED: Generation = { count: 0, at: 0 };

/** What {@link MapDatabase.open} finds. */
export interface Opened {
  /** The same for all copies of a database. */
  readonly id: string;
  readonly now: number;
  /** The time since the last save. */
  readonly idleMs: number | undefined;
  /** When a member of release 0.1.0, which writes no checkpoints, last saved. */
  readonly legacySavedAt: number | undefined;
  /** The last checkpoint, and its time. */
  readonly checkpoint: { readonly text: string; readonly at: number } | undefined;
  /** Other members that have saved lately, by id. */
  readonly writers: ReadonlyMap<string, Generation>;
}

/** A part of the rows. */
export interface Page {
  /** Includes those that have expired and are not pruned yet. */
  readonly items: readonly StoredItem[];
  /** The ids of rows that cannot be decrypted. */
  readonly damaged: readonly string[];
  /** Undefined at the end. */
  readonly next: string | undefined;
}

/** What a save does beside storing items. */
export interface SaveOptions {
  readonly count: number;
  /** The count of this member's last successful save. */
  readonly previous: number;
  readonly hasStopped: boolean;
  /** Asks for the members that have saved since this time. */
  readonly writersSince?: number | undefined;
  readonly checkpoint?: string | undefined;
}

/** The result of {@link MapDatabase.save}. */
export interface Saved {
  readonly before: Generation | undefined;
  /** {@link NOT_SAVED} if the database lacks the previous save. */
  readonly after: Generation;
  /** Other members, by id. */
  readonly writers: ReadonlyMap<string, Generation>;
}

/**
 * The maps of one label in a database. Each method is safe to repeat after a failure. A {@link PersistError} means that
 * waiting will not help.
 */
export interface MapDatabase {
  /** Creates what is missing, and changes nothing else. */
  open(): Promise<Opened>;
  /** The page after a cursor, which starts as `''`, of all rows or of those that were saved since a time. `maxRows` is a hint. */
  load(after: string, savedSince?: number, maxRows?: number): Promise<Page>;
  /**
   * In one transaction, stores the items unless it has later versions, and sets this member's generation. A database that lacks the
   * previous save may be another cluster's: it stays as it is.
   */
  save(items: readonly StoredItem[], options?: SaveOptions): Promise<Saved>;
  /** Keeps values apart from the maps, for {@link DROPPED_TTL_MS}. */
  saveDropped(batch: string, items: readonly StoredItem[]): Promise<void>;
  /** As {@link load}. */
  loadDropped(batch: string, after: string): Promise<Page>;
  deleteDropped(batch: string): Promise<void>;
  /** Deletes items that expired before a time, and old dropped ones. False if there may be more. */
  prune(expiredBefore: number): Promise<boolean>;
  /** From now on, only this member's secrets open the database. */
  revokeOtherSecrets(): Promise<void>;
  /** Never rejects. */
  close(): Promise<void>;
}
