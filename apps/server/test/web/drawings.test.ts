import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pointAt, ringGeometry, spotAt, stretchAt } from '../../web/drawings/ring-geometry.ts';
import { strokesOf } from '../../web/drawings/ring-strokes.ts';
import { swarm } from '../../web/drawings/swarm.ts';
import type { Track } from '../../web/model/tracks.ts';

test('the pointer finds the place on a circle that was drawn there', async () => {
  const geometry = ringGeometry(360, 3, false);
  const places = fc.double({ min: 0.001, max: 0.999, noNaN: true });
  await fc.assert(
    fc.property(places, fc.integer({ min: 0, max: 2 }), (place, circle) => {
      const [x, y] = pointAt(geometry, geometry.radii[circle] ?? 0, place);
      const spot = spotAt(geometry, x, y);
      expect(spot?.circle).toBe(circle);
      expect(spot?.place).toBeCloseTo(place);
    }),
  );
});

test('a place belongs to the stretch that it lies in, and to none in a gap', () => {
  const stretches = [
    { from: 0, to: 0.25 },
    { from: 0.5, to: 1 },
  ];
  expect([0, 0.2, 0.3, 0.5, 0.9].map((place) => stretchAt(stretches, place))).toEqual([
    0, 0, -1, 1, 1,
  ]);
});

test('dots do not cover each other', async () => {
  const radius = 5;
  const places = fc.array(fc.integer({ min: 0, max: 200 }), { maxLength: 40 });
  await fc.assert(
    fc.property(places, (xs) => {
      const ys = swarm(xs, radius);
      for (const [i, x] of xs.entries()) {
        for (let j = 0; j < i; j++) {
          const distance = Math.hypot(x - (xs[j] ?? 0), (ys[i] ?? 0) - (ys[j] ?? 0));
          expect(distance).toBeGreaterThan(2 * radius);
        }
      }
    }),
  );
});

test('an instance that gains almost nothing does not blacken the whole circle', () => {
  const arcs = [
    { id: 'a', from: 0, movedFrom: 0.49999, to: 0.5 },
    { id: 'b', from: 0.5, movedFrom: 0.9, to: 1 },
  ];
  const track: Track = { name: 'zone-a', slices: [], arcs };
  const toneOf = () => 'ok' as const;
  const look = { tracks: [track], gathered: 1, toneOf, showMoves: true };
  const strokes = strokesOf(track, { circle: 0, radius: 160 }, look);
  const moves = strokes.find(({ paint }) => paint.colour === 'ink')?.stretches;
  expect(moves).toEqual([[0.9, expect.closeTo(0.999)]]);
});
