import process from 'node:process';
import type { Worker } from 'node:worker_threads';
import { Deferred, errorMessage } from '@ml/runtime';
import { type MapDatabaseOptions, type MapStore, PersistError } from '../maps/persistence/store.ts';
import type { Database, Schema, Values } from './database.ts';
import { mapStatements } from './map-statements.ts';
import { SqlMapDatabase } from './node-map-database.ts';
import { SQLITE_THREAD } from './sqlite-thread.ts';

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/not a database|malformed/, '; restore a backup, or move the file away to start empty'],
  [
    /readonly|unable to open|EACCES|EROFS|ENOTDIR|EEXIST|mkdir/,
    '; it must be a file in a folder that this user can write to',
  ],
  [/disk is full|disk I\/O|ENOSPC/, '; check the disk and its free space'],
];

type Answer = { readonly rows: readonly string[] } | { readonly error: string };

/** Keeps the maps in a SQLite file, which the processes of one machine can share. */
export function sqliteStore(path: string): MapStore {
  const sql = mapStatements('sqlite', (suffix) => `ml_maps${suffix}`);
  return {
    openMaps: (options: MapDatabaseOptions) =>
      new SqlMapDatabase(new Sqlite(path, sql.schema), sql, options),
  };
}

class Sqlite implements Database {
  readonly #path: string;
  readonly #schema: Schema;
  #thread: { readonly worker: Worker; readonly waiting: Deferred<Answer>[] } | undefined;

  constructor(path: string, schema: Schema) {
    this.#path = process.getBuiltinModule('node:path').resolve(path);
    this.#schema = schema;
  }

  async transaction(statements: readonly string[], values: Values): Promise<readonly string[]> {
    const { worker, waiting } = this.#thread ?? this.#start();
    const pending = new Deferred<Answer>();
    waiting.push(pending);
    worker.ref();
    worker.postMessage([statements, values]);
    const answer = await pending.promise;
    if ('rows' in answer) return answer.rows;
    const advice = ADVICE.find(([pattern]) => pattern.test(answer.error))?.[1] ?? '';
    const message = `the SQLite file ${this.#path} cannot be used: ${answer.error}${advice}`;
    throw answer.error.includes('is locked') ? new Error(message) : new PersistError(message);
  }

  async close(): Promise<void> {
    const { worker } = this.#thread ?? {};
    if (worker === undefined) return;
    this.#thread = undefined;
    worker.ref();
    worker.postMessage(null);
    await new Promise((resolve) => worker.once('exit', resolve));
  }

  #start(): { readonly worker: Worker; readonly waiting: Deferred<Answer>[] } {
    const { Worker: Thread } = process.getBuiltinModule('node:worker_threads');
    const { resolve } = process.getBuiltinModule('node:path');
    // The optional driver is a dependency of the program.
    const importers = [resolve(process.argv[1] ?? 'index.js'), resolve('index.js')];
    const workerData = { path: this.#path, schema: this.#schema, importers };
    const worker = new Thread(SQLITE_THREAD, { eval: true, execArgv: [], workerData });
    const thread = { worker, waiting: [] as Deferred<Answer>[] };
    let failure = 'its thread has ended';
    worker.on('message', (answer: Answer) => {
      thread.waiting.shift()?.resolve(answer);
      if (thread.waiting.length === 0 && this.#thread === thread) worker.unref();
    });
    worker.on('error', (error) => {
      failure = errorMessage(error);
    });
    worker.on('exit', () => {
      if (this.#thread === thread) this.#thread = undefined;
      for (const pending of thread.waiting) pending.resolve({ error: failure });
    });
    this.#thread = thread;
    return thread;
  }
}
