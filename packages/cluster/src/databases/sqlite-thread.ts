/**
 * The program of the thread that runs SQLite, whose calls block on the disk and on other processes. It is text, so that it
 * survives bundlers. It answers each `[statements, values]` with `{ rows }` or `{ error }`, in order, and ends on `null`.
 */
export const SQLITE_THREAD: string = String.raw`
const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
const fs = process.getBuiltinModule('node:fs');
const { dirname } = process.getBuiltinModule('node:path');
const { path, schema } = workerData;
const compiled = new Map();
let database;
let inode;
let isChecked = false;

function close() {
  compiled.clear();
  database?.close();
  database = undefined;
}

function open() {
  const sqlite = process.getBuiltinModule('node:sqlite');
  if (sqlite === undefined) throw new Error('this runtime has no node:sqlite; use Node 26 or newer');
  fs.mkdirSync(dirname(path), { recursive: true });
  // Closing a descriptor of an existing file would drop the locks of this process's other connections.
  if (!fs.existsSync(path)) fs.writeFileSync(path, '', { flag: 'a', mode: 0o600 });
  inode = fs.statSync(path).ino;
  database = new sqlite.DatabaseSync(path);
  // On macOS, only fullfsync reaches the disk.
  database.exec('PRAGMA busy_timeout = 9000; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON');
  if (!isChecked) check();
  // Otherwise a copy of the data key that was sealed with a former secret stays in the free space of its page.
  database.exec('PRAGMA secure_delete = FAST');
  inTransaction(() => {
    database.exec('CREATE TABLE IF NOT EXISTS ml_schemas (name text PRIMARY KEY, version integer NOT NULL)');
    const found = database.prepare('SELECT version FROM ml_schemas WHERE name = ?').get(schema.name);
    if (found === undefined) {
      database.exec(schema.create.join(';'));
      database.prepare('INSERT INTO ml_schemas VALUES (?, ?)').run(schema.name, schema.version);
    } else if (found.version !== schema.version) {
      throw new Error('it has ' + schema.name + ' ' + found.version + ', and this release reads version ' + schema.version + '; upgrade @ml/cluster');
    }
  });
  database.exec('PRAGMA journal_mode = WAL');
}

// Otherwise a damaged page would go unnoticed until a cold start needs it.
function check() {
  const { quick_check: verdict } = database.prepare('PRAGMA quick_check(1)').get();
  if (verdict !== 'ok') throw new Error('database disk image is malformed');
  isChecked = true;
}

function inTransaction(work) {
  database.exec('BEGIN IMMEDIATE');
  const result = work();
  database.exec('COMMIT');
  return result;
}

function run(text, values) {
  if (!compiled.has(text)) {
    const order = [...text.matchAll(/\$(\d)/g)].map(([, at]) => at - 1);
    const statement = database.prepare(text.replace(/\$\d/g, '?'));
    compiled.set(text, { statement, order, hasRows: text.includes(' AS run') });
  }
  const { statement, order, hasRows } = compiled.get(text);
  const bound = order.map((at) => values[at] ?? null);
  if (hasRows) return statement.all(...bound).map((row) => row.run);
  statement.run(...bound);
  return [];
}

parentPort.on('message', (request) => {
  if (request === null) {
    close();
    parentPort.close();
    return;
  }
  const [statements, values] = request;
  try {
    // Writes to a file that was deleted or replaced would be lost.
    if (fs.statSync(path, { throwIfNoEntry: false })?.ino !== inode) {
      close();
      isChecked = false;
    }
    if (database === undefined) open();
    const work = () => statements.flatMap((text) => run(text, values));
    parentPort.postMessage({ rows: statements.length > 1 ? inTransaction(work) : work() });
  } catch (error) {
    // Closing rolls back.
    close();
    parentPort.postMessage({ error: error.message });
  }
});
`;
