import type { Buffer } from 'node:buffer';
import { PLAINTEXT } from '@ml/transport/internal/node';
import { rankOf } from '../maps/core/item.ts';
import {
  type Generation,
  type MapDatabase,
  type MapDatabaseOptions,
  NOT_SAVED,
  type Opened,
  type Page,
  PersistError,
  type Saved,
  type SaveOptions,
  type StoredItem,
} from '../maps/persistence/store.ts';
import type { Database } from './database.ts';
import { DELETE_RANK, droppedLabel, type MapStatements, PRUNE_LIMIT } from './map-statements.ts';
import { DataKey } from './node-data-key.ts';

type Row = readonly [id: string, stamp: number, rank: number, leftMs: number | null, data: string];

/** Sorts after every id. */
const END = '~';
/**
 * No index has the time of a save, so a search for recent rows is a scan. Ids are uniform, and these cut it into parts that
 * stay within the statement timeout, and let saves pass in between.
 */
const SCAN_BOUNDS = [...'37BFJNRVZcgkosw', END];
const PAGE_ROWS = 500;
const LINE_FEED = 0x0a;
const FIRST_SAVE: SaveOptions = { count: 1, previous: 0, hasStopped: false };

/** The maps of one label as sealed rows, in SQLite or PostgreSQL. */
export class SqlMapDatabase implements MapDatabase {
  readonly #database: Database;
  readonly #sql: MapStatements;
  readonly #options: MapDatabaseOptions;
  readonly #secrets: readonly string[];
  #key = new DataKey();
  /**
   * `#copies` are the sealed copies of the data key as last read. `#admitted` are the last copies that covered all of
   * this member's secrets.
   */
  #copies = '';
  #admitted = '';

  constructor(database: Database, sql: MapStatements, options: MapDatabaseOptions) {
    this.#database = database;
    this.#sql = sql;
    this.#options = options;
    this.#secrets = options.secrets.length > 0 ? options.secrets : [PLAINTEXT];
  }

