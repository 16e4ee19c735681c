import { describe, expect, test } from 'vitest';
import { createPartitionRingCodec, createRingCodec, horizonAt } from '../../src/internal.ts';
import { InstanceDesc, RingDesc, Tokens } from '../../src/model/index.ts';
import { activePartitions } from '../partition/partitions.ts';

const NOW_S = 1_800_000_000;
const RULE = { horizonUnixS: () => horizonAt(NOW_S * 1000) };

/** What `stored` becomes when a peer sends `sent`. */
function received(codec, stored, sent) {
  const incoming = codec.decode(codec.encode(sent), stored);
  return stored.merge(incoming, { localCas: false, nowUnixMs: NOW_S * 1000 }).value;
}

const entry = (id, aheadS, tokens = [1]) =>
  InstanceDesc.of({ id, heartbeatUnixS: NOW_S + aheadS, tokens: Tokens.of(tokens) });

describe.each([
  // Seconds ahead of the clock: stored, sent, kept with the horizon, and kept without it.
  [0, 5, 5, 5],
  [5, 0, 5, 5],
  [0, 600, 600, 600],
  [600, 0, 600, 600],
  [0, 601, 0, 601],
  [601, 0, 0, 601],
  [7200, -30, -30, 7200],
  [7200, 7205, 7200, 7205],
])('%d s ahead is stored, and %d s ahead arrives', (storedS, sentS, withS, withoutS) => {
  test('in a ring', () => {
    const [stored, sent] = [storedS, sentS].map((aheadS) => RingDesc.of([entry('a', aheadS)]));
    const kept = [RULE, {}].map(
      (rule) => received(createRingCodec(rule), stored, sent).get('a').heartbeatUnixS - NOW_S,
    );
    expect(kept).toEqual([withS, withoutS]);
  });

  test('in a partition ring', () => {
    const at = (aheadS) => activePartitions([0], [['a', 0]], (NOW_S + aheadS) * 1000);
    const [stored, sent] = [at(storedS), at(sentS)];
    const stamps = (ring) => [ring.partition(0).stateUnixS, ring.owner('a').updatedUnixS];
    expect(stamps(received(createPartitionRingCodec(RULE), stored, sent))).toEqual(
      stamps(at(withS)),
    );
    expect(stamps(received(createPartitionRingCodec(), stored, sent))).toEqual(
      stamps(at(withoutS)),
    );
  });
});

test('an unknown instance from the future is left out, and the rest of its message is taken', () => {
  const sent = RingDesc.of([entry('b', 601, [2]), entry('c', 0, [3])]);
  const ring = received(createRingCodec(RULE), RingDesc.of([entry('a', 0)]), sent);
  expect(ring.mergeContent()).toEqual(['a', 'c']);
});

test('an entry that replaces one from the future gives up a token that another instance holds', () => {
  const stored = RingDesc.of([entry('a', 0, [1]), entry('b', 7200, [2])]);
  const ring = received(createRingCodec(RULE), stored, RingDesc.of([entry('b', 0, [1, 3])]));
  expect([...ring.get('b').tokens.values]).toEqual([3]);
});
