import { expect, test } from 'vitest';

import { many, ProductCluster, pyroscope } from '../../apps/server/test/support/product-cluster.ts';
import { adviseCommand } from '../../apps/sim/src/cli/advise.ts';

test("ml-sim advise takes a cluster's members, rings and gossip settings from its observer", async () => {
  await using cluster = await ProductCluster.open(
    `${pyroscope()}\nmemberlist: { retransmit_factor: 1, gossip_interval: 1s }`,
  );
  await cluster.start(many('ingester', 12, 3));
  await cluster.observe();
  await cluster.runFor(20_000);
  const url = await cluster.app.listen({ host: '127.0.0.1', port: 0 });
  let text = '';
  const stdout = (more: string): void => {
    text += more;
  };
  const context = {
    env: {},
    signal: new AbortController().signal,
    stdout,
    stderr: stdout,
    showsProgress: false,
  };
  try {
    expect(await adviseCommand.run(['--observer', url], context)).toBe(0);
  } finally {
    await cluster.app.close();
  }
  expect(text).toMatch(
    /^cluster: 14 nodes of a Grafana product in 3 zones.* every 5s, 16 tokens$/m,
  );
  expect(text).toMatch(/^current: -memberlist.gossip-interval=1s .*retransmit-factor=1$/m);
  expect(text).toMatch(/^change the settings: the current ones fail on heartbeat age/);
  expect(text).toMatch(/^ {2}-memberlist.*retransmit-factor=[2-9]/m);
});
