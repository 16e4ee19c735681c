import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { types } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { compileFunction, runInNewContext } from 'node:vm';
import type * as Pglite from '@electric-sql/pglite';
import { type Random, seededRandom } from '@ml/runtime';
import { SimUsageError } from '../../../errors.ts';
import { dateClass } from '../builtins/clocks.ts';
import { IMPORT_CALL, rewriteImportCalls } from '../modules/esm-syntax.ts';
import { realm, realRequire } from '../node-realm.ts';
import { ANSWER_FILE, QUESTION_CODE, type Question, replacements } from './functions.ts';
import { fieldsOf, type Message, MessageReader, typeOf } from './protocol.ts';

/** PostgreSQL's one session. */
export interface Engine {
  /** Runs frontend messages, and returns the backend's. `answer` serves the functions that the simulator has replaced. */
  run(messages: readonly Message[], answer: (question: Question) => string): readonly Message[];
  /** Frees its memory, although its simulation is kept for a report. */
  release(): void;
}

/** All that a database takes from outside. */
export interface Surroundings {
  unixMs(): number;
  readonly random: Random;
}

type Create = (surroundings: Surroundings, dataDir?: Blob) => Promise<Pglite.PGlite>;

const PACKAGE = '@electric-sql/pglite';
/** Those that `CREATE EXTENSION` finds. */
const EXTENSIONS = [
  ...['btree_gin', 'btree_gist', 'citext', 'cube', 'earthdistance', 'fuzzystrmatch', 'hstore'],
  ...['intarray', 'ltree', 'pg_trgm', 'pgcrypto', 'tablefunc', 'unaccent', 'uuid_ossp'],
];
/** The clock of `initdb`. It is before any simulation, and the same for all. */
const INITDB_UNIX_MS = Date.UTC(2000, 0, 2);

/** Compiling PostgreSQL and running `initdb` take seconds, so they happen once for all simulations. */
let template: Promise<{ readonly create: Create; readonly dataDir: Blob }> | undefined;

/**
 * A new, empty database.
 * @param project a folder that may have PGlite installed
 * @param onCrash hears of an error after which the database answers nothing more
 * @throws {SimUsageError} if PGlite is not installed
 */
export async function openEngine(
  surroundings: Surroundings,
  project: string,
  onCrash: (error: Error) => void,
): Promise<Engine> {
  template ??= createTemplate(entryPoint(project));
  const { create, dataDir } = await template;
  await collectGarbage();
  let open: Pglite.PGlite | undefined = await create(surroundings, dataDir);
  let hasCrashed = false;
  watchCrashes(open, (cause) => {
    hasCrashed = true;
    const text = `the simulated PostgreSQL has crashed (${cause.message}): look for endless recursion in a function or trigger, or for deeply nested SQL`;
    onCrash(new SimUsageError(text, { cause }));
  });
  return {
    release() {
      open = undefined;
    },
    run(messages, answer) {
      const database = open;
      if (database === undefined)
        throw new SimUsageError('this simulation is over: its search has gone on to the next');
      if (hasCrashed) return [];
      const reader = new MessageReader();
      const output: Message[] = [];
      const onRawData = (bytes: Uint8Array): void => {
        reader.push(Buffer.from(bytes));
        for (let next = reader.next(); typeof next === 'object'; next = reader.next()) {
          const { C: code, M: text = '' } = typeOf(next) === 'N' ? fieldsOf(next) : {};
          if (code !== QUESTION_CODE) output.push(next);
          else database.Module.FS.writeFile(ANSWER_FILE, answer(JSON.parse(text)));
        }
      };
      // Without syncToFs, it has done all its work when it returns.
      void database.execProtocolRawStream(Buffer.concat(messages), { syncToFs: false, onRawData });
      return hasCrashed ? [] : output;
    },
  };
}

/** PGlite swallows a stack overflow or a trap of its WebAssembly, and then gives empty results or none. */
function watchCrashes({ Module }: Pglite.PGlite, onCrash: (error: Error) => void): void {
  const step = Module._PostgresMainLoopOnce;
  Module._PostgresMainLoopOnce = () => {
    try {
      step();
    } catch (error) {
      // An ordinary SQL error unwinds the stack too, but not with an Error.
      if (types.isNativeError(error)) onCrash(error);
      throw error;
    }
  };
}

/** V8 would let the databases of earlier simulations pile up to over 1 GiB, because they are outside its heap. */
async function collectGarbage(): Promise<void> {
  // The HTTP parsers of a simulation that has just ended are closed in an immediate.
  await setImmediate();
  if (realm.gc !== undefined) return realm.gc();
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  setFlagsFromString('--no-expose-gc');
  collect();
}

function entryPoint(project: string): string {
  try {
    return realRequire.resolve(PACKAGE, { paths: [project, import.meta.dirname] });
  } catch (cause) {
    const text = `the simulated PostgreSQL needs PGlite: run npm install --save-dev ${PACKAGE}`;
    throw new SimUsageError(text, { cause });
  }
}

async function createTemplate(entry: string): Promise<{ create: Create; dataDir: Blob }> {
  const create = await creator(entry);
  const database = await create({ unixMs: () => INITDB_UNIX_MS, random: seededRandom(0) });
  await database.exec(replacements().join(';\n'));
  return { create, dataDir: await database.dumpDataDir('none') };
}

/** PGlite takes no clock and no random numbers, so its code is evaluated for each database with those globals replaced. */
async function creator(entry: string): Promise<Create> {
  const folder = dirname(entry);
  const globals = ['Date', 'performance', 'setTimeout', 'clearTimeout'];
  const evaluate = compileFunction(
    rewriteImportCalls(readFileSync(entry, 'utf8')),
    ['module', 'exports', 'require', IMPORT_CALL, '__filename', '__dirname', ...globals],
    { filename: entry },
  );
  const options = {
    pgliteWasmModule: await Reflect.get(realm, 'WebAssembly').compile(
      readFileSync(join(folder, 'pglite.wasm')),
    ),
    fsBundle: new realm.Blob([readFileSync(join(folder, 'pglite.data'))]),
    initDbStartParams: ['--wal-segsize=1', '--set=shared_buffers=16MB', '--set=max_wal_size=32MB'],
    extensions: Object.fromEntries(
      EXTENSIONS.map((name) => [name, realRequire(join(folder, `contrib/${name}.cjs`))[name]]),
    ),
  };
  return async ({ unixMs, random }, dataDir) => {
    const randomFillSync = (view: Uint8Array): void => view.set(random.bytes(view.length));
    const require = (name: string): unknown => {
      if (name === 'node:crypto') return { randomFillSync };
      return name === 'node:module' ? { createRequire: () => require } : realRequire(name);
    };
    const module = { exports: {} };
    // PostgreSQL's timers are for timeouts, and a statement takes no virtual time.
    const never = (): void => {};
    evaluate(
      ...[module, module.exports, require, async (name: string) => require(name), entry, folder],
      ...[dateClass({ unixMs }, realm.Date), { now: unixMs }, never, never],
    );
    const { PGlite } = module.exports as typeof Pglite; // it has just been evaluated
    return await PGlite.create({ ...options, ...(dataDir && { loadDataDir: dataDir }) });
  };
}
