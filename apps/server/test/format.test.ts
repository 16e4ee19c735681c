import { expect, test } from 'vitest';
import { grouped } from '../src/contract/format.ts';

test('groups digits with the narrow no-break space, so that a number stays on one line', () => {
  expect(grouped(1_234_567)).toBe('1\u202f234\u202f567');
});
