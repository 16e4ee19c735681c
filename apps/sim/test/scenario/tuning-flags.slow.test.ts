import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';

async function oldestMs(observers, memberlist) {
  const nodes = [
    { count: 8 },
    { name: 'observer', count: observers, config: { 'ring.mode': 'observer' } },
  ];
  const text = {
    description: 'd',
    nodes: nodes.filter(({ count }) => count > 0),
    duration: '3m',
    config: { memberlist, ring: { num_tokens: 4 } },
    assert: ['deaths == 0'],
  };
  const { samples } = await runScenario(readScenario('s', JSON.stringify(text)));
  return Math.max(
    ...samples.filter(({ atMs }) => atMs > 60_000).map((one) => one.oldestHeartbeatMs),
  );
}

test.each([0, 1, 4])(
  'the gossip flags govern the heartbeat age of 8 servers with %d observers',
  async (observers) => {
    const slow = { gossip_interval: '10s', gossip_nodes: 1, retransmit_factor: 1 };
    expect(await oldestMs(observers, {})).toBeLessThan(12_000);
    expect(await oldestMs(observers, slow)).toBeGreaterThan(20_000);
  },
);
