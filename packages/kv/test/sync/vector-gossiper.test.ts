import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { ALL_IDS } from '../../src/sync/messages.ts';
import { VectorGossiper } from '../../src/sync/vector-gossiper.ts';

const PACE = { periodMs: 2000, maxDelayMs: 2000 };
const PEERS = Array.from({ length: 20 }, (_, at) => ({ name: `peer-${at}` }));

/** The fan-outs of the first 20 rounds among silent peers. `afterRound` gets the gossiper and the round's number. */
async function fanOuts(afterRound = () => {}) {
  const runtime = new VirtualRuntime({ seed: 1 });
  const rounds = new Map();
  const send = () => rounds.set(runtime.now, (rounds.get(runtime.now) ?? 0) + 1);
  using gossiper = new VectorGossiper({ runtime, peers: () => PEERS, send }, PACE);
  gossiper.setWriter({ ...PACE, hasEnded: () => false });
  for (let round = 1; round <= 20; round++) {
    while (rounds.size < round) await runtime.runFor(100);
    afterRound(gossiper, round);
  }
  return [...rounds.values()].join(' ');
}

test('a member keeps the highest fan-out for three silent passes, and then starts each pass with one peer, K-81', async () => {
  expect(await fanOuts()).toBe('1 2 4 8 16 16 16 1 2 4 8 16 1 2 4 8 16 1 2 4');
});

test('a member that still receives vectors keeps the highest fan-out, K-81', async () => {
  const vector = { ...PACE, heartbeats: [], range: ALL_IDS, isAnswer: false };
  const sent = await fanOuts((gossiper, round) => round % 3 === 0 && gossiper.onVector(vector));
  expect(sent).toBe(`1 2 4 8${' 16'.repeat(16)}`);
});
