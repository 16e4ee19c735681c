import { type Runtime, sleep } from '@ml/runtime';
import { rankOf } from '../../src/maps/core/item.ts';
import type { Generation, MapDatabase, StoredItem } from '../../src/maps/persistence/store.ts';

const LATENCY_MS = 2;
const PAGE = 7;

interface Contents {
  readonly rows: Map<string, { item: StoredItem; endsAt: number; savedAt: number }>;
  readonly writers: Map<string, Generation>;
}

/** A database in virtual time, with the rules of the SQL statements. */
export class MemoryStore {
  isDown: boolean = false;
  /** Members whose queries never arrive. */
  readonly cutOff = new Set<string>();
  queries = 0;
  savedItems = 0;
  contents: Contents = { rows: new Map(), writers: new Map() };
  readonly #runtime: Runtime;
  readonly #id: string;

  constructor(runtime: Runtime, id = 'one') {
    this.#runtime = runtime;
    this.#id = id;
  }

  backup(): Contents {
    return structuredClone(this.contents);
  }

  openMaps({ member }: { member: string }): MapDatabase {
    const query = async <T>(run: (contents: Contents, now: number) => T): Promise<T> => {
      await sleep(this.#runtime, LATENCY_MS);
      if (this.isDown || this.cutOff.has(member)) throw new Error('connection refused');
      this.queries += 1;
      return run(this.contents, this.#runtime.clock.unixMs());
    };
    return {
      open: () =>
        query(({ writers }, now) => ({
          id: this.#id,
          idleMs: writers.size ? now - Math.max(...[...writers.values()].map(({ at }) => at)) : 0,
        })),
      load: (after) =>
        query(({ rows }, now) => {
          const live = [...rows].filter(([id, { endsAt }]) => id > after && endsAt > now);
          const page = live.sort(([one], [other]) => (one < other ? -1 : 1)).slice(0, PAGE);
          const items = page.map(([, { item, endsAt }]) => ({ ...item, leftMs: endsAt - now }));
          return { items, next: page.at(-1)?.[0] };
        }),
      save: (items) =>
        query(({ rows, writers }, now) => {
          this.savedItems += items.length;
          for (const item of items) {
            const id = `${item.map}/${item.key}`;
            const old = rows.get(id)?.item;
            const winsTie = (stored: StoredItem) =>
              rankOf(item) >= rankOf(stored) || (item.isTieWinner && rankOf(stored) < Infinity);
            if (!old || item.stamp > old.stamp || (item.stamp === old.stamp && winsTie(old)))
              rows.set(id, { item, endsAt: now + item.leftMs, savedAt: now });
          }
          const before = writers.get(member);
          const after = { count: (before?.count ?? 0) + 1, at: now };
          writers.set(member, after);
          return { before, after };
        }),
      prune: (savedBefore) =>
        query(({ rows }, now) => {
          for (const [id, row] of rows)
            if (row.endsAt < now || row.savedAt < savedBefore) rows.delete(id);
          return true;
        }),
      close: async () => {},
    };
  }
}
