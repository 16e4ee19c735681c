import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RingHistory } from '../src/inspection/history.ts';
import { RingDesc } from '../src/model/desc.ts';
import { InstanceDesc } from '../src/model/instance.ts';
import { smallRings } from './support/arbitraries.ts';

/** A ring without its heartbeats. */
const shape = (desc: RingDesc) =>
  desc.instances.map(({ id, state, addr, tokens }) => [id, state, addr, [...tokens]]);

test('a ring can be seen as it was at any moment', async () => {
  await fc.assert(
    fc.property(fc.array(smallRings(), { minLength: 1, maxLength: 8 }), (versions) => {
      const history = new RingHistory({ startUnixMs: 0, heartbeatTimeoutMs: 0 });
      let now = RingDesc.empty;
      versions.forEach((next, i) => {
        history.add(now, next, (i + 1) * 10_000, i);
        now = next;
      });
      const latest = { desc: now, version: versions.length };
      versions.forEach((version, i) => {
        const then = history.at((i + 1) * 10_000 + 5000, latest);
        expect(shape(then?.desc ?? RingDesc.empty)).toEqual(shape(version));
      });
      expect(history.at(5000, latest)?.desc.size).toBe(0);
      expect(history.at(-1, latest)).toBeUndefined();
    }),
  );
});

test('an instance that was silent for a while is silent in the past too, and only then', () => {
  const history = new RingHistory({ startUnixMs: 0, heartbeatTimeoutMs: 60_000 });
  const at = (heartbeatUnixS: number) =>
    RingDesc.of([InstanceDesc.of({ id: 'a', heartbeatUnixS })]);
  history.add(RingDesc.empty, at(10), 10_000, 0);
  history.add(at(10), at(20), 20_000, 1);
  // Nothing for 300 seconds.
  history.add(at(20), at(320), 320_000, 1);
  history.add(at(320), at(330), 330_000, 1);
  const heartbeatAt = (unixMs: number) =>
    history.at(unixMs, { desc: at(330), version: 1 })?.desc.get('a')?.heartbeatUnixS;
  expect([15_000, 100_000, 319_000, 325_000, 400_000].map(heartbeatAt)).toEqual([
    15, 20, 20, 325, 330,
  ]);
});

test('old changes make room for new ones, and the history says from when on it knows', () => {
  const history = new RingHistory({ startUnixMs: 0, heartbeatTimeoutMs: 0, maxChanges: 2 });
  let now = RingDesc.empty;
  for (const [i, id] of ['a', 'b', 'c'].entries()) {
    const next = now.set(InstanceDesc.of({ id }));
    history.add(now, next, (i + 1) * 1000, i);
    now = next;
  }
  expect(history.sinceUnixMs).toBe(1000);
  expect(history.at(500, { desc: now, version: 3 })).toBeUndefined();
  expect(history.at(1500, { desc: now, version: 3 })).toMatchObject({ version: 1 });
});
