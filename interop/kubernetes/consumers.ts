import assert from 'node:assert/strict';
import { RedisStreams } from '../harness/redis-streams.ts';
import { Namespace } from './namespace.ts';

/** The manifest of examples/redis-streams processes each entry once through a rollout. Redis runs on the node. */
export async function rollOutConsumers(): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  await using namespace = await Namespace.create('consumers');
  const nodeIp = await namespace.kubectl(
    'get nodes --output jsonpath={.items[0].status.addresses[0].address}',
  );
  const redis = await RedisStreams.start(nodeIp, cleanup);
  await namespace.kubectl(
    'create secret generic consumers',
    `--from-literal=CLUSTER_SECRET=${'only-for-this-test-'.repeat(2)}`,
    `--from-literal=REDIS_URL=${redis.url}`,
  );
  await namespace.apply('examples/redis-streams/deploy/kubernetes.yaml');
  await namespace.settled(3);
  const { added, processed } = await redis.underLoad(async () => {
    await namespace.kubectl('rollout restart deployment/consumers');
    await namespace.rolledOut('deployment/consumers');
    await namespace.settled(3);
  });
  assert.deepEqual(processed, added);
}
