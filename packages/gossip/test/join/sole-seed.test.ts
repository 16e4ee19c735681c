import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { SoleSeed } from '../../src/join/sole-seed.ts';

const addressOf = (at) => `127.0.0.1:${9000 + at}`;
const SEED = addressOf(0);
const MEMBERS = Array.from({ length: 5 }, (_, at) => ({
  name: `m${at}`,
  address: { host: '127.0.0.1', port: 9000 + at },
  state: 'alive',
  protocol: { dMax: 1 },
}));

test.each([
  [0, [SEED]],
  [2000, [SEED]],
  [30_000, []],
])(
  'if the three that dial crash %i ms before the seed, the next dials %j',
  async (ms, expected) => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const dialled = [];
    const soleSeed = new SoleSeed(
      {
        runtime,
        signal: new AbortController().signal,
        members: () => MEMBERS,
        isOwn: (address) => address === addressOf(4),
        join: async (addresses) => dialled.push(...addresses),
      },
      async () => new Map([[SEED, SEED]]),
    );
    for (const at of [1, 2, 3]) soleSeed.onLost(addressOf(at));
    await runtime.runFor(ms);
    soleSeed.onLost(SEED);
    await runtime.runFor(1000);
    expect(dialled).toEqual(expected);
  },
);
