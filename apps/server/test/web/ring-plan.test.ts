import { Tokens } from '@ml/ring/model';
import { seededRandom } from '@ml/runtime';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nextName } from '../../src/verdicts/plan/names.ts';
import {
  coverageOf,
  type Holder,
  lostKeys,
  planRing,
  sharesOf,
} from '../../src/verdicts/plan/ring-plan.ts';
import { decodeTokens } from '../../src/verdicts/plan/token-table.ts';
import { outcomeOf } from '../../src/verdicts/plan/what-if.ts';
import { hasVisibleMoves, tracksOf } from '../../web/model/tracks.ts';

const everyone = (): boolean => true;

/** Rings of three zones, with up to four instances in each. */
const rings = fc
  .uniqueArray(fc.integer({ min: 1, max: 0xffffffff }), { minLength: 12, maxLength: 60 })
  .map((tokens) =>
    Array.from({ length: 12 }, (_, i): Holder => {
      const own = tokens.filter((_, at) => at % 12 === i);
      return { id: `i-${i}`, zone: `zone-${i % 3}`, state: 'ACTIVE', tokens: Tokens.of(own) };
    }),
  );
const rules = { rf: 3, zoneAware: true };

describe('the circles of a ring', () => {
  test('each hold every key once, and the arcs of a circle as much as its slices', async () => {
    await fc.assert(
      fc.property(rings, (holders) => {
        for (const { slices, arcs } of tracksOf(planRing(holders, rules))) {
          expect(slices.reduce((sum, { from, to }) => sum + to - from, 0)).toBeCloseTo(1);
          expect(arcs.at(-1)?.to).toBeCloseTo(1);
          for (const arc of arcs) {
            const own = slices.filter(({ id }) => id === arc.id);
            const size = own.reduce((sum, { from, to }) => sum + to - from, 0);
            expect(arc.to - arc.from).toBeCloseTo(size);
          }
        }
      }),
      { numRuns: 100 },
    );
  });

  test('are one for each replica in a ring without zones, in the order 2 before 10', () => {
    const holders = [10, 2, 1].map((n): Holder => {
      return { id: `i-${n}`, zone: '', state: 'ACTIVE', tokens: Tokens.of([n * 1000]) };
    });
    const tracks = tracksOf(planRing(holders, { rf: 3, zoneAware: false }));
    expect(tracks.map(({ name }) => name)).toEqual(['1st', '2nd', '3rd']);
    expect(tracks[0]?.arcs.map(({ id }) => id)).toEqual(['i-1', 'i-2', 'i-10']);
  });
});

describe('the keys of a ring', () => {
  test('all have their replicas while everybody is healthy, and cannot be written without two zones', async () => {
    await fc.assert(
      fc.property(rings, (holders) => {
        const plan = planRing(holders, rules);
        expect(coverageOf(plan, everyone)[2]).toBeCloseTo(1);
        expect(lostKeys(plan, everyone)).toEqual([]);
        const isInFirstZone = (id: string): boolean => Number(id.slice(2)) % 3 === 0;
        expect(coverageOf(plan, isInFirstZone)[0]).toBeCloseTo(1);
        expect(lostKeys(plan, isInFirstZone)).toEqual([0]);
      }),
      { numRuns: 100 },
    );
  });
});

describe('what if', () => {
  test('an instance goes: nobody but its own zone gets more, and what it held is what moves', async () => {
    await fc.assert(
      fc.property(rings, (holders) => {
        const plan = planRing(holders, rules);
        const outcome = outcomeOf(plan, { type: 'remove', id: 'i-0' }, everyone);
        expect(outcome.moved).toBeCloseTo((sharesOf(plan).get('i-0') ?? 0) / 3);
        const zones = new Map(holders.map(({ id, zone }) => [id, zone]));
        expect(outcome.shares.every(({ id }) => zones.get(id) === 'zone-0')).toBe(true);
        expect(outcome.coverage[2]).toBeCloseTo(1);
      }),
      { numRuns: 100 },
    );
  });

  test('a zone is lost: nothing moves, and every key has two replicas left', async () => {
    await fc.assert(
      fc.property(rings, (holders) => {
        const outcome = outcomeOf(
          planRing(holders, rules),
          { type: 'lose', zone: 'zone-1' },
          everyone,
        );
        expect(outcome.moved).toBe(0);
        expect(outcome.coverage[1]).toBeCloseTo(1);
      }),
      { numRuns: 20 },
    );
  });

  test.each([
    [9, true],
    [300, false],
  ])('an instance of %d goes: one can see what moves: %s', (size, isVisible) => {
    const random = seededRandom(1);
    const holders = Array.from({ length: size }, (_, i): Holder => {
      const tokens = Tokens.of(Array.from({ length: 64 }, () => random.int(2 ** 32)));
      return { id: `i-${i}`, zone: `zone-${i % 3}`, state: 'ACTIVE', tokens };
    });
    const plan = planRing(holders, rules);
    const outcome = outcomeOf(plan, { type: 'remove', id: 'i-0' }, everyone);
    expect(hasVisibleMoves(tracksOf(outcome.plan, plan))).toBe(isVisible);
  });

  test.each([
    [['ingester-9', 'ingester-10'], 'ingester-11'],
    [['zone-a', 'zone-b'], 'zone-c'],
    [['eu-west-z'], 'eu-west-z-2'],
  ])('after %j comes %s', (names, next) => {
    expect(nextName(names)).toBe(next);
  });
});

test('tokens are read as the API sends them', () => {
  const bytes = Buffer.concat([
    Buffer.from(Uint32Array.of(2, 7, 0xffffffff).buffer),
    Buffer.from(Uint16Array.of(1, 0).buffer),
    Buffer.from('["a","ü"]'),
  ]);
  const { tokens, owners, ids } = decodeTokens(Uint8Array.from(bytes).buffer);
  expect([[...tokens], [...owners], ids]).toEqual([
    [7, 0xffffffff],
    [1, 0],
    ['a', 'ü'],
  ]);
});
