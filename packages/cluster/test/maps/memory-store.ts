import { type Runtime, sleep } from '@ml/runtime';
import { type MemoryMaps, memoryMapDatabase } from '../../src/databases/memory-map-database.ts';
import { type MapDatabase, PersistError } from '../../src/maps/persistence/store.ts';

const LATENCY_MS = 2;

/** `secrets` are those that open it. */
type Contents = MemoryMaps & { id?: string; secrets?: string[] };

/** A database in virtual time, with faults. */
export class MemoryStore {
  isDown: boolean = false;
  /** It answers reads only. */
  isFull: boolean = false;
  /** Members whose queries never arrive. */
  readonly cutOff = new Set<string>();
  queries = 0;
  savedItems = 0;
  loadedItems = 0;
  pageSize = 7;
  contents: Contents = { rows: new Map(), writers: new Map() };
  readonly #runtime: Runtime;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  backup(): Contents {
    return structuredClone(this.contents);
  }

  /** Another database, made from a dump of this one. */
  copy(): MemoryStore {
    const { pageSize } = this;
    return Object.assign(new MemoryStore(this.#runtime), { pageSize, contents: this.backup() });
  }

  openMaps({ member, secrets }: { member: string; secrets: readonly string[] }): MapDatabase {
    const own = secrets.length > 0 ? secrets : ['none'];
    const query = async <T>(run: (contents: MemoryMaps, now: number) => T): Promise<T> => {
      await sleep(this.#runtime, LATENCY_MS);
      if (this.isDown || this.cutOff.has(member)) throw new Error('connection refused');
      this.queries += 1;
      return run(this.contents, this.#runtime.clock.unixMs());
    };
    const database = memoryMapDatabase({ id: 'one', member, pageSize: this.pageSize, query });
    const admit = () => {
      this.contents.secrets = [...new Set([...(this.contents.secrets ?? []), ...own])];
    };
    let hasKey = false;
    return {
      ...database,
      open: async () => {
        const opened = await database.open();
        const { secrets: admitted = own } = this.contents;
        hasKey ||= admitted.some((secret) => secret === 'none' || own.includes(secret));
        if (!hasKey) throw new PersistError('written with another secret');
        this.contents.id ??= `key-of-${member}`;
        return { ...opened, id: this.contents.id };
      },
      load: async (after, savedSince) => {
        const page = await database.load(after, savedSince);
        this.loadedItems += page.items.length;
        return page;
      },
      save: async (items, options) => {
        if (this.isFull) await query(() => Promise.reject(new Error('the disk is full')));
        const saved = await database.save(items, options);
        if (saved.after.count === 0) return saved;
        admit();
        this.savedItems += items.length;
        return saved;
      },
      revokeOtherSecrets: async () => {
        this.contents.secrets = [...own];
      },
    };
  }
}
