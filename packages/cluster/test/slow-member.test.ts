import { sleep } from '@ml/runtime';
import { expect, test } from 'vitest';
import { World } from './support/world.ts';

test('a member that runs in short slices is not flooded with connections', async () => {
  const world = new World();
  const { runtime, network } = world;
  const listen = (host: string) => network.transport({ host, port: 7946 });
  let connections = 0;
  const counting = (host: string) => {
    const transport = listen(host);
    for (const method of ['sendPacket', 'dial']) {
      const original = transport[method].bind(transport);
      transport[method] = (to, ...rest) => {
        if (to.host === '10.0.0.9') connections += 1;
        return original(to, ...rest);
      };
    }
    return transport;
  };
  const hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const start = (host: string) => world.startOne(host, { transport: counting(host) }, host);
  const healthy = await runtime.settle(Promise.all(hosts.map(start)));
  const slow = await runtime.settle(world.startOne('slow', {}, '10.0.0.9'));
  await runtime.runFor(3000);

  // Each has dialled it once, so the counter works.
  expect(connections).toBeGreaterThanOrEqual(healthy.length);
  connections = 0;
  for (let second = 0; second < 20; second += 1) {
    const frozen = slow.freeze();
    await runtime.settle(sleep(runtime, 990));
    frozen[Symbol.dispose]();
    await runtime.runFor(10);
  }
  expect(connections / healthy.length / 20).toBeLessThan(1.5);
  for (const { cluster } of [slow, ...healthy]) expect(cluster.members).toHaveLength(4);
});
