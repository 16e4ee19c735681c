import type { Effects } from './effects.ts';
import type { Question } from './functions.ts';
import { type Role, SUPERUSER } from './logins.ts';
import type { Engine } from './node-pglite.ts';
import { columnsOf, fieldsOf, type Message, message, typeOf } from './protocol.ts';
import type { Session, Settings } from './session.ts';
import { literal, quoteName } from './sql.ts';

const SYNC = message('S');
/** Fails the current transaction in any state of the protocol. */
const FAIL = [message('P', '', 'fail', Buffer.alloc(2)), SYNC];
/** They come last, because they can take away the right to change the others. */
const IDENTITY = ['session_authorization', 'role'];
/** PGlite's own RESET SESSION AUTHORIZATION has no effect. */
const RESET = 'SET SESSION AUTHORIZATION postgres; RESET ROLE; RESET ALL';

const TEMPORARY = `
  SELECT relname::text FROM pg_catalog.pg_class WHERE relnamespace = pg_catalog.pg_my_temp_schema()
  UNION ALL SELECT name FROM pg_catalog.pg_cursors WHERE is_holdable`;
const ROLES = `
  SELECT rolname, rolsuper, rolcanlogin, rolconnlimit, datconnlimit, pg_catalog.to_json(ARRAY(
    SELECT pg_catalog.unnest(setconfig) FROM pg_catalog.pg_db_role_setting
    WHERE setrole IN (0, roles.oid) ORDER BY setrole, setdatabase
  )) FROM pg_catalog.pg_roles AS roles, pg_catalog.pg_database
  WHERE datname = pg_catalog.current_database() AND rolname !~ '^pg_'`;

/** PGlite's one session, made to look like that of whichever connection uses it. Sessions change only between transactions. */
export class SharedBackend {
  /** A copy of the catalog, because a client can connect while another's transaction has the engine. */
  roles: ReadonlyMap<string, Role> = new Map([[SUPERUSER.name, SUPERUSER]]);
  readonly #engine: Engine;
  readonly #customSettings = new Set<string>();
  #current: Session | undefined;
  /** The statement that gave the engine its present settings. Undefined if they have changed since. */
  #applied: string | undefined;
  #hasChanged: boolean = false;
  /** Whether a function exists that can change the session, so that any statement may. */
  #canAlwaysChange: boolean = false;
  #ownsSequences: boolean = false;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Gives the engine the state of a session. Returns the fields of the error if one of its settings is invalid. */
  enter(session: Session): Readonly<Record<string, string>> | undefined {
    if (session !== this.#current) {
      this.#dropTemporary();
      this.#current = session;
      this.#ownsSequences = false;
    }
    const wanted = restoring(session.settings);
    const error =
      wanted === this.#applied ? undefined : this.#run(message('Q', wanted)).find(isError);
    if (error !== undefined) return fieldsOf(error);
    this.#applied = wanted;
    if (session.prepared.areLost) {
      for (const definition of session.prepared.definitions) this.#run(definition, SYNC);
      session.prepared.areLost = false;
    }
    return undefined;
  }

  /** Why the current session cannot run a statement; undefined if it can. */
  obstacleTo({ sql, unsupported, readsSequence, advancesSequence }: Effects): string | undefined {
    this.#ownsSequences ||= advancesSequence;
    if (readsSequence && !this.#ownsSequences) {
      return 'currval() or lastval() after another connection has run a statement';
    }
    for (const name of this.#current?.droppedTemporary ?? []) {
      if (
        !sql
          .toLowerCase()
          .split(/[^\w$]+/)
          .includes(name.toLowerCase())
      )
        continue;
      return `the temporary table or cursor ${name} after another connection has run a statement`;
    }
    return unsupported;
  }

  /** Runs a client's messages. */
  run(
    messages: readonly Message[],
    executed: readonly Effects[],
    answer: (question: Question) => string,
  ): readonly Message[] {
    for (const { changesSession, definesSessionChange, customSettings } of executed) {
      this.#hasChanged ||= changesSession;
      this.#canAlwaysChange ||= definesSessionChange;
      for (const name of customSettings) this.#customSettings.add(name);
    }
    return this.#engine.run(messages, answer);
  }

