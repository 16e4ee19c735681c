import { rankOf } from '../maps/core/item.ts';
import type { Generation, MapDatabase, StoredItem } from '../maps/persistence/store.ts';

/** The maps of one label in {@link memoryMapDatabase}. */
export interface MemoryMaps {
  readonly rows: Map<string, Row>;
  readonly writers: Map<string, Generation>;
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
  return {
    open: () =>
      query(({ writers }, now) => {
        const savedAt = [...writers.values()].map(({ at }) => at);
        return { id, idleMs: savedAt.length > 0 ? now - Math.max(...savedAt) : undefined };
      }),
    load: (after) =>
      query(({ rows }, now) => {
        const live = [...rows].filter(([key, { endsAt }]) => key > after && endsAt > now);
        const page = live.sort(([one], [other]) => (one < other ? -1 : 1)).slice(0, pageSize);
        const items = page.map(([, { item, endsAt }]) => ({ ...item, leftMs: endsAt - now }));
        return { items, next: page.length === pageSize ? page.at(-1)?.[0] : undefined };
      }),
    save: (items) =>
      query(({ rows, writers }, now) => {
        for (const item of items) {
          const key = JSON.stringify([item.map, item.key]);
          const old = rows.get(key)?.item;
          if (old === undefined || replaces(item, old))
            rows.set(key, { item, endsAt: now + item.leftMs, savedAt: now });
        }
        const before = writers.get(member);
        const after = { count: (before?.count ?? 0) + 1, at: now };
        writers.set(member, after);
        return { before, after };
      }),
    prune: (savedBefore) =>
      query(({ rows }, now) => {
        for (const [key, { endsAt, savedAt }] of rows)
          if (endsAt < now || savedAt < savedBefore) rows.delete(key);
        return true;
      }),
    close: async () => {},
  };
}

function replaces(item: StoredItem, old: StoredItem): boolean {
  if (item.stamp !== old.stamp) return item.stamp > old.stamp;
  return rankOf(item) >= rankOf(old) || (item.isTieWinner === true && Number.isFinite(rankOf(old)));
}
