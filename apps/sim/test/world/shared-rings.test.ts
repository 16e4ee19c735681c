import { ringCodec } from '@ml/ring';
import { createRingCodec } from '@ml/ring/internal';
import { InstanceDesc, RingDesc, Tokens } from '@ml/ring/model';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SharedRings } from '../../src/world/servers/shared-rings.ts';

const entry = fc.record({
  id: fc.nat(5),
  heartbeatUnixS: fc.integer({ min: 1, max: 3 }),
  token: fc.nat(1),
});
const rings = fc
  .array(entry, { maxLength: 6 })
  .map((all) =>
    RingDesc.of(
      all.map(({ id, heartbeatUnixS, token }) =>
        InstanceDesc.of({ id: `i${id}`, heartbeatUnixS, tokens: Tokens.of([10 * id + token]) }),
      ),
    ),
  );

function outcome(codec, bytes, known) {
  let skipped = 0;
  try {
    const incoming = codec.decode(bytes, known, (items) => (skipped += items));
    return [
      ringCodec.encode(known.merge(incoming, { localCas: false, nowUnixMs: 0 }).value),
      skipped,
    ];
  } catch (error) {
    return error.message;
  }
}

test('each receiver of a message gets what its own codec would give, whatever its limit and its ring', async () => {
  const receivers = fc.array(fc.tuple(fc.constantFrom(1, 2, 4, 100), rings), {
    minLength: 2,
    maxLength: 4,
  });
  await fc.assert(
    fc.property(rings, receivers, (sent, all) => {
      const [shared, bytes] = [new SharedRings(), ringCodec.encode(sent)];
      for (const [maxInstances, known] of all)
        expect(outcome(shared.codec(maxInstances), bytes, known)).toEqual(
          outcome(createRingCodec({ maxInstances }), bytes, known),
        );
    }),
  );
});

test('receivers share the decoded heartbeat', () => {
  const shared = new SharedRings();
  const bytes = ringCodec.encode(RingDesc.of([InstanceDesc.of({ id: 'a', heartbeatUnixS: 1 })]));
  expect(shared.codec(100).decode(bytes)).toBe(shared.codec(100).decode(bytes));
});
