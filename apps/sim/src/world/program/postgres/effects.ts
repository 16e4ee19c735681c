// What a text of SQL does to its session, as far as the text shows it.
import { IDENTIFIER, nameOf, type Statement, statementsOf } from './sql.ts';

/** `LISTEN` or `UNLISTEN`. No channel means all. */
export interface Subscription {
  readonly listens: boolean;
  readonly channel: string | undefined;
}

/** The effects of all statements in a text. */
export interface Effects {
  readonly sql: string;
  readonly statements: readonly Statement[];
  /** Whether roles, settings, temporary tables or cursors may have changed for longer than the transaction. */
  readonly changesSession: boolean;
  /** Whether it defines a function that may do so. */
  readonly definesSessionChange: boolean;
  /** The settings with a dot in their name that it sets. */
  readonly customSettings: readonly string[];
  readonly subscriptions: readonly Subscription[];
  readonly rollsBackToSavepoint: boolean;
  readonly namesPreparedStatements: boolean;
  /** Whether it calls `currval` or `lastval`, and whether it can call `nextval`. */
  readonly readsSequence: boolean;
  readonly advancesSequence: boolean;
  readonly copiesIn: boolean;
  /** What it uses that one shared session cannot give. */
  readonly unsupported: string | undefined;
}

/** A statement that names a prepared one: the words before the name, and the name. */
export const NAMES_PREPARED: RegExp = new RegExp(
  `^(prepare\\s+(?!transaction\\s+')|(?:explain\\b[^'"]*?\\s)?execute\\s+|deallocate\\s+(?:prepare\\s+)?(?!(?:prepare\\s+)?all\\s*$))${IDENTIFIER}`,
  'i',
);

const SESSION_SET = 'set\\s+(?!local\\b|transaction\\b|constraints\\b)';
const CHANGES_SESSION = new RegExp(
  `^(${SESSION_SET}|(reset|discard|do|close|declare|drop)\\b|(alter|create)\\s+(database|role|user)\\b)|\\b(temp|temporary|pg_temp)\\b`,
  'i',
);
const PROCEDURAL = /^(do|create\s+(or\s+replace\s+)?(function|procedure))\b/i;
/** Where a statement can begin inside procedural code. */
const INNER_START = `(?:;|\\$|'|\\b(?:begin|then|else|loop))\\s*`;
const INNER_SET = new RegExp(`${INNER_START}${SESSION_SET}`, 'i');
const INNER_LISTEN = new RegExp(`${INNER_START}(un)?listen\\s+["'%\\w*]`, 'i');
const CUSTOM_SETTING = /\bset\s+(?:session\s+)?("?\w+"?(?:\."?\w+"?)+)\s*(?:=|to\b)/gi;
const SUBSCRIPTION = new RegExp(`^(?:(un)?listen\\s*(?:\\*|${IDENTIFIER})|discard\\s+all\\b)`, 'i');
const MAX_CACHED = 2000;
const MAX_CACHED_LENGTH = 10_000;

const cache = new Map<string, Effects>();

export function effectsOf(sql: string): Effects {
  const effects = cache.get(sql) ?? analysed(sql);
  if (cache.size >= MAX_CACHED) cache.clear();
  if (sql.length <= MAX_CACHED_LENGTH) cache.set(sql, effects);
  return effects;
}

function analysed(sql: string): Effects {
  const statements = statementsOf(sql);
  const texts = statements.map(({ text }) => text);
  const procedural = texts.filter((text) => PROCEDURAL.test(text));
  const has = (pattern: RegExp, among = texts): boolean => among.some((text) => pattern.test(text));
  const unsupported = {
    'CREATE DATABASE': has(/^create\s+database\b/i),
    'LISTEN or UNLISTEN inside a function': has(INNER_LISTEN, procedural),
    'pg_listening_channels()': has(/\bpg_listening_channels\s*\(/i),
    'the view pg_prepared_statements': has(
      /\b(from|join|table)\s+(pg_catalog\.)?pg_prepared_statements\b/i,
    ),
    'looking for advisory locks in pg_locks': has(/\bpg_locks\b[\s\S]*('advisory'|\bobjid\b)/i),
  };
  const setting = texts.filter((text) => /^set\b/i.test(text) || PROCEDURAL.test(text));
  return {
    sql,
    statements,
    changesSession: has(CHANGES_SESSION),
    definesSessionChange: procedural.some((text) => /^c/i.test(text) && INNER_SET.test(text)),
    customSettings: setting.flatMap((text) =>
      [...text.matchAll(CUSTOM_SETTING)].map(([, name = '']) => name.replaceAll('"', '')),
    ),
    subscriptions: texts.flatMap((text) => {
      const [found, un, channel] = SUBSCRIPTION.exec(text) ?? [];
      if (found === undefined) return [];
      return {
        listens: un === undefined && channel !== undefined,
        channel: channel && nameOf(channel),
      };
    }),
    rollsBackToSavepoint: has(/^rollback\s+((work|transaction)\s+)?to\b/i),
    namesPreparedStatements: has(NAMES_PREPARED),
    readsSequence: /\b(currval|lastval)\s*\(/i.test(sql) && procedural.length === 0,
    advancesSequence: /\b(insert|nextval|setval|merge)\b/i.test(sql),
    copiesIn: has(/^copy\b[\s\S]*\bfrom\s+stdin\b/i),
    unsupported: Object.entries(unsupported).find(([, isUsed]) => isUsed)?.[0],
  };
}
