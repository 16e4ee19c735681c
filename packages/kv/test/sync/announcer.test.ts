import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { Announcer } from '../../src/sync/announcer.ts';

test('changes go to a few peers in each turn of the event loop, and to all in order, K-83', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const capable = Array.from({ length: 1000 }, (_, at) => at);
  const sent = [];
  const send = (peer, [change]) => sent.push(`${change} to ${peer}`);
  using announcer = new Announcer(runtime, { capable }, { send });
  for (const change of [1, 2]) announcer.announce(Uint8Array.of(change));
  expect(sent).toHaveLength(64);
  await runtime.runFor(1);
  expect(sent).toEqual([1, 2].flatMap((change) => capable.map((peer) => `${change} to ${peer}`)));
});
