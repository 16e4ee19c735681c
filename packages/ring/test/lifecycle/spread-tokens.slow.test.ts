import { expect, test } from 'vitest';
import { spreadTokens } from '../../src/lifecycle/spread-tokens.ts';
import { hashOf } from '../support/request-vectors.ts';

// From number 1112 on, the instance that owns most may have no token large enough to split, and is passed over. R-22
test('the tokens of number 1120 in zone id 1 are those of dskit', () => {
  // Recorded from GenerateTokens(512, nil) of dskit ff33c5829b96.
  expect(hashOf(spreadTokens(1, 1120))).toBe(
    '6909c92077a89f2e39bf3db78e5388ce8e017e2705698a676d17d100929c0f84',
  );
});
