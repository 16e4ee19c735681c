// Who looks for missing seeds in a large cluster. K-38
import { VirtualRuntime } from '@ml/runtime/virtual';
import { formatAddress } from '@ml/transport/internal';
import { expect, test } from 'vitest';
import { REJOIN_INTERVAL_MS, Rejoiner } from '../../src/join/rejoiner.ts';

const INTERVALS = 200;

const group = (net, length) =>
  Array.from({ length }, (_, at) => ({
    address: { host: `10.${net}.${at >> 8}.${at & 255}`, port: 7946 },
    protocol: { pMin: 2, pCur: 2, dMax: 112 },
  }));

/** The share of the intervals in which `self` looks the seeds up, while its member list does not change. */
async function lookingShare(self, seeds, others) {
  const time = new VirtualRuntime({ seed: 1 });
  const addresses = seeds.map(({ address }) => formatAddress(address));
  let lookups = 0;
  const lookUp = async () => {
    lookups += 1;
    return { addresses, failures: [] };
  };
  const options = {
    runtime: time.node('self'),
    signal: new AbortController().signal,
    members: () => [...seeds, ...others],
    isOwn: (address) => address === formatAddress(self.address),
    rejoinMissingIntervalMs: REJOIN_INTERVAL_MS,
  };
  using rejoiner = new Rejoiner(options, { lookUp }, () => self);
  rejoiner.startJoiningMissing();
  await time.runFor(INTERVALS * REJOIN_INTERVAL_MS);
  return lookups / INTERVALS;
}

// After all seeds have crashed, the others list them for minutes, but new seeds wait for only 15 s.
test('a few members that are no seeds leave no lookup to the seeds', async () => {
  const others = group(2, 3);
  expect(await lookingShare(others[0], group(1, 300), others)).toBeGreaterThan(0.97);
});

test('the seeds share their lookups, and so do many other members', async () => {
  const [seeds, others] = [group(1, 160), group(2, 160)];
  for (const self of [seeds[0], others[0]])
    expect(await lookingShare(self, seeds, others)).toBeCloseTo(32 / 160, 1);
});
