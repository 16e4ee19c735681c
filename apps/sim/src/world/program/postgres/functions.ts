// The functions of PostgreSQL that concern sessions or wait. PGlite has one session and cannot wait, so they are replaced
// by ones that ask the simulator.

/** The SQLSTATE of the notice that carries a question, and of the error that ends a statement which has to wait. */
export const QUESTION_CODE = 'ML000';
export const WAIT_CODE = 'ML001';
/** The file in PGlite's memory from which a function reads its answer. */
export const ANSWER_FILE = '/tmp/ml-sim-answer';

/** What a replaced function asks, as JSON. */
export type Question =
  | {
      readonly type: 'lock';
      readonly key: string;
      readonly isShared: boolean;
      /** Whether the end of the transaction releases it. */
      readonly isTransactional: boolean;
      readonly waits: boolean;
      readonly lockTimeoutMs: number;
      readonly statementTimeoutMs: number;
    }
  | { readonly type: 'unlock'; readonly key: string; readonly isShared: boolean }
  | { readonly type: 'sleep'; readonly ms: number; readonly statementTimeoutMs: number }
  | { readonly type: 'set'; readonly name: string }
  | { readonly type: 'signal'; readonly name: string }
  | { readonly type: 'unlockAll' | 'pid' };

/** An answer that makes the function raise an error. */
export function raising(code: string, text: string): string {
  return `!${code}${text}`;
}

/** A client gets INFO whatever its `client_min_messages`, and PGlite passes it on before the next line runs. */
const ASK = `
  CREATE FUNCTION pg_catalog.ml_sim_ask(question json) RETURNS text LANGUAGE plpgsql SECURITY DEFINER AS $$
  DECLARE answer text;
  BEGIN
    RAISE INFO USING ERRCODE = '${QUESTION_CODE}', MESSAGE = question::text;
    answer := pg_read_file('${ANSWER_FILE}');
    IF answer LIKE '!%' THEN RAISE USING ERRCODE = substr(answer, 2, 5), MESSAGE = substr(answer, 7); END IF;
    RETURN answer;
  END $$`;

const timeout = (name: string): string =>
  `'${name}TimeoutMs', extract(epoch FROM current_setting('${name}_timeout')::interval) * 1000`;
const asking = (type: Question['type'], fields = ''): string =>
  `ml_sim_ask(json_build_object('type', '${type}'${fields && `, ${fields}`}))`;

/** The statements that replace the functions in a new database. */
export function replacements(): readonly string[] {
  return [
    ASK,
    ...advisoryLocks(),
    replace('pg_advisory_unlock_all', '', 'void', asking('unlockAll')),
    replace('pg_backend_pid', '', 'integer', asking('pid')),
    ...Object.entries({
      'pg_sleep float8': '$1',
      'pg_sleep_for interval': 'extract(epoch FROM $1)',
      'pg_sleep_until timestamptz': 'extract(epoch FROM $1 - clock_timestamp())',
    }).map(([signature, seconds]) => {
      const [name = '', type = ''] = signature.split(' ');
      const fields = `'ms', ${seconds} * 1000, ${timeout('statement')}`;
      return replace(name, type, 'void', asking('sleep', fields));
    }),
    replace(
      'pg_cancel_backend',
      'integer',
      'boolean',
      asking('signal', `'name', 'pg_cancel_backend'`),
    ),
    replace(
      'pg_terminate_backend',
      'pid integer, timeout bigint DEFAULT 0',
      'boolean',
      asking('signal', `'name', 'pg_terminate_backend'`),
    ),
    // pg_settings does not list custom settings such as app.tenant, so the simulator has to learn their names.
    `ALTER FUNCTION pg_catalog.set_config(text, text, boolean) RENAME TO ml_sim_set_config;
     CREATE FUNCTION pg_catalog.set_config(text, text, boolean) RETURNS text LANGUAGE plpgsql AS $$
     BEGIN
       IF $3 IS NOT TRUE THEN PERFORM ${asking('set', `'name', $1`)}; END IF;
       RETURN ml_sim_set_config($1, $2, $3);
     END $$`,
  ];
}

/** One key of 64 bits never conflicts with two of 32. */
function advisoryLocks(): readonly string[] {
  const keys = { bigint: '$1::text', 'integer, integer': `$1 || ', ' || $2` };
  return Object.entries(keys).flatMap(([parameters, key]) =>
    ['', '_shared'].flatMap((mode) => {
      const common = `'key', ${key}, 'isShared', ${mode !== ''}`;
      const locks = ['advisory', 'advisory_xact', 'try_advisory', 'try_advisory_xact'].map(
        (kind) => {
          const waits = !kind.startsWith('try');
          const how = `'isTransactional', ${kind.endsWith('xact')}, 'waits', ${waits}`;
          const question = asking(
            'lock',
            `${common}, ${how}, ${timeout('lock')}, ${timeout('statement')}`,
          );
          return replace(
            `pg_${kind}_lock${mode}`,
            parameters,
            waits ? 'void' : 'boolean',
            question,
          );
        },
      );
      return [
        ...locks,
        replace(`pg_advisory_unlock${mode}`, parameters, 'boolean', asking('unlock', common)),
      ];
    }),
  );
}

/** PostgreSQL calls a built-in function by its OID, so CREATE OR REPLACE would have no effect. */
function replace(name: string, parameters: string, result: string, expression: string): string {
  const body = result === 'void' ? `PERFORM ${expression}` : `RETURN ${expression}::${result}`;
  return `
    ALTER FUNCTION pg_catalog.${name}(${parameters.replace(/ DEFAULT.*/, '')}) RENAME TO ml_sim_${name};
    CREATE FUNCTION pg_catalog.${name}(${parameters}) RETURNS ${result} STRICT LANGUAGE plpgsql AS $$ BEGIN ${body}; END $$`;
}
