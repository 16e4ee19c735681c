import { expect, test } from 'vitest';
import { loadConfig } from '../src/index.ts';
import { quoteAddresses } from '../src/quote-addresses.ts';
import { sample } from './support/sample.ts';

test.each([
  'fd00:14::',
  '::',
  '::1',
  '1:2:3:4:5:6:7::',
  '1:2:3:4:5:6:7:8',
  '::ffff:10.0.0.1',
  'fe80::1%eth0',
  '[fd00::]',
  '[::1]',
  '[::]:7946',
  '[fe80::1%eth0]:7946',
  'dns+[fd00::]:7946',
  '10.0.0.1:7946',
])('a variable may hold %s, wherever it stands', (A) => {
  for (const yaml of [
    'name: $A\njoin_members: [$A, $A]',
    'name: $A # not $A\r\njoin_members:\r\n  - $A\r\n  - $A',
    `name: "$A"\njoin_members: ['$A',$A]`,
    '{ join_members: [&own $A, *own], name: $A}',
  ]) {
    expect(loadConfig(sample, { yaml, env: { A } }), yaml).toMatchObject({
      name: A,
      joinMembers: [A, A],
    });
  }
});

test('comments, block scalars and quoted values are left alone', () => {
  const text = '# fd00::\na: |\n  fd00::\nb: "x fd00:: y"\n';
  expect(quoteAddresses(text)).toBe(text);
});
