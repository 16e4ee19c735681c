import { type Runtime, sleep } from '@ml/runtime';
import { type MemoryMaps, memoryMapDatabase } from '../../src/databases/memory-map-database.ts';
import type { MapDatabase } from '../../src/maps/persistence/store.ts';

const LATENCY_MS = 2;
const PAGE = 7;

/** A database in virtual time, with faults. */
export class MemoryStore {
  isDown: boolean = false;
  /** Members whose queries never arrive. */
  readonly cutOff = new Set<string>();
  queries = 0;
  savedItems = 0;
  contents: MemoryMaps = { rows: new Map(), writers: new Map() };
  readonly #runtime: Runtime;
  readonly #id: string;

  constructor(runtime: Runtime, id = 'one') {
    this.#runtime = runtime;
    this.#id = id;
  }

  backup(): MemoryMaps {
    return structuredClone(this.contents);
  }

  openMaps({ member }: { member: string }): MapDatabase {
    const query = async <T>(run: (contents: MemoryMaps, now: number) => T): Promise<T> => {
      await sleep(this.#runtime, LATENCY_MS);
      if (this.isDown || this.cutOff.has(member)) throw new Error('connection refused');
      this.queries += 1;
      return run(this.contents, this.#runtime.clock.unixMs());
    };
    const database = memoryMapDatabase({ id: this.#id, member, pageSize: PAGE, query });
    return {
      ...database,
      save: async (items) => {
        const saved = await database.save(items);
        this.savedItems += items.length;
        return saved;
      },
    };
  }
}
