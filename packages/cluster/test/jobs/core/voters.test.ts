import { expect, test } from 'vitest';
import { withOneVoterChanged } from '../../../src/consensus/core/voters.ts';

const FACTS = {
  leaderId: '0',
  isResponsive: () => true,
  isInSync: () => true,
  isUnwanted: () => false,
  mayRemove: () => true,
  zoneOf: ({ address }) => address,
};

/** Each letter is the zone of a member, in upper case for a voter. Returns the zones of the voters after each step. */
function steps(zones: string, facts = {}): string[] {
  let members = [...zones].map((letter, at) => {
    const address = letter.toUpperCase();
    return { id: `${at}`, address, voter: letter === address };
  });
  const all = [];
  for (
    let last = [];
    last !== members;
    members = withOneVoterChanged(last, { ...FACTS, ...facts })
  ) {
    last = members;
    expect(members[0].voter).toBe(true);
    all.push(members.flatMap(({ address, voter }) => (voter ? address : [])).join(''));
    expect(all.length).toBeLessThan(20);
  }
  return all;
}

test.each([
  ['AAAABBBbcccc', 'AAABBCC'],
  ['AAAAAAAbbbb', 'AAAABBB'],
  ['AAAABC', 'ABC'],
  ['Aaaabbc', 'AABBC'],
  ['Aaaaaaaaa', 'AAAAAAA'],
  ['Abcdefghi', 'ABCDEFG'],
])('the members %s end with the voters %s, one change at a time', (zones, wanted) => {
  const all = steps(zones);
  expect(all.at(-1)).toBe(wanted);
  const changes = all.slice(1).map((voters, at) => Math.abs(voters.length - all[at].length));
  expect(changes).toEqual(changes.map(() => 1));
});

test('no voter is demoted while another does not answer', () => {
  expect(steps('AAAABC', { isResponsive: ({ id }) => id !== '5' })).toEqual(['AAAABC']);
});

test('a voter that cannot be removed yet does not keep a learner from voting', () => {
  const isLost = ({ address }) => address === 'B';
  const facts = {
    isUnwanted: isLost,
    isResponsive: (each) => !isLost(each),
    mayRemove: () => false,
  };
  expect(steps('AABCa', facts).at(-1)).toBe('AABCA');
});
