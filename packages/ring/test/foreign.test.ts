import { expect, test } from 'vitest';
import { joinRing } from '../src/index.ts';
import { key, startUnixS, world } from './support/lifecyclers.ts';

const REFUSED = { code: 'ML_RING_FOREIGN' };
/** With the metadata of `joinCluster()`. */
const ours = (name: string) => ({ name, meta: Uint8Array.of(0xc1) });
const product = (name: string) => ({ name, meta: new Uint8Array(0) });

/** The member `a` finds the instance `b` under a product's key. R-53 */
function ringWith(addr: string, peers) {
  const at = world();
  const heartbeat = () =>
    at.put({ id: 'b', addr, heartbeatUnixS: startUnixS + Math.floor(at.seconds) });
  const kv = {
    runtime: at.runtime,
    identity: { id: 'a', addr: 'a:80' },
    client: () => at.kv,
    memberlist: { self: ours('a'), members: () => [ours('a'), ...peers] },
  };
  heartbeat();
  return { at, heartbeat, join: () => at.settle(joinRing({ kv, name: 'test', key })) };
}

test.each([
  ["belongs to a product's member", 'b:80', [product('b-0123abcd')], 0],
  ['has no member, in a cluster with a product', 'b:80', [product('c')], 2],
  ["has no member, and a product's port", 'b:9095', [], 2],
])('a ring is refused if an instance %s', async (_, addr, peers, seconds) => {
  const { at, join } = ringWith(addr, peers);
  await expect(join()).rejects.toMatchObject(REFUSED);
  expect([at.seconds, at.entry()]).toEqual([seconds, undefined]);
});

test('an instance is ours if its member is announced late, and stays so when that has gone', async () => {
  const peers = [product('c')];
  const { at, join } = ringWith('b:9095', peers);
  at.runtime.timers.after(1500, () => peers.push(ours('b')));
  await join();
  peers.pop();
  at.put({ id: 'b', addr: 'b:9095', zone: 'moved', heartbeatUnixS: startUnixS + 3 });
  await at.runtime.runFor(5000);
  expect(at.entry().state).toBe('ACTIVE');
});

test("a member leaves when an instance that seemed dead returns as a product's", async () => {
  const peers = [];
  const { at, heartbeat, join } = ringWith('b:80', peers);
  const ring = await join();
  await at.runtime.runFor(5000);
  expect(at.entry().state).toBe('ACTIVE');
  peers.push(product('b'));
  heartbeat();
  await at.runtime.runFor(3000);
  expect(at.entry().state).toBe('LEFT');
  expect(await ring.waitingFor()).toContain('a Grafana product');
});
