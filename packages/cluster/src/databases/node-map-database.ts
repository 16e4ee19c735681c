import { PLAINTEXT } from '@ml/transport/node';
import { rankOf } from '../maps/core/item.ts';
import {
  type Generation,
  type MapDatabase,
  type MapDatabaseOptions,
  PersistError,
  type StoredItem,
} from '../maps/persistence/store.ts';
import type { Database } from './database.ts';
import { DELETE_RANK, type MapStatements, PRUNE_LIMIT } from './map-statements.ts';
import { DataKey } from './node-data-key.ts';

type Row = readonly [id: string, stamp: number, rank: number, leftMs: number | null, data: string];

/** The maps of one label as sealed rows, in SQLite or PostgreSQL. */
export class SqlMapDatabase implements MapDatabase {
  readonly #database: Database;
  readonly #sql: MapStatements;
  readonly #options: MapDatabaseOptions;
  readonly #secrets: readonly string[];
  #key = new DataKey();
  #generation = 0;

  constructor(database: Database, sql: MapStatements, options: MapDatabaseOptions) {
    this.#database = database;
    this.#sql = sql;
    this.#options = options;
    this.#secrets = options.secrets.length > 0 ? options.secrets : [PLAINTEXT];
  }

  async open(): ReturnType<MapDatabase['open']> {
    const { label } = this.#options;
    const secrets = this.#secrets;
    const offer = (): string[] => [label, this.#key.id, this.#key.wrap(secrets)];
    const [row = ''] = await this.#database.transaction(this.#sql.open, offer());
    const [id = '', copies = '', idleMs] = row.split(' ');
    const key = id === this.#key.id ? this.#key : this.#unwrap(copies);
    if (key === undefined) {
      throw new PersistError(
        `the stored maps of the label ${JSON.stringify(label)} were written with another secret than this process has; add that one to the option secret, as in [new, old]`,
      );
    }
    this.#key = key;
    await this.#database.transaction([this.#sql.rewrap], offer());
    return { id, idleMs: Number(idleMs) < 0 ? undefined : Number(idleMs) };
  }

  async load(after: string): ReturnType<MapDatabase['load']> {
    const rows = await this.#database.transaction([this.#sql.load], [this.#options.label, after]);
    return { items: rows.map((row) => this.#itemOf(row)), next: rows.at(-1)?.split(' ', 1)[0] };
  }

  async save(items: readonly StoredItem[]): ReturnType<MapDatabase['save']> {
    const { label, member } = this.#options;
    const { save, dropTies } = this.#sql;
    // A key comes twice if its tombstone was purged in between.
    const rows = new Map<string, Row>();
    const ties: unknown[] = [];
    for (const item of items) {
      const row = this.#rowOf(item);
      rows.set(row[0], row);
      if (item.isTieWinner) ties.push(row.slice(0, 2));
    }
    const results = await this.#database.transaction(ties.length > 0 ? [dropTies, ...save] : save, [
      label,
      this.#key.id,
      member,
      JSON.stringify([...rows.values()]),
      JSON.stringify(ties),
    ]);
    const [before, after] = [generationOf(results, 'before'), generationOf(results, 'after')];
    // The database was emptied or restored: its key, or the copies of that, are not the current ones.
    if (after === undefined || after.count <= this.#generation) await this.open();
    if (after === undefined) return await this.save(items);
    this.#generation = after.count;
    return { before, after };
  }

  async prune(savedBefore: number): Promise<boolean> {
    const values = [this.#options.label, String(savedBefore)];
    return (await this.#database.transaction(this.#sql.prune, values)).length < PRUNE_LIMIT;
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  #unwrap(copies: string): DataKey | undefined {
    const { secretComments = [] } = this.#options;
    // A comment opens only a key that has no real secret. Otherwise a cluster with the same template could take the maps over.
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

  #itemOf(row: string): StoredItem {
    const [id, left, data = ''] = row.split(' ');
    const text = this.#key.open(data);
    if (text === undefined) {
      throw new PersistError(
        `the stored item with the id ${JSON.stringify(id)} is damaged; restore a backup, or delete that row`,
      );
    }
    const end = text.indexOf('\n');
    const [map, key, stamp, ttlMs] = JSON.parse(text.slice(0, end));
    const leftMs = Number(left) < 0 ? Number.POSITIVE_INFINITY : Number(left);
    return { map, key, stamp, ttlMs, leftMs, json: text.slice(end + 1) || undefined };
  }
}

function generationOf(results: readonly string[], when: string): Generation | undefined {
  const [, count, at] = results.find((row) => row.startsWith(when))?.split(' ') ?? [];
  return count === undefined ? undefined : { count: Number(count), at: Number(at) };
}
