import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RingInspection } from '../src/inspection/inspection.ts';
import { lookUpKey } from '../src/lookup/lookup.ts';
import { Write } from '../src/lookup/operation.ts';
import { RingView } from '../src/lookup/view.ts';
import { RingDesc } from '../src/model/desc.ts';
import { InstanceDesc } from '../src/model/instance.ts';
import { TOKEN_SPACE, Tokens } from '../src/model/tokens.ts';

const nowUnixS = 1_700_000_000;
const nowUnixMs = nowUnixS * 1000;

/** Up to eight instances with eight tokens at most, some of them silent or in transit. */
const rings = fc
  .array(
    fc.record({
      zone: fc.constantFrom('a', 'b', 'c'),
      state: fc.constantFrom('ACTIVE', 'ACTIVE', 'ACTIVE', 'LEAVING', 'JOINING' as const),
      silent: fc.boolean(),
      tokens: fc.uniqueArray(fc.integer({ min: 0, max: TOKEN_SPACE / 8 - 1 }), { maxLength: 8 }),
    }),
    { minLength: 1, maxLength: 8 },
  )
  .map((list) =>
    RingDesc.of(
      list.map(({ silent, tokens, ...init }, i) =>
        InstanceDesc.of({
          ...init,
          id: `i-${i}`,
          heartbeatUnixS: silent ? nowUnixS - 1000 : nowUnixS,
          // No two instances have the same token.
          tokens: Tokens.of(tokens.map((token) => token * 8 + i)),
        }),
      ),
    ),
  );

const options = fc.record({
  replicationFactor: fc.integer({ min: 1, max: 3 }),
  zoneAwarenessEnabled: fc.boolean(),
  excludedZones: fc.constant([]),
  heartbeatTimeoutMs: fc.constant(60_000),
});

/** The ids of the healthy replicas of a key; undefined if a write fails. */
function lookUp(view: RingView, key: number): readonly string[] | undefined {
  try {
    const { instances } = lookUpKey(view, { key, operation: Write, nowUnixMs });
    return instances.map(({ id }) => id);
  } catch {
    return undefined;
  }
}

