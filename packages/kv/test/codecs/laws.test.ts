import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CounterShares } from '../../src/codecs/counter.ts';
import { type LwwItem, LwwMap } from '../../src/index.ts';
import { LawBroken, type MergeLaw, mergeLaws } from '../../src/laws.ts';
import { type InstanceVersion, UsageStatsSeed, Versions } from '../../src/pyroscope.ts';

function sorted(value: object): string {
  return JSON.stringify(value, (_key, item: unknown) => {
    if (typeof item === 'bigint') return item.toString();
    return item instanceof Map
      ? [...item].sort(([a], [b]) => (String(a) < String(b) ? -1 : 1))
      : item;
  });
}

function checkAll<T>(laws: readonly MergeLaw<T>[], value: fc.Arbitrary<T>): void {
  test.each(laws)('$name', async ({ check }) => {
    await fc.assert(fc.property(value, value, value, check), { numRuns: 500 });
  });
}

const name = fc.constantFrom('a', 'b', 'c');
const time = fc.nat(5);

describe('LwwMap follows the merge rules', () => {
  const item: fc.Arbitrary<LwwItem<number>> = fc.oneof(
    fc.record({ type: fc.constant('value' as const), value: fc.nat(2), updatedUnixMs: time }),
    fc.record({ type: fc.constant('tombstone' as const), updatedUnixMs: time }),
  );
  const map = fc.array(fc.tuple(name, item)).map((entries) => new LwwMap(new Map(entries)));
  checkAll(mergeLaws({ show: (value: LwwMap<number>) => sorted(value.items), nowUnixMs: 3 }), map);
});

describe('Versions follow the merge rules', () => {
  // Two different versions with the same timestamp are not ordered, so the timestamp decides the whole instance here.
  const instance: fc.Arbitrary<InstanceVersion> = fc
    .record({ id: name, at: time, left: fc.boolean() })
    .map(({ id, at, left }) => ({
      id,
      addr: `${id}:${at}`,
      timestampUnixNs: BigInt(at) * 1_000_000n,
      querierApi: BigInt(at),
      left,
    }));
  const versions = fc
    .array(instance)
    .map((list) => new Versions(new Map(list.map((entry) => [entry.id, entry]))));
  checkAll(
    mergeLaws({ show: (value: Versions) => sorted(value.instances), nowUnixMs: 9 }),
    versions,
  );
});

describe('CounterShares follow the merge rules', () => {
  const share = fc.record({ added: fc.nat(5), taken: fc.nat(5) });
  const counter = fc
    .array(fc.tuple(name, share))
    .map((entries) => new CounterShares(new Map(entries)));
  const show = ({ shares }: CounterShares) =>
    sorted(new Map([...shares].filter(([, { added, taken }]) => added + taken > 0)));
  checkAll(mergeLaws({ show, removable: false }), counter);
});

describe('UsageStatsSeed follows the merge rules', () => {
  const seed = fc
    .record({ uid: name, at: fc.constantFrom('', '.1', '.10', '.123456789', '.123456788') })
    .map(
      ({ uid, at }) => new UsageStatsSeed({ UID: uid, created_at: `2024-05-01T10:00:00${at}Z` }),
    );
  const show = (value: UsageStatsSeed) => value.uid + value.createdAt.replace('.10', '.1');
  checkAll(mergeLaws({ show, removable: false }), seed);
});

describe('the merge rules', () => {
  test.each([2, 3])(
    'reject a merge that is only not associative, given %i values',
    async (count) => {
      // Rock, paper, scissors.
      const handOf = (sign: number) => ({
        sign,
        merge(other) {
          const loses = other.sign === (sign + 1) % 3;
          return loses ? { value: other, change: other } : { value: this, change: undefined };
        },
        mergeContent: () => ['hand'],
        removeTombstones() {
          return { value: this, total: 0, removed: 0 };
        },
      });
      const hands = Array.from({ length: count }, () => fc.nat(2).map(handOf));
      const broken = [];
      for (const law of mergeLaws({ show: ({ sign }) => String(sign) })) {
        await fc.assert(fc.property(...hands, law.check), { seed: 1 }).catch(({ cause }) => {
          expect(cause).toBeInstanceOf(LawBroken);
          broken.push(law);
        });
      }
      expect(broken).toMatchObject([{ name: expect.stringContaining('associative') }]);
    },
  );

  test('reject a type that does not merge', () => {
    class Stubborn {
      readonly text: string;
      constructor(text: string) {
        this.text = text;
      }
      merge() {
        return { value: this, change: undefined };
      }
      mergeContent() {
        return [this.text];
      }
      removeTombstones() {
        return { value: this, total: 0, removed: 0 };
      }
    }
    const laws = mergeLaws<Stubborn>({ show: ({ text }) => text });
    const broken = laws.filter(({ check }) => {
      try {
        check(new Stubborn('a'), new Stubborn('b'));
        return false;
      } catch (error) {
        expect(error).toBeInstanceOf(LawBroken);
        return true;
      }
    });
    expect(broken.map((law) => law.name)).toContain('the order of two values does not matter');
  });
});
