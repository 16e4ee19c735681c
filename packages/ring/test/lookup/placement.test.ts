import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Write } from '../../src/lookup/operation.ts';
import { placementOf } from '../../src/lookup/placement.ts';
import { RingView } from '../../src/lookup/view.ts';
import { walkRing } from '../../src/lookup/walk.ts';
import { RingDesc } from '../../src/model/desc.ts';
import { InstanceDesc } from '../../src/model/instance.ts';
import { Tokens } from '../../src/model/tokens.ts';

const token = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 0, max: 0xffffffff }));

const rings = fc
  .array(
    fc.record({
      zone: fc.constantFrom('', 'a', 'b', 'c'),
      state: fc.constantFrom('ACTIVE', 'ACTIVE', 'LEAVING', 'JOINING'),
      tokens: fc.array(token, { maxLength: 8 }),
    }),
    { maxLength: 10 },
  )
  .map((list) =>
    RingDesc.of(
      list.map(({ tokens, ...one }, i) =>
        InstanceDesc.of({ id: `i-${i}`, ...one, tokens: Tokens.of(tokens) }),
      ),
    ),
  );

const options = fc.record({
  replicationFactor: fc.integer({ min: 1, max: 5 }),
  zoneAwarenessEnabled: fc.boolean(),
});

describe('the placement of a ring', () => {
  test('gives each key the instances that a lookup for writing meets, also while some leave', async () => {
    await fc.assert(
      fc.property(rings, options, fc.array(token), (ring, config, keys) => {
        const { tokens, starts, replicas } = placementOf(ring, config);
        const view = RingView.of(ring, { ...config, excludedZones: [], heartbeatTimeoutMs: 0 });
        const { flags } = view.healthFor(Write, 0);
        for (const key of keys) {
          const range = tokens.filter((one) => one <= key).length;
          expect(Array.from(replicas.subarray(starts[range], starts[range + 1]))).toEqual(
            walkRing(view, flags, key, config.replicationFactor),
          );
        }
      }),
      { numRuns: 1000 },
    );
  });
});
