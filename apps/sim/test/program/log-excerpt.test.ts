import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { excerptOf } from '../../src/world/program/log-excerpt.ts';

const fields = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`field${at}`, at]));
const error = Object.assign(new Error('no such table'), fields);

test.each([
  ['many fields', inspect(error)],
  ['an error around it', inspect(new Error('failed', { cause: error }))],
  ['later lines', `${error.stack}${'\nserved'.repeat(20)}`],
  ['a long line of JSON', JSON.stringify({ req: fields, err: { message: error.message } })],
])("an excerpt keeps an error's message despite %s", (_, text) => {
  const excerpt = excerptOf(text.split('\n'), 5);
  expect(excerpt.join()).toContain('no such table');
  expect(excerpt.length).toBeLessThanOrEqual(5);
});

test('of plain lines it keeps the newest', () => {
  expect(excerptOf(['a', 'b', 'c'], 2)).toEqual(['b', 'c']);
});
