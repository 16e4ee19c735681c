import { isRecord } from '@ml/runtime';
import type { SimProcess } from './process.ts';

const QUERY_MS = 2;

/** What this file needs to know of `StoredItem` in `@ml/cluster`. */
interface Item {
  readonly map: string;
  readonly key: string;
  readonly stamp: number;
  readonly json: string | undefined;
  readonly ttlMs: number;
  readonly leftMs: number;
  readonly isTieWinner?: boolean;
}

/** The maps of one label in one database. */
interface Contents {
  readonly rows: Map<string, { readonly item: Item; readonly savedAt: number }>;
  readonly generations: Map<string, { readonly count: number; readonly at: number }>;
}

/**
 * Stands in for the databases of the option `persist`, which need a thread or a server: a path names a file on the process's
 * machine, and any other store is one database for all. They never fail.
 */
export class MapStores {
  readonly #contents = new Map<string, Contents>();

  /** The options of `joinCluster()` with a simulated store. Wrong ones stay, for that to refuse. */
  replaceIn(options: unknown, owner: SimProcess): unknown {
    const persist: unknown = Object(options).persist;
    const long = isRecord(persist) && 'store' in persist ? persist : { store: persist };
    const { store } = long;
    const isPath = typeof store === 'string' && store !== '';
    if (!isPath && typeof Object(store).openMaps !== 'function') return options;
    const place = isPath ? [owner.machine.name, store] : [];
    const openMaps = ({ label, member }: Record<'label' | 'member', string>): object =>
      this.#open(JSON.stringify([label, ...place]), member, owner);
    return { ...Object(options), persist: { ...long, store: { openMaps } } };
  }

  /** A `MapDatabase` of `@ml/cluster`. */
  #open(id: string, member: string, owner: SimProcess): object {
    const contents: Contents = this.#contents.get(id) ?? {
      rows: new Map(),
      generations: new Map(),
    };
    const { rows, generations } = contents;
    this.#contents.set(id, contents);
    const query = <T>(run: (now: number) => T): Promise<T> =>
      new Promise((resolve) => owner.complete(QUERY_MS, () => resolve(run(owner.scheduler.now))));
    const load = (now: number): Item[] =>
      [...rows.values()]
        .map(({ item, savedAt }) => ({ ...item, leftMs: item.leftMs - (now - savedAt) }))
        .filter(({ leftMs }) => leftMs > 0);
    const save = (items: readonly Item[], now: number): object => {
      for (const item of items) {
        const key = JSON.stringify([item.map, item.key]);
        const old = rows.get(key)?.item;
        if (old === undefined || replaces(item, old)) rows.set(key, { item, savedAt: now });
      }
      const before = generations.get(member);
      const after = { count: (before?.count ?? 0) + 1, at: now };
      generations.set(member, after);
      return { before, after };
    };
    const prune = (now: number): true => {
      for (const [key, { item, savedAt }] of rows)
        if (savedAt + item.leftMs < now) rows.delete(key);
      return true;
    };
    return {
      open: () => query(() => ({ id, idleMs: undefined })),
      load: () => query((now) => ({ items: load(now), next: undefined })),
      save: (items: readonly Item[]) => query((now) => save(items, now)),
      prune: () => query(prune),
      close: async () => {},
    };
  }
}

/** At one stamp a delete wins, then the longer TTL. */
function replaces(item: Item, old: Item): boolean {
  if (item.stamp !== old.stamp) return item.stamp > old.stamp;
  const isDelete = ({ json, ttlMs }: Item): boolean => json === undefined && ttlMs === 0;
  return (
    isDelete(item) || (!isDelete(old) && (item.isTieWinner === true || item.ttlMs >= old.ttlMs))
  );
}