describe('an inspection of a ring', () => {
  test('counts a key as lost exactly if a lookup for a write refuses it', async () => {
    await fc.assert(
      fc.property(rings, options, (desc, how) => {
        const view = RingView.of(desc, how, nowUnixMs);
        const { tokens } = view.topology;
        let lost = 0;
        tokens.forEach((token, i) => {
          const from = tokens.at(i - 1) ?? 0;
          const width = token > from ? token - from : token - from + TOKEN_SPACE;
          if (lookUp(view, from) === undefined) lost += width / TOKEN_SPACE;
        });
        const health = RingInspection.of(desc, how, nowUnixMs).keyHealth(nowUnixMs);
        expect(health.lost).toBeCloseTo(lost, 9);
        const all = health.lost + health.atQuorum + health.full;
        expect(all).toBeCloseTo(tokens.length === 0 ? 0 : 1, 9);
      }),
    );
  });

  test('tells for each instance and zone how many keys are lost without it', async () => {
    await fc.assert(
      fc.property(rings, options, (desc, how) => {
        const inspection = RingInspection.of(desc, how, nowUnixMs);
        const health = inspection.keyHealth(nowUnixMs);
        const lostIf = (isDown: (one: InstanceDesc | undefined) => boolean): number =>
          inspection.keyHealth(nowUnixMs, (id) => isDown(desc.get(id))).lost - health.lost;
        for (const [position, instance] of desc.instances.entries()) {
          const lost = lostIf((one) => one === instance);
          expect(health.lostWithout[position]).toBeCloseTo(lost, 9);
        }
        for (const [i, zone] of inspection.zones.entries()) {
          expect(health.lostWithoutZone[i]).toBeCloseTo(
            lostIf((one) => one?.zone === zone),
            9,
          );
        }
      }),
    );
  });

  test('walks to the replicas that a lookup names, and says why it passes others over', async () => {
    await fc.assert(
      fc.property(
        rings,
        options,
        fc.integer({ min: 0, max: TOKEN_SPACE - 1 }),
        (desc, how, key) => {
          const inspection = RingInspection.of(desc, how, nowUnixMs);
          const { steps, healthy, needed } = inspection.walk(key, nowUnixMs);
          const found = steps.flatMap((step) =>
            step.skipped === undefined && step.healthy ? [desc.instances[step.position]?.id] : [],
          );
          expect(found).toHaveLength(healthy);
          const answer = lookUp(RingView.of(desc, how, nowUnixMs), key);
          if (healthy > 0 && healthy >= needed) expect(found).toEqual(answer);
          else expect(answer).toBeUndefined();
          const { positions } = inspection.writersOf(key, nowUnixMs);
          expect(positions.map((position) => desc.instances[position]?.id)).toEqual(found);
        },
      ),
    );
  });

  test('names the zone, the instance itself or its state as the reason', () => {
    const one = (id: string, zone: string, tokens: number[]) =>
      InstanceDesc.of({ id, zone, tokens: Tokens.of(tokens), heartbeatUnixS: nowUnixS });
    const desc = RingDesc.of([
      one('a-0', 'a', [10, 20]),
      one('a-1', 'a', [30]),
      one('b-0', 'b', [40]).with({ state: 'LEAVING' }),
      one('b-1', 'b', [50]),
    ]);
    const how = {
      replicationFactor: 2,
      zoneAwarenessEnabled: true,
      excludedZones: [],
      heartbeatTimeoutMs: 60_000,
    };
    const { steps } = RingInspection.of(desc, how, nowUnixMs).walk(0, nowUnixMs);
    expect(steps.map(({ position, skipped }) => [position, skipped])).toEqual([
      [0, undefined],
      [0, 'same'],
      [1, 'zone'],
      [2, 'state'],
      [3, undefined],
    ]);
  });

  test('does not count the keys again for a heartbeat', () => {
    const instance = InstanceDesc.of({
      id: 'a',
      tokens: Tokens.of([1]),
      heartbeatUnixS: nowUnixS,
    });
    const how = {
      replicationFactor: 1,
      zoneAwarenessEnabled: false,
      excludedZones: [],
      heartbeatTimeoutMs: 60_000,
    };
    const first = RingInspection.of(RingDesc.of([instance]), how, nowUnixMs);
    const health = first.keyHealth(nowUnixMs);
    const beat = RingDesc.of([instance.with({ heartbeatUnixS: nowUnixS + 5 })]);
    const second = first.after(beat, nowUnixMs + 5000);
    expect(second.keyHealth(nowUnixMs + 5000)).toBe(health);
    const expired = second.keyHealth(nowUnixMs + 66_000);
    expect(expired.lost).toBe(1);
    expect(second.keyHealth(nowUnixMs + 5000)).toBe(health);
    expect(second.keyHealth(nowUnixMs + 66_000)).toBe(expired);
  });
});

test('an instance is safe to restart exactly if all its keys can be written without it', async () => {
  const property = fc.property(rings, options, fc.boolean(), (desc, settings, drains) => {
    const inspection = RingInspection.of(desc, settings, nowUnixMs);
    const { instances } = inspection.restartSafety(nowUnixMs, () => false, drains);
    for (const [position, instance] of inspection.instances.entries()) {
      const keys = inspection.tokenOwners.tokens.filter((key) =>
        inspection.writersOf(key, nowUnixMs).positions.includes(position),
      );
      const worksWith = (change) => {
        const view = RingView.of(desc.set(instance.with(change)), settings, nowUnixMs);
        return keys.every((key) => lookUp(view, key) !== undefined);
      };
      const isSafe =
        worksWith({ heartbeatUnixS: 1 }) && (!drains || worksWith({ state: 'LEAVING' }));
      expect(instances[position], instance.id).toBe(Number(isSafe));
    }
  });
  await fc.assert(property);
});

test("a tenant's cached shard follows the heartbeats", async () => {
  const property = fc.property(rings, options, (desc, settings) => {
    const later = RingDesc.of(
      desc.instances.map((one) => one.with({ heartbeatUnixS: nowUnixS + 1 })),
    );
    const first = RingInspection.of(desc, settings, nowUnixMs);
    const shardOf = (inspection) =>
      inspection.shard('acme', 2).instances.map(({ id, heartbeatUnixS }) => [id, heartbeatUnixS]);
    const expected = shardOf(first).map(([id]) => [id, nowUnixS + 1]);
    expect(shardOf(first.after(later, nowUnixMs))).toEqual(expected);
  });
  await fc.assert(property);
});
