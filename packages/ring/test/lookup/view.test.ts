import { VirtualRuntime } from '@ml/runtime/virtual';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Operation, Read, Reporting, Write, WriteNoExtend } from '../../src/lookup/operation.ts';
import { RingView } from '../../src/lookup/view.ts';
import { RingDesc } from '../../src/model/desc.ts';
import { InstanceDesc, isHeartbeatFresh } from '../../src/model/instance.ts';
import { Tokens } from '../../src/model/tokens.ts';
import { ViewReader } from '../../src/reader/read-ring.ts';
import { vectors } from '../support/vectors.ts';

const options = {
  replicationFactor: 1,
  zoneAwarenessEnabled: false,
  excludedZones: [],
  heartbeatTimeoutMs: 60_000,
};

describe('counts', () => {
  test.each(vectors.get.rings)('$name: as the reference counts', (vector) => {
    const ring = RingDesc.of(
      Object.entries(vector.instances).map(([id, { zone, tokens }]) =>
        InstanceDesc.of({ id, zone, tokens: Tokens.of(tokens ?? []) }),
      ),
    );
    const { excludedZones } = vector.config;
    const view = RingView.of(ring, { ...options, excludedZones });
    const reader = new ViewReader(() => view, new VirtualRuntime({ seed: 1 }).clock);
    const { instances, withTokens, writableWithTokens } = reader.counts();
    expect({
      instancesCount: instances,
      instancesWithTokensCount: withTokens,
      writableInstancesWithTokensCount: writableWithTokens,
      zonesCount: reader.zones.length,
    }).toEqual(vector.counts);
  });
});

describe('tokens held twice', () => {
  const leaving = InstanceDesc.of({ id: 'a', state: 'LEAVING', tokens: Tokens.of([1, 5]) });
  const active = InstanceDesc.of({ id: 'b', tokens: Tokens.of([5, 9]) });

  test('belong to one instance, whatever order they came in', () => {
    const view = RingView.of(RingDesc.of([active, leaving]), options);
    expect(Array.from(view.topology.tokens)).toEqual([1, 5, 9]);
    expect(Array.from(view.topology.owners)).toEqual([0, 1, 1]);
  });

  test('change hands when a state changes', () => {
    const view = RingView.of(RingDesc.of([active, leaving]), options);
    const back = RingDesc.of([active, leaving.with({ state: 'ACTIVE' })]);
    expect(Array.from(view.update(back).view.topology.owners)).toEqual([0, 0, 1]);
  });
});

describe('operations', () => {
  const named = { Write, WriteNoExtend, Read, Reporting };

  test.each(Object.entries(named))('%s has the mask of the reference', (name, operation) => {
    expect(operation.mask).toBe(vectors.get.operations[name]);
  });

  test('tell their states', () => {
    expect(Read.healthyStates).toEqual(['ACTIVE', 'LEAVING', 'PENDING']);
    expect(Write.extendsOn).toEqual(['LEAVING', 'PENDING', 'JOINING', 'LEFT']);
    expect(Operation.of(['ACTIVE', 'LEAVING']).mask).toBe(3);
  });

  test('a state without a name takes part in reporting only', () => {
    expect([Write, Read, Reporting].map((operation) => operation.accepts(9))).toEqual([
      false,
      false,
      true,
    ]);
    expect(Write.extends(9)).toBe(false);
    expect(Reporting.accepts(-1)).toBe(false);
  });
});

describe('a view that follows a ring', () => {
  const startUnixS = 1_000_000;
  const ids = ['a', 'b', 'c', 'd', 'e'] as const;
  const ring = RingDesc.of(
    ids.map((id, i) =>
      InstanceDesc.of({
        id,
        zone: id === 'e' ? 'closed' : 'open',
        heartbeatUnixS: startUnixS,
        tokens: Tokens.of([i + 1]),
      }),
    ),
  );
  const steps = fc.array(
    fc.record({
      laterMs: fc.constantFrom(0, 1, 20_000, 60_000, -30_000),
      beats: fc.uniqueArray(
        fc.record({
          id: fc.constantFrom(...ids),
          agoS: fc.constantFrom(0, 10, 59, 60, 61, -30),
          state: fc.constantFrom('ACTIVE', 'ACTIVE', 'LEAVING', 'JOINING', 'PENDING'),
        }),
        { maxLength: 3, selector: ({ id }) => id },
      ),
      asked: fc.subarray([Read, Write, Reporting]),
    }),
    { maxLength: 12 },
  );

  test.each([[[]], [['closed']]])(
    'without the zones %j answers as one that is made anew',
    async (zones) => {
      await fc.assert(
        fc.property(steps, (list) => {
          const followed = { ...options, excludedZones: zones };
          let nowUnixMs = startUnixS * 1000;
          let desc = ring;
          let view = RingView.of(desc, followed, nowUnixMs);
          for (const { laterMs, beats, asked } of list) {
            nowUnixMs += laterMs;
            for (const { id, agoS, state } of beats) {
              const known = desc.get(id) ?? InstanceDesc.of({ id });
              const heartbeatUnixS = Math.floor(nowUnixMs / 1000) - agoS;
              desc = desc.set(known.with({ heartbeatUnixS, state }));
            }
            ({ view } = view.update(desc, nowUnixMs));
            const anew = RingView.of(desc, followed, nowUnixMs);
            for (const operation of asked) {
              for (const atMs of [nowUnixMs, nowUnixMs + 1000, nowUnixMs - 1000]) {
                const { flags } = view.healthFor(operation, atMs);
                expect(flags).toEqual(anew.healthFor(operation, atMs).flags);
              }
            }
          }
        }),
        { numRuns: 500 },
      );
    },
  );
});

describe('a heartbeat', () => {
  const nowUnixS = 1_000_000;
  const nowUnixMs = nowUnixS * 1000;
  const one = InstanceDesc.of({ id: 'a', heartbeatUnixS: nowUnixS, tokens: Tokens.of([1]) });
  const view = RingView.of(RingDesc.of([one]), options);

  test('expires to the millisecond, and counts again when the clock is set back', () => {
    const isFound = (ms: number): boolean => {
      const { flags } = view.healthFor(Write, nowUnixMs + ms);
      return flags[0] === 1;
    };
    const times = [0, 60_000, 60_001, 60_000, 60_001];
    expect(times.map(isFound)).toEqual([true, true, false, true, false]);
  });

  test('of a later version counts at once and leaves the earlier version as it was', () => {
    const later = view.update(RingDesc.of([one.with({ heartbeatUnixS: nowUnixS + 10 })])).view;
    expect(later.isFresh(0, nowUnixMs + 70_000)).toBe(true);
    expect(view.isFresh(0, nowUnixMs + 70_000)).toBe(false);
  });

  test('leaves the index of replicas as it is', () => {
    const { replicaIndex } = view;
    const later = view.update(RingDesc.of([one.with({ heartbeatUnixS: nowUnixS + 10 })])).view;
    expect(later.replicaIndex).toBe(replicaIndex);
  });
});

test.each(vectors.misc.heartbeat)(
  'a heartbeat of age $ageSeconds s with timeout $timeoutSeconds s is fresh: $healthy',
  ({ ageSeconds, timeoutSeconds, healthy }) => {
    const instance = InstanceDesc.of({ id: 'a', heartbeatUnixS: 1_000_000 });
    const nowUnixMs = 1_000_000_000 + ageSeconds * 1000;
    expect(isHeartbeatFresh(instance, nowUnixMs, timeoutSeconds * 1000)).toBe(healthy);
  },
);
