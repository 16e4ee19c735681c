import type { OptionRule, Refusal } from '@ml/runtime';
import { RingOptionsError } from './lookup/errors.ts';

/** For `checkOptions`, with values whose defaults are filled in. */
export const REFUSAL: Refusal = {
  refuse: (message) => new RingOptionsError(message),
  requiresAll: true,
};

export const POSITIVE_INTEGER: OptionRule = [
  (value) => Number.isInteger(value) && Number(value) > 0,
  'a positive integer',
];
