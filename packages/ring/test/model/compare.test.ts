import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { changedEntries, compareRings, type RingDifference } from '../../src/model/compare.ts';
import { RingDesc } from '../../src/model/desc.ts';
import { InstanceDesc, type InstanceFields } from '../../src/model/instance.ts';
import { Tokens } from '../../src/model/tokens.ts';
import { vectors } from '../support/vectors.ts';

const base = new InstanceDesc({
  ...InstanceDesc.of({ id: 'a', addr: 'addr', zone: 'zone', tokens: Tokens.of([1, 2]) }),
  heartbeatUnixS: 10,
});

const changes: Readonly<Record<string, Partial<InstanceFields>>> = {
  same: {},
  addr: { addr: 'other' },
  id: { encodedId: '' },
  readOnly: { readOnly: true },
  readOnlyUpdated: { readOnlyUpdatedUnixS: 5 },
  registered: { registeredUnixS: 5 },
  state: { stateCode: 1 },
  timestamp: { heartbeatUnixS: 11 },
  zone: { zone: 'other' },
};

const difference = (before: RingDesc, after: RingDesc): RingDifference =>
  compareRings(before, after).difference;

const names: Readonly<Record<string, string>> = {
  Equal: 'equal',
  EqualButStatesAndTimestamps: 'states-and-heartbeats',
  Different: 'different',
};

describe('comparing', () => {
  // The order of tokens does not count here: they are sets.
  const cases = Object.entries(vectors.misc.ringCompare).filter(
    ([name]) => name !== 'tokens order',
  );

  test.each(cases)('a change of %s is %s, as in the reference', (name, result) => {
    const changed = new InstanceDesc({ ...base, ...changes[name] });
    expect(changes).toHaveProperty(name);
    expect(difference(RingDesc.of([base]), RingDesc.of([changed]))).toBe(names[result]);
  });

  test.each([
    { name: 'tokens', change: { tokens: Tokens.of([1, 3]) } },
    { name: 'versions', change: { versions: new Map([[1n, 1n]]) } },
  ])('other $name make another topology', ({ change }) => {
    const changed = new InstanceDesc({ ...base, ...change });
    expect(difference(RingDesc.of([base]), RingDesc.of([changed]))).toBe('different');
  });

  test('an instance more or another id is another topology', () => {
    const ring = RingDesc.of([base]);
    expect(difference(ring, ring.set(InstanceDesc.of({ id: 'b' })))).toBe('different');
    expect(difference(ring, RingDesc.of([new InstanceDesc({ ...base, id: 'b' })]))).toBe(
      'different',
    );
  });
});

test('the changed entries are those that the earlier version does not share', async () => {
  const entries = fc.array(fc.nat(9).map((id) => InstanceDesc.of({ id: `i${id}` })));
  await fc.assert(
    fc.property(entries, entries, fc.nat(9), (first, written, removed) => {
      const before = RingDesc.of(first);
      const after = RingDesc.of([...first, ...written]).delete(`i${removed}`);
      const expected = after.instances.filter((one) => !before.instances.includes(one));
      const changed = changedEntries(before, after);
      expect(changed.map((one) => expected.indexOf(one))).toEqual([...expected.keys()]);
    }),
  );
});
