// A program can hold two versions of @ml/cluster, and pass the cluster of one to the adapters of the other.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, deployedSince } from '../harness/releases.ts';

const CURRENT = 'the working tree';
const KEYS = Array.from({ length: 20 }, (_, at) => `key ${at}`);

async function load(version: string, file: string) {
  const root = version === CURRENT ? REPOSITORY_DIR : await builtRelease(version);
  return await import(pathToFileURL(join(root, 'packages/cluster/src', file)).href);
}

test.each(
  deployedSince('9067563f').flatMap((release): [string, string][] => [
    [CURRENT, release],
    [release, CURRENT],
  ]),
)('adapters of %s work on a cluster of %s, also through a hang', async (adapters, clusters) => {
  const { openCluster } = await load(clusters, 'wiring/open-cluster.ts');
  const { rateLimiter: ownLimiter } = await load(clusters, 'adapters/rate-limiter-flexible.ts');
  const { rateLimiter } = await load(adapters, 'adapters/rate-limiter-flexible.ts');
  const { rateLimitStore } = await load(adapters, 'adapters/rate-limit.ts');
  const { socketIoAdapter } = await load(adapters, 'adapters/socket-io/socket-io.ts');
  const runtime = new VirtualRuntime({ seed: 1 });
  const network = new SimNetwork({ runtime, mode: 'tcp', link: { latencyMs: [0.1, 5] } });
  const start = async (host: string) => {
    const node = runtime.node(host);
    const { clock, timers, random } = node;
    const cluster = await openCluster({
      name: host,
      join: ['10.0.0.1:7946'],
      runtime: { clock, timers, random, log: recordingLogger() },
      transport: network.transport({ host, port: 7946 }),
    });
    const store = rateLimitStore(cluster);
    store.init({ windowMs: 600_000 });
    expect(socketIoAdapter(cluster)).toBeTypeOf('function');
    // The limiters of both copies share the store that the first one opens.
    ownLimiter(cluster, { keyPrefix: 'own', points: 9, duration: 600 });
    const limiter = rateLimiter(cluster, { points: 9, duration: 600 });
    const hit = async (key: string) => [
      (await store.increment(key)).totalHits,
      (await limiter.consume(key)).consumedPoints,
    ];
    const counts = async () => new Set((await runtime.settle(Promise.all(KEYS.map(hit)))).flat());
    return { node, host, counts };
  };
  const first = await runtime.settle(start('10.0.0.1'));
  expect(await first.counts()).toEqual(new Set([1]));
  const second = await runtime.settle(start('10.0.0.2'));
  expect(await second.counts()).toEqual(new Set([2]));
  await runtime.runFor(3000);
  network.pause(second.host);
  second.node.pause();
  expect(await first.counts()).toEqual(new Set([3]));
});
