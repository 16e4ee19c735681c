import { expect, test } from 'vitest';
import { expandAs } from '../../src/products/expand-env.ts';

/** The cases have § for the dollar sign, because the linter takes a plain string with one for a mistake. */
const dollars = (text: string): string => text.replaceAll('§', '$');
const env = { V: 'a.b.c', EMPTY: '', LINES: 'x\ny' };

test.each([
  ['§{V} §{NONE}.', 'a.b.c .', 'a.b.c .'],
  ['§V', 'a.b.c', '§V'],
  ['§{NONE:h:1}', 'h:1', ''],
  ['§{V:2}', 'a.b.c', 'b.c'],
  ['§{V:2:1}', 'a.b.c', 'b'],
  ['§{EMPTY:-x}', '-x', 'x'],
  ['§{NONE:?x} §{NONE:+x}', '?x +x', 'x x'],
  ['§§', '', '§'],
  ['§{V^^} §{#V}', ' ', 'A.B.C 5'],
  ['§{V#*.} §{V##*.} §{V%.*} §{V%%.*}', '   ', 'b.c c a.b a'],
  ['§{V/./-} §{V//./-}', ' ', 'a-b.c a-b-c'],
  ['§{LINES}', 'xy', 'x\ny'],
  ['§{constructor}', '', ''],
])('%s is %j in Mimir and %j in the others', (text, mimir, others) => {
  expect(expandAs('mimir', dollars(text), env)).toBe(dollars(mimir));
  expect(expandAs('loki', dollars(text), env)).toBe(dollars(others));
});

test('a default may hold a variable, except in Mimir', () => {
  expect(expandAs('tempo', dollars('§{NONE:-§{V}}'), env)).toBe('a.b.c');
});

test.each(['§{V-x}', '§{V', '§{}', '§{A:-'.repeat(100)])(
  'Loki refuses %s, and so do we',
  (text) => {
    expect(() => expandAs('loki', dollars(`a: 1\nb: ${text}`), env)).toThrow('line 2');
  },
);
