import { expect, test } from 'vitest';
import { optionRules, validateOptions } from '../src/index.ts';

test.each([
  [{}, undefined],
  [{ voters: 9, drain: undefined }, undefined],
  [5, 'options must be an object'],
  [{ voter: 1 }, 'unknown option "voter", did you mean "voters"?'],
  [{ voters: '3' }, 'voters is the string 3; use an integer from 1 to 9'],
  [{ voters: 10 }, 'voters is 10; use an integer from 1 to 9'],
  [{ drain: {} }, 'drain is an object; use a function'],
])('the options %j give the validation error %j', (options, error) => {
  const rules = { voters: optionRules.integer(1, 9), drain: optionRules.function };
  expect(validateOptions<unknown>(options, rules)).toBe(error);
});
