import { rankOf } from '../maps/core/item.ts';
import {
  DROPPED_TTL_MS,
  FIRST_GENERATION,
  type Generation,
  type MapDatabase,
  NOT_SAVED,
  type Opened,
  type Page,
  type StoredItem,
} from '../maps/persistence/store.ts';

/** The maps of one label in {@link memoryMapDatabase}. */
export interface MemoryMaps {
  readonly rows: Map<string, Row>;
  readonly writers: Map<string, Generation>;
  checkpoint?: Opened['checkpoint'];
  /** By batch. */
  dropped?: Map<string, Map<string, Row>>;
}

interface Row {
  readonly item: StoredItem;
  readonly endsAt: number;
  readonly savedAt: number;
}

interface MemoryMapDatabaseOptions {
  /** Of the database. */
  readonly id: string;
  readonly member: string;
  readonly pageSize: number;
  /** Runs a statement, with the latency and the faults that the caller wants. `now` is the database's clock. */
  readonly query: <T>(run: (maps: MemoryMaps, now: number) => T) => Promise<T>;
}

/** For simulations: a database of the option `persist` in memory, with the rules of the SQL statements. */
export function memoryMapDatabase(options: MemoryMapDatabaseOptions): MapDatabase {
  const { id, member, pageSize, query } = options;
  const pageOf = (rows: Iterable<[string, Row]>, after: string, now: number): Page => {
    const left = [...rows].filter(([key]) => key > after);
    const page = left.sort(([one], [other]) => (one < other ? -1 : 1)).slice(0, pageSize);
    const items = page.map(([, { item, endsAt }]) => ({ ...item, leftMs: endsAt - now }));
    return { items, damaged: [], next: page.length === pageSize ? page.at(-1)?.[0] : undefined };
  };
  return {
    open: () =>
      query(({ writers, checkpoint }, now) => {
        const saves = [...writers.values()].sort((one, other) => one.at - other.at);
        const last = saves.at(-1);
        const legacySavedAt = saves.findLast(({ count }) => count < FIRST_GENERATION)?.at;
        return {
          id,
          now,
          idleMs: last && now - last.at,
          legacySavedAt,
          checkpoint,
          writers: new Map(writers),
        };
      }),
    load: (after, savedSince = 0) =>
      query(({ rows }, now) =>
        pageOf(
          [...rows].filter(([, { savedAt }]) => savedAt >= savedSince),
          after,
          now,
        ),
      ),
    save: (items, save) =>
      query((maps, now) => {
        const { rows, writers } = maps;
        const before = writers.get(member);
        const found = before?.count ?? 0;
        const { count = found + 1, previous = 0, hasStopped = false } = save ?? {};
        const { checkpoint, writersSince = Number.POSITIVE_INFINITY } = save ?? {};
        if (found < previous) return { before, after: NOT_SAVED, writers: new Map() };
        upsert(rows, items, now);
        if (checkpoint !== undefined) maps.checkpoint = { text: checkpoint, at: now };
        const after = { count, at: now, hasStopped };
        writers.set(member, after);
        const others = [...writers].filter(
          ([other, { at }]) => other !== member && at >= writersSince,
        );
        return { before, after, writers: new Map(others) };
      }),
    saveDropped: (batch, items) =>
      query((maps, now) => {
        maps.dropped ??= new Map();
        const rows = maps.dropped.get(batch) ?? new Map();
        maps.dropped.set(batch, rows);
        upsert(rows, items, now);
      }),
    loadDropped: (batch, after) =>
      query(({ dropped }, now) => pageOf(dropped?.get(batch) ?? [], after, now)),
    deleteDropped: (batch) => query(({ dropped }) => void dropped?.delete(batch)),
    prune: (expiredBefore) =>
      query(({ rows, dropped }, now) => {
        for (const batch of dropped?.values() ?? [])
          for (const [key, { savedAt }] of batch)
            if (savedAt < now - DROPPED_TTL_MS) batch.delete(key);
        for (const [key, { endsAt }] of rows) if (endsAt < expiredBefore) rows.delete(key);
        return true;
      }),
    revokeOtherSecrets: async () => {},
    close: async () => {},
  };
}

function upsert(rows: Map<string, Row>, items: readonly StoredItem[], now: number): void {
  for (const item of items) {
    const key = JSON.stringify([item.map, item.key]);
    const old = rows.get(key)?.item;
    if (old === undefined || replaces(item, old))
      rows.set(key, { item, endsAt: now + item.leftMs, savedAt: now });
  }
}

function replaces(item: StoredItem, old: StoredItem): boolean {
  if (item.stamp !== old.stamp) return item.stamp > old.stamp;
  return rankOf(item) >= rankOf(old) || (item.isTieWinner === true && Number.isFinite(rankOf(old)));
}
