import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { commandsOf } from '../../src/world/program/postgres/node-command.ts';
import { statementsOf } from '../../src/world/program/postgres/sql.ts';
import { program, programFiles } from './program.ts';

test('SQL is split only at the semicolons that end a statement', () => {
  const statements = [
    `SELECT ';', "a;b", E'\\';', $$;$$, $x$ $$; $x$, a$b$ -- ;\n`,
    'CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2)',
    'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END',
    'BEGIN',
    'SELECT $1',
  ];
  const sql = statements.join(';; /* ; /* ; */ ; */\n');
  expect(statementsOf(sql).map(({ text }) => text)).toEqual(statements);
});

test('a migration can be a script of the project, with variables and several commands', () => {
  const scripts = {
    up: `A='b c' tsx up.ts "x y" && node seed.js`,
    loop: 'npm run loop',
    odd: 'a | b',
  };
  const project = dirname(programFiles({ 'package.json': JSON.stringify({ scripts }) }));
  expect(commandsOf('npm run up -- --all', project)).toEqual([
    { program: 'up.ts', args: ['x y'], env: { A: 'b c' } },
    { program: 'seed.js', args: ['--all'], env: {} },
  ]);
  expect(() => commandsOf('yarn loop', project)).toThrow('call each other');
  expect(() => commandsOf('pnpm odd', project)).toThrow('| needs a shell');
  expect(() => commandsOf('flyway migrate', project)).toThrow('pass its SQL as the schema');
});

test.each([
  [{ postgres: { schema: 'missing.sql' } }, 'cannot read the schema'],
  [{ postgres: { shema: 'a.sql' } }, 'schema'],
  [{ postgres: 'schema.sql' }, 'pass an object'],
  [{ postgres: true, replace: { postgres: {} } }, 'needs no fake'],
  [{ args: '--port 80' }, 'use a list of strings'],
])('%j is refused', async (options, message) => {
  await expect(simulate({ program: program(''), ...options })).rejects.toThrow(message);
});
