import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rewriteModule } from '../../src/world/program/modules/esm-syntax.ts';
import { rewriteCached } from '../../src/world/program/modules/node-rewrite-cache.ts';
import { program } from './program.ts';

const CODE = 'import a from "a"; export let one = a; one++; export * from "b";';

test('an entry is used until it is damaged or its module changes', () => {
  const folder = `${program('')}.cache`;
  rewriteCached(folder, 'm.js', CODE);
  const file = join(folder, readdirSync(folder)[0]);
  utimesSync(file, 0, 0);
  expect(rewriteCached(folder, 'm.js', CODE)).toEqual(rewriteModule(CODE));
  expect(statSync(file).mtimeMs).toBe(0);
  writeFileSync(file, readFileSync(file, 'latin1').replace('one', 'two'), 'latin1');
  for (const code of [CODE, 'export default 1;'])
    expect(rewriteCached(folder, 'm.js', code)).toEqual(rewriteModule(code));
  expect(readdirSync(folder)).toHaveLength(1);
});

test('a folder that cannot be written is no error', () => {
  expect(rewriteCached(join(program(''), 'below'), 'm.js', CODE)).toEqual(rewriteModule(CODE));
});
