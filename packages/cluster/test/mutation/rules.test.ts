import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RULES } from './rules.ts';

test.each(Object.entries(RULES))('the mutation rules of %s match its source', (file, rules) => {
  const source = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8');
  expect(rules.filter(([, code]) => !source.includes(code))).toEqual([]);
});
