import { encodeZoneMeta } from '@ml/wire/internal';
import { describe, expect, test } from 'vitest';
import type { GossipConfig } from '../../src/settings/config.ts';
import { alive, dead, Harness, left } from './harness.ts';

/** The cycle of neighbours, from node-a on. */
const [NEXT, SECOND, THIRD, FOURTH] = ['b', 'c', 'd', 'e'];
const HOUR_MS = 3_600_000;

/** A member of the given age that knows these others. No scheduled push/pull is near. */
function member(others: string[], config: Partial<GossipConfig> = {}, ageMs = 40_000): Harness {
  const one = new Harness({
    config: { gossipIntervalMs: 200, pushPullIntervalMs: HOUR_MS, ...config },
  });
  one.receive(...others.map((letter) => alive(letter)));
  one.advance(ageMs);
  return one;
}

/** With whom it has started push/pulls, 10 s from now. */
function exchanges(one: Harness): string[] {
  one.advance(10_000);
  return one
    .effects()
    .flatMap((effect) => (effect.type === 'pushPull' ? effect.to : []))
    .map(({ host }) => String.fromCharCode(96 + Number(host.split('.')[3])));
}

describe('a member exchanges states with its new neighbour (G-91)', () => {
  test.each([0, 1000, 2500, 4000])('when two appear 4.9 s apart, at any phase (%i)', (phaseMs) => {
    const one = member([FOURTH], {}, 40_000 + phaseMs);
    one.receive(alive(NEXT));
    one.advance(4900);
    one.receive(alive(THIRD));
    expect(exchanges(one)).toEqual([NEXT]);
  });

  test('when dead members return', () => {
    const one = member([NEXT, SECOND, THIRD]);
    one.receive(dead(NEXT), dead(SECOND));
    one.advance(10_000);
    one.receive(alive(NEXT, 2), alive(SECOND, 2));
    expect(exchanges(one)).toEqual([NEXT]);
  });

  test('once, however many members follow', () => {
    const one = member([]);
    for (const [letter, waitMs] of [
      [THIRD, 100],
      [SECOND, 100],
      [NEXT, 2000],
      [FOURTH, 0],
    ] as const) {
      one.receive(alive(letter));
      one.advance(waitMs);
    }
    expect(exchanges(one)).toEqual([NEXT]);
  });

  test('in its own zone', () => {
    const bridge = (zone: string) => ({ zone, role: 'bridge' }) as const;
    const one = member([], { zoneRouting: bridge('a') });
    one.receive(
      alive(NEXT, 1, { meta: encodeZoneMeta(bridge('b')) }),
      alive(SECOND, 1, { meta: encodeZoneMeta(bridge('a')) }),
    );
    expect(exchanges(one)).toEqual([SECOND]);
  });
});

describe('a member starts no push/pull (G-91)', () => {
  test('for joins that are over 5 s apart', () => {
    const one = member([FOURTH]);
    one.receive(alive(SECOND));
    one.advance(5100);
    one.receive(alive(NEXT));
    expect(exchanges(one)).toEqual([]);
  });

  test('in a quick rolling deploy', () => {
    const one = member([THIRD, FOURTH]);
    for (const message of [alive(SECOND), left(THIRD), alive(NEXT), left(FOURTH)]) {
      one.receive(message);
      one.advance(1000);
    }
    expect(exchanges(one)).toEqual([]);
  });

  test('if its neighbour stays the same', () => {
    const one = member([NEXT]);
    one.receive(alive(SECOND), alive(THIRD));
    expect(exchanges(one)).toEqual([]);
  });

  test.each([
    ['in its first 30 s', {}, 29_000],
    ['without newsAtOnce', { newsAtOnce: false }, 40_000],
    ['without push/pulls', { pushPullIntervalMs: 0 }, 40_000],
  ])('%s', (_when, config, ageMs) => {
    const one = member([THIRD], config, ageMs);
    one.receive(alive(NEXT), alive(SECOND));
    expect(exchanges(one)).toEqual([]);
  });
});
