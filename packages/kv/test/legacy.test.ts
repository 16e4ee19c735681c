import { resolveConfig } from '@ml/runtime/config';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { createMemberlistKv, decodeKeyValuePair, memberlistKvConfig } from '../src/index.ts';

test('the old config sets the name, label and join list, and selects the old event types', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const network = new SimNetwork({ runtime });
  const start = (n: number, clusterLabel: string) =>
    runtime.settle(
      createMemberlistKv({
        config: resolveConfig(memberlistKvConfig, {
          nodeName: `n${n}`,
          randomizeNodeName: false,
          clusterLabel,
          joinMembers: ['10.0.0.1'],
        }),
        codecs: [],
        runtime,
        transport: network.transport({ host: `10.0.0.${n}`, port: 7946 }),
        dns: { resolve: async () => ({ addresses: [], failures: [], notFound: [] }) },
        resolveHost: async () => [],
      }),
    );
  await using seed = await start(1, 'blue');
  const events = seed.memberlist?.events();
  await using _stranger = await start(2, 'green');
  await using _peer = await start(3, 'blue');
  await runtime.runFor(1000);
  expect(seed.status().members.map(({ name }) => name)).toEqual(['n1', 'n3']);
  expect((await events?.next())?.value).toMatchObject({ type: 'join', member: { name: 'n3' } });
});

test('the old entry point throws the old error code', () => {
  expect(() => decodeKeyValuePair(Uint8Array.of(0x12, 9))).toThrow(
    expect.objectContaining({ code: 'ML_KV_WIRE' }),
  );
});
