import { expect, test } from 'vitest';
import { withoutComments } from '../src/config/token-text.ts';

test.each([
  ['# The admin token\ns3cret\n', 's3cret'],
  ['#retired\r\ns3cret # since March\r\n', 's3cret'],
  ['#s3cret\n', '#s3cret'],
  ['# The admin token\n#s3cret\n', '#s3cret'],
  ['s3#cret', 's3#cret'],
  ['# Put the token here\n####\n', ''],
])('the token in %j is %j', (text, token) => {
  expect(withoutComments(text)).toBe(token);
});