  async open(): Promise<Opened> {
    const { label } = this.#options;
    const offer = [label, this.#key.id, this.#key.wrap(this.#secrets)];
    const rows = await this.#database.transaction(this.#sql.open, offer);
    const [id = '', copies = '', now, idleMs] = fieldsOf(rows, 'key');
    const key = id === this.#key.id ? this.#key : this.#unwrap(copies);
    if (key === undefined) {
      throw new PersistError(
        `the stored maps of the label ${JSON.stringify(label)} were written with another secret than this process has; add that one to the option secret, as in [new, old]`,
      );
    }
    this.#key = key;
    this.#copies = copies;
    const [at, sealed = ''] = fieldsOf(rows, 'checkpoint');
    const text = key.open(sealed);
    const [legacySavedAt] = fieldsOf(rows, 'legacy');
    return {
      id,
      now: Number(now),
      idleMs: idleMs ? Math.max(0, Number(idleMs)) : undefined,
      legacySavedAt: legacySavedAt === undefined ? undefined : Number(legacySavedAt),
      checkpoint: text === undefined ? undefined : { text, at: Number(at) },
      writers: writersOf(rows),
    };
  }

  load(after: string, savedSince = 0, maxRows: number = PAGE_ROWS): Promise<Page> {
    return this.#load(this.#options.label, after, savedSince, maxRows);
  }

  async save(items: readonly StoredItem[], options: SaveOptions = FIRST_SAVE): Promise<Saved> {
    const { count, previous, hasStopped, writersSince, checkpoint } = options;
    const sql = this.#sql;
    // A key comes twice if its tombstone was purged in between.
    const rows = new Map<string, Row>();
    const ties: unknown[] = [];
    for (const item of items) {
      const row = this.#rowOf(item);
      rows.set(row[0], row);
      if (item.isTieWinner) ties.push(row.slice(0, 2));
    }
    const statements = [
      ...(ties.length > 0 ? [sql.dropTies] : []),
      ...(writersSince === undefined ? [] : sql.writers),
      ...(checkpoint === undefined ? [] : [sql.checkpoint]),
      ...sql.save,
    ];
    const results = await this.#database.transaction(statements, [
      this.#options.label,
      this.#key.id,
      this.#options.member,
      JSON.stringify([...rows.values()]),
      JSON.stringify(ties),
      String(hasStopped ? -count : count),
      writersSince?.toString(),
      String(previous),
      checkpoint && this.#key.seal(checkpoint),
    ]);
    const after = generationOf(fieldsOf(results, 'after'));
    const before = generationOf(fieldsOf(results, 'before'));
    if (after === undefined) return { before, after: NOT_SAVED, writers: new Map() };
    this.#copies = fieldsOf(results, 'copies')[0] ?? this.#copies;
    await this.#admitSecrets();
    return { before, after, writers: writersOf(results) };
  }

  async saveDropped(batch: string, items: readonly StoredItem[]): Promise<void> {
    const { label } = this.#options;
    const rows = JSON.stringify(items.map((item) => this.#rowOf(item)));
    const values = [label, this.#key.id, droppedLabel(label, batch), rows];
    await this.#database.transaction(this.#sql.saveDropped, values);
  }

  loadDropped(batch: string, after: string): Promise<Page> {
    return this.#load(droppedLabel(this.#options.label, batch), after, 0, PAGE_ROWS);
  }

  async deleteDropped(batch: string): Promise<void> {
    const label = droppedLabel(this.#options.label, batch);
    await this.#database.transaction([this.#sql.deleteDropped], [label]);
  }

  async prune(expiredBefore: number): Promise<boolean> {
    const values = [this.#options.label, String(expiredBefore)];
    return (await this.#database.transaction(this.#sql.prune, values)).length < PRUNE_LIMIT;
  }

  async revokeOtherSecrets(): Promise<void> {
    const isOwn = (copy: string): boolean => DataKey.unwrap(copy, this.#secrets) !== undefined;
    while (!this.#copies.split(',').every(isOwn)) {
      if (!(await this.#rewrap(this.#key.wrap(this.#secrets), this.#copies))) await this.open();
    }
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  async #load(label: string, after: string, savedSince: number, maxRows: number): Promise<Page> {
    const bound = (savedSince > 0 && SCAN_BOUNDS.find((each) => each > after)) || END;
    const values = [label, after, bound, String(savedSince), String(maxRows)];
    const rows = await this.#database.transaction([this.#sql.load], values);
    let next = bound === END ? undefined : bound;
    const items: StoredItem[] = [];
    const damaged: string[] = [];
    for (const row of rows) {
      const [id = '', leftMs = '', data = ''] = row.split(' ');
      const bytes = this.#key.openBytes(data);
      if (bytes === undefined) damaged.push(id);
      else items.push(itemOf(bytes, leftMs));
      next = id;
    }
    return { items, damaged, next };
  }

  /** Adds a copy of the key for each secret that has none. The other copies stay, because a running cluster may need them. */
  async #admitSecrets(): Promise<void> {
    const copies = this.#copies;
    if (copies === this.#admitted) return;
    const { secretComments = [] } = this.#options;
    const stored = copies.split(',');
    const kept = stored.filter((copy) => DataKey.unwrap(copy, secretComments) === undefined);
    const missing = this.#secrets.filter((secret) => !DataKey.unwrap(kept.join(','), [secret]));
    const wanted = [...kept, ...missing.map((secret) => this.#key.wrap([secret]))].join(',');
    if (wanted === copies || (await this.#rewrap(wanted, copies))) this.#admitted = wanted;
    else {
      await this.open();
      await this.#admitSecrets();
    }
  }

  /** Replaces the sealed copies of the data key. Returns false if another member has changed them meanwhile. */
  async #rewrap(wanted: string, replaced: string): Promise<boolean> {
    const values = [this.#options.label, this.#key.id, wanted, replaced];
    const [stored] = await this.#database.transaction(this.#sql.rewrap, values);
    if (stored === wanted) this.#copies = wanted;
    return stored === wanted;
  }

  #unwrap(copies: string): DataKey | undefined {
    const { secretComments = [] } = this.#options;
    // Release 0.1.0 could take a comment in the option `secret` for a secret. Such a comment opens only a key that has
    // no real secret. Otherwise another cluster whose secret file has the same comment could take the maps over.
    const hasOnlyComments = copies.split(',').every((copy) => DataKey.unwrap(copy, secretComments));
    // Setting the first secret needs no rotation: the stored key is in the clear.
    return DataKey.unwrap(copies, hasOnlyComments ? secretComments : [...this.#secrets, PLAINTEXT]);
  }

  /** The sealed text is a line with `[map, key, stamp, ttlMs]`, and the value unless it is a tombstone. */
  #rowOf(item: StoredItem): Row {
    const { map, key, stamp, ttlMs, json = '', leftMs } = item;
    return [
      this.#key.blind(JSON.stringify([map, key])),
      stamp,
      Math.min(DELETE_RANK, 2 * rankOf(item)),
      Number.isFinite(leftMs) ? Math.ceil(leftMs) : null,
      this.#key.seal(`${JSON.stringify([map, key, stamp, ttlMs])}\n${json}`),
    ];
  }
}

/** The value is decoded on its own. A slice of the row's text would keep all of that on the heap. */
function itemOf(bytes: Buffer, left: string): StoredItem {
  const end = bytes.indexOf(LINE_FEED);
  const [map, key, stamp, ttlMs] = JSON.parse(bytes.toString('utf8', 0, end));
  const leftMs = left === '' ? Number.POSITIVE_INFINITY : Number(left);
  return { map, key, stamp, ttlMs, leftMs, json: bytes.toString('utf8', end + 1) || undefined };
}

/** The words of the first row that starts with `tag`, without the tag. */
function fieldsOf(rows: readonly string[], tag: string): readonly string[] {
  const row = rows.find((each) => each.startsWith(`${tag} `));
  return row?.split(' ').slice(1) ?? [];
}

function generationOf([count, at]: readonly string[]): Generation | undefined {
  if (count === undefined) return undefined;
  return { count: Math.abs(Number(count)), at: Number(at), hasStopped: Number(count) < 0 };
}

function writersOf(rows: readonly string[]): ReadonlyMap<string, Generation> {
  const writers = new Map<string, Generation>();
  for (const row of rows) {
    const [tag, ...fields] = row.split(' ');
    const generation = tag === 'writer' ? generationOf(fields) : undefined;
    // The id of a member can have spaces.
    if (generation !== undefined) writers.set(fields.slice(2).join(' '), generation);
  }
  return writers;
}
