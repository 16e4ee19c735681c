import { sleep } from '@ml/runtime';
import { deletedAccordingTo, type History } from '../core/history.ts';
import { type Item, supersedes } from '../core/item.ts';
import type { Entry } from '../core/table.ts';
import { paceLoad } from '../pace.ts';
import type { Checkpoint } from './checkpoint.ts';
import { Dropped, type Store } from './dropped.ts';
import type { Survey } from './lineage-rules.ts';
import { type Page, PersistError, type StoredItem } from './store.ts';

const ENTRIES_PER_TURN = 5000;
/**
 * The rows in a page when the heap is nearly full. A page of the usual size would then cause several major garbage
 * collections in a row.
 */
const TIGHT_PAGE_ROWS = 50;

interface ReaderOptions extends Store {
  readonly covers: (map: string) => boolean;
}

/** What {@link Reader.reconcile} compares. */
export interface Sides {
  /** The history of the table. */
  readonly history: History;
  readonly checkpoint: Checkpoint;
  /** For how long nobody has used the database. */
  readonly idleMs: number;
  /** Names the values that this comparison drops. */
  readonly batch: string;
  /** False if the database has been replaced since `checkpoint` was read. */
  readonly isIntact: () => Promise<boolean>;
  /** Whether a damaged row is an error. Otherwise the table is a copy of a running member's, and stands in for it. */
  readonly needsEveryRow: boolean;
}

/** What {@link Reader.reconcile} has found. */
export interface Outcome {
  /** Rows that have changed the table. */
  loaded: number;
  /** Values of one side that the other had deleted, or whose map was void. */
  deleted: number;
  latestStamp: number;
}

/** Brings rows from the database into the table. */
export class Reader {
  readonly #options: ReaderOptions;
  #isMerging: boolean = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  /** Whether the change of the table that is being reported comes from the database. */
  get isMerging(): boolean {
    return this.#isMerging;
  }

