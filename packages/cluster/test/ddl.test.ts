import { expect, test } from 'vitest';
import { jobSchema } from '../src/databases/job-statements.ts';
import { lockSchema } from '../src/databases/lock-store.ts';
import { mapStatements } from '../src/databases/map-statements.ts';

test('the DDL in the manual is what the store would run', async () => {
  const schemas = [
    jobSchema('ml_runs', 'ml_runs'),
    lockSchema('ml_locks'),
    mapStatements('postgres', (suffix) => `ml_maps${suffix}`).schema,
  ];
  const parts = schemas.map(({ name, version, table, create }) =>
    [...create, `COMMENT ON TABLE ${table} IS '${name} ${version}'`]
      .map((statement) => `${statement.trim().replaceAll('\n    ', '\n')};\n`)
      .join(''),
  );
  const grants = [
    '-- Replace "shop" with the role of your service.',
    'GRANT SELECT, INSERT, UPDATE, DELETE ON ml_runs, ml_locks, ml_maps, ml_maps_keys, ml_maps_writers TO shop;',
    'GRANT USAGE ON SEQUENCE ml_runs_token_seq, ml_locks_token_seq TO shop;\n',
  ];
  await expect([...parts, ...grants].join('\n')).toMatchFileSnapshot(
    '../../../docs/reference/postgres.sql',
  );
});