  /** `set_config()` has changed a setting of the session. */
  noteSetting(name: string): void {
    this.#hasChanged = true;
    if (name.includes('.')) this.#customSettings.add(name);
  }

  /** Saves what the transaction that has just ended has changed in its session. */
  leave(session: Session): void {
    if (!this.#hasChanged && !this.#canAlwaysChange) return;
    this.#hasChanged = false;
    const others = [...this.#customSettings, ...IDENTITY].map(literal).join();
    const changed = this.#rows(`
      SELECT name, pg_catalog.current_setting(name, true) FROM (
        SELECT name FROM pg_catalog.pg_settings WHERE source = 'session' AND name !~ '^transaction_(iso|read|def)'
        UNION ALL SELECT pg_catalog.unnest(ARRAY[${others}])
      ) AS names`)
      .map(([name = '', value = '']) => [name.toLowerCase(), value] as const)
      .filter(([name, value]) => value !== '' || !(name.includes('.') || IDENTITY.includes(name)));
    this.#applied = undefined;
    session.settings = new Map([...session.startup, ...changed]);
    session.temporary = this.#rows(TEMPORARY).flat();
    this.roles = new Map(
      this.#rows(ROLES)
        .map(roleOf)
        .map((role) => [role.name, role]),
    );
  }

  /** Sends messages whose answer no client may see. */
  runUnseen(messages: readonly Message[]): void {
    this.#run(...messages);
  }

  /** Leaves a transaction block in its failed state, and ends any other transaction. */
  failTransaction(): void {
    this.#run(...FAIL);
  }

  rollBack(): void {
    this.#run(...FAIL, message('Q', 'ROLLBACK'));
  }

  /** The engine listens for all sessions. */
  listenTo(channels: Iterable<string>): void {
    const statements = [...channels].map((channel) => `LISTEN ${quoteName(channel)}`);
    this.#run(message('Q', ['UNLISTEN *', ...statements].join(';')));
  }

  #dropTemporary(): void {
    const session = this.#current;
    if (session === undefined || session.temporary.length === 0) return;
    for (const name of session.temporary) session.droppedTemporary.add(name);
    session.temporary = [];
    this.#run(message('Q', 'CLOSE ALL; DISCARD TEMP'));
  }

  #rows(sql: string): readonly (readonly string[])[] {
    return this.#run(message('Q', sql))
      .filter((each) => typeOf(each) === 'D')
      .map(columnsOf);
  }

  #run(...messages: readonly Message[]): readonly Message[] {
    return this.#engine.run(messages, () => '');
  }
}

/** Reads `name=value`. */
export function settingOf(text: string): readonly [string, string] {
  const [name = '', ...value] = text.split('=');
  return [name.toLowerCase(), value.join('=')];
}

function roleOf(row: readonly string[]): Role {
  const [name = '', isSuperuser, canLogIn, connectionLimit, databaseLimit, defaults = '[]'] = row;
  return {
    name,
    isSuperuser: isSuperuser === 't',
    canLogIn: canLogIn === 't',
    connectionLimit: Number(connectionLimit),
    databaseLimit: Number(databaseLimit),
    defaults: new Map(JSON.parse(defaults).map(settingOf)),
  };
}

function isError(each: Message): boolean {
  return typeOf(each) === 'E';
}

const scripts = new WeakMap<Settings, string>();

/** The statements that give the engine these settings, and no others. */
function restoring(settings: Settings): string {
  const known = scripts.get(settings);
  if (known !== undefined) return known;
  const isDefault = (name: string, value: string): boolean =>
    (name === 'role' && value === 'none') || (name === IDENTITY[0] && value === 'postgres');
  const statements = [...settings]
    .filter(([name, value]) => !isDefault(name, value))
    .sort(([a], [b]) => IDENTITY.indexOf(a) - IDENTITY.indexOf(b) || (a < b ? -1 : 1))
    .map(
      ([name, value]) =>
        `SELECT pg_catalog.ml_sim_set_config(${literal(name)}, ${literal(value)}, false)`,
    );
  const script = [RESET, ...statements].join(';');
  scripts.set(settings, script);
  return script;
}