  /** Merges the rows that were saved since a time. @throws {PersistError} when they do not fit */
  async readSince(time: number): Promise<void> {
    const { members } = this.#options.context;
    await this.#scan(Math.max(1, time), (row, now) => {
      // Advance the write clock, so that a later write of this member wins. The row's writer may never have sent this
      // member its clock.
      if (this.#merge(this.#itemOf(row, now))) members.writeClock.observe(row.stamp);
    });
  }

  /** Reads every row, and changes nothing. */
  async survey(): Promise<Survey> {
    const survey: Survey = { shared: 0, different: 0, unseen: 0 };
    await this.#scan(0, (row, now) => {
      const item = this.#itemOf(row, now);
      const known = this.#options.table.get(row.map, row.key);
      const kind = known?.stamp === row.stamp && known.json === item.json ? 'shared' : 'different';
      survey[kind] = Math.max(survey[kind], row.stamp);
      if (known === undefined ? item.json !== undefined : supersedes(item, known))
        survey.unseen = Math.max(survey.unseen, row.stamp);
    });
    return survey;
  }

  /**
   * Reads every row, and makes the table and the database equal, once the writer's queue is flushed. Of two versions the
   * later one wins. A value that only one side has is copied, unless the other side's history shows that it was deleted.
   * Undefined if the database was replaced meanwhile.
   * @throws {PersistError} when the rows do not fit, or one is damaged
   */
  async reconcile(sides: Sides): Promise<Outcome | undefined> {
    const { table, writer, covers } = this.#options;
    const { history, checkpoint, idleMs } = sides;
    const voidMaps = new Set(checkpoint.voidMaps);
    const isDeletedHere = deletedAccordingTo(history, checkpoint.history);
    const isDeletedThere = deletedAccordingTo(checkpoint.history, history);
    const outcome: Outcome = { loaded: 0, deleted: 0, latestStamp: 0 };
    using dropped = new Dropped(this.#options, sides.batch, (item) => this.#delete(item));
    const unsaved = new Set<Entry>();
    const maps = table.sizes().filter(({ name }) => covers(name));
    for (const { name } of maps)
      await this.#each(table.entriesOf(name), (entry) => unsaved.add(entry));

    const compare = (row: StoredItem, now: number): void => {
      const item = this.#itemOf(row, now);
      const known = table.get(row.map, row.key);
      outcome.latestStamp = Math.max(outcome.latestStamp, row.stamp);
      // Treat an older tombstone like a missing row: the table's value stays in `unsaved`, and is judged below.
      if (known !== undefined && item.json === undefined && supersedes(known, item)) return;
      if (known !== undefined) unsaved.delete(known);
      const isNewValue =
        item.json !== undefined && (known === undefined || supersedes(item, known));
      const isLone = known?.json === undefined;
      if (isNewValue && (voidMaps.has(row.map) || (isLone && isDeletedHere(row.stamp)))) {
        dropped.add(item);
        outcome.deleted += 1;
      } else if (known !== undefined && supersedes(known, item)) {
        if (known.stamp === row.stamp && known.json !== undefined) writer.noteTie(known);
        writer.queue.add(known);
      } else if (item.endsAt <= now && (known !== undefined || item.endsAt > now - idleMs)) {
        // Keep the tombstone. It still has to reach the other copies, so the cluster's downtime does not count towards
        // its TTL.
        this.#delete(item);
      } else if (this.#merge(item)) outcome.loaded += 1;
    };
    const damaged = await this.#scan(0, compare, () => dropped.flush());
    // Give up if the database was replaced during the scan, or the rows that a restore has removed would count as
    // deleted.
    if (!(await sides.isIntact())) return undefined;
    if (damaged.length > 0) this.#onDamage(damaged, sides.needsEveryRow);

    const isWitness = (map: string): boolean => damaged.length === 0 && !voidMaps.has(map);
    await this.#each(unsaved, (entry) => {
      // The set shrinks as the queue grows. A full heap has no room for both.
      unsaved.delete(entry);
      if (entry.json !== undefined && isDeletedThere(entry.stamp) && isWitness(entry.map)) {
        dropped.add(entry);
        outcome.deleted += 1;
      } else writer.queue.add(entry);
    });
    await dropped.flush();
    return outcome;
  }

  /** Returns the ids of damaged rows. */
  async #scan(
    savedSince: number,
    visit: (row: StoredItem, now: number) => void,
    afterPage?: () => Promise<void>,
  ): Promise<readonly string[]> {
    const { context, database, writer, covers } = this.#options;
    const damaged: string[] = [];
    const load = (after: string): Promise<Page> =>
      writer.query(() =>
        database.load(after, savedSince, context.memory.isTight ? TIGHT_PAGE_ROWS : undefined),
      );
    for (let next: Promise<Page> | undefined = load(''); next !== undefined;) {
      const startedAt = context.runtime.clock.now();
      const page: Page = await next;
      // The database reads the next page while this one is merged.
      next = page.next === undefined ? undefined : load(page.next);
      next?.catch((_awaitedUnlessThisPageFails) => {});
      const now = context.runtime.clock.now();
      for (const row of page.items) if (covers(row.map)) visit(row, now);
      damaged.push(...page.damaged);
      await afterPage?.();
      // Wait for the next page first, or it would be decrypted during the pause that is meant for the garbage
      // collector.
      await next;
      await paceLoad(context, startedAt);
    }
    return damaged;
  }

  /** As in the table, a value that has expired is a tombstone. */
  #itemOf({ map, key, stamp, json, ttlMs, leftMs }: StoredItem, now: number): Item {
    if (json === undefined || leftMs > 0)
      return { map, key, stamp, json, ttlMs, endsAt: now + leftMs };
    return this.#options.table.tombstone({ map, key }, stamp, now + leftMs, ttlMs);
  }

  /** False if the table has that version or a later one. @throws {PersistError} when the memory budget is used up */
  #merge(item: Item): boolean {
    const { context, table } = this.#options;
    const { refused } = table;
    this.#isMerging = true;
    const entry = table.merge(item);
    this.#isMerging = false;
    if (table.refused === refused) return entry !== undefined;
    throw new PersistError(
      `the stored maps do not fit memory.maxBytes, which is ${context.memory.settings.maxBytes}, or the free heap; raise the heap limit or that option, or list a map in persist.exclude`,
    );
  }

  /** Writes a new tombstone for a version. It keeps the stamp, so that any later write beats it. */
  #delete(item: Item): void {
    const { context, table, writer } = this.#options;
    const ttlMs = item.json === undefined ? item.ttlMs : 0;
    this.#isMerging = true;
    const entry = table.merge(
      table.tombstone(item, item.stamp, context.runtime.clock.now(), ttlMs),
    );
    this.#isMerging = false;
    if (entry !== undefined) writer.queue.add(entry);
  }

  #onDamage(ids: readonly string[], isFatal: boolean): void {
    const [id] = ids;
    if (isFatal) {
      throw new PersistError(
        `the stored item with the id ${JSON.stringify(id)} is damaged; restore a backup, or delete that row`,
      );
    }
    this.#options.context.runtime.log.error(
      { rows: ids.length, id },
      'the store of maps has damaged rows: saving the items again from memory',
    );
  }

  async #each(entries: Iterable<Entry>, visit: (entry: Entry) => void): Promise<void> {
    const { runtime, signal } = this.#options.context;
    let count = 0;
    for (const entry of entries) {
      visit(entry);
      count += 1;
      if (count % ENTRIES_PER_TURN === 0) await sleep(runtime, 0, { signal });
    }
  }
}
