import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ReplicaIndex } from '../../src/lookup/replica-index.ts';
import { topologyOf } from '../../src/lookup/topology.ts';
import { RingView } from '../../src/lookup/view.ts';
import { ownersFrom, walkRing } from '../../src/lookup/walk.ts';
import { RingDesc } from '../../src/model/desc.ts';
import { InstanceDesc } from '../../src/model/instance.ts';
import { Tokens } from '../../src/model/tokens.ts';

const token = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 0, max: 0xffffffff }));

/** Rings of up to ten instances. Many tokens lie close together. */
const rings = fc
  .array(
    fc.record({
      zone: fc.constantFrom('', 'a', 'b', 'c', 'd'),
      tokens: fc.array(token, { maxLength: 12 }),
    }),
    { minLength: 1, maxLength: 10 },
  )
  .map((list) =>
    RingDesc.of(
      list.map(({ zone, tokens }, i) =>
        InstanceDesc.of({ id: `i-${i}`, zone, tokens: Tokens.of(tokens) }),
      ),
    ),
  );

const options = fc.record({
  replicationFactor: fc.integer({ min: 1, max: 9 }),
  zoneAwarenessEnabled: fc.boolean(),
  excludedZones: fc.constantFrom([], ['d']),
  heartbeatTimeoutMs: fc.constant(0),
});

describe('the index of replicas', () => {
  test('gives every key the replicas that a walk meets while none adds another', async () => {
    await fc.assert(
      fc.property(rings, options, fc.array(token), (ring, config, keys) => {
        const view = RingView.of(ring, config);
        const noneExtends = new Uint8Array(view.instances.length);
        const { replicas, width } = view.replicaIndex;
        for (const key of keys) {
          const first = view.replicaIndex.find(key);
          expect(Array.from(replicas.subarray(first, first + width))).toEqual(
            walkRing(view, noneExtends, key, config.replicationFactor),
          );
        }
      }),
      { numRuns: 1000 },
    );
  });

  test('finds the token above a key where many tokens share a prefix', async () => {
    const tokens = fc.uniqueArray(fc.integer({ min: 0, max: 300 }), { minLength: 1 });
    await fc.assert(
      fc.property(tokens, fc.array(fc.integer({ min: 0, max: 301 })), (list, keys) => {
        // Each token belongs to an instance of its own.
        const one = (own: number): InstanceDesc =>
          InstanceDesc.of({ id: String(own).padStart(3, '0'), tokens: Tokens.of([own]) });
        const topology = topologyOf(RingDesc.of(list.map(one)));
        const index = new ReplicaIndex(topology, {
          replicationFactor: 1,
          zoneAwarenessEnabled: false,
        });
        for (const key of keys) {
          const [next] = ownersFrom(topology, key);
          expect(index.replicas[index.find(key)]).toBe(next);
        }
      }),
    );
  });
});
