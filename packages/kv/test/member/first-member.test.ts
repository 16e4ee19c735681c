import { expect, test } from 'vitest';
import { readinessOf } from '../../src/internal.ts';
import { TestCluster } from '../support/cluster.ts';

const ALL_PODS = ['dns+seeds:7946'];
const WITH_READY_PODS = [...ALL_PODS, 'dns+ready:7946'];

const ips = (...hosts) => hosts.map((host) => `10.0.0.${host}`);
const types = (nodes) => nodes.map(({ kv }) => kv.joinState.type);

async function startAll(cluster, addresses, more) {
  const nodes = addresses.map((ip) => cluster.prepare({ more }, ip));
  await cluster.settle(Promise.all(nodes.map(({ kv }) => kv.start())));
  return nodes;
}

/** Members at `old` that hold a value, and a policy that drops their packets to and from `fresh`. */
async function blockedRollout(old, fresh, join) {
  const cluster = new TestCluster();
  cluster.setSeeds(...old);
  const [first] = await startAll(cluster, old, { join });
  await cluster.settle(first.kv.values().set('plan', 'large'));
  cluster.resolver.setAddresses('ready', old);
  cluster.setSeeds(...old, ...fresh);
  return { cluster, policy: cluster.network.partition(old, fresh) };
}

test.each([
  [ips(1), ips(11), ALL_PODS],
  [ips(1, 2, 3), ips(11, 12, 13), ALL_PODS],
  [ips(1), ips(11, 12, 13), WITH_READY_PODS],
])('behind a policy, the successors of %j at %j wait, with %j', async (old, fresh, join) => {
  const { cluster, policy } = await blockedRollout(old, fresh, join);
  const nodes = await startAll(cluster, fresh, { join });
  await cluster.runtime.runFor(300_000);
  for (const { kv } of nodes) expect(kv.waitingFor).toContain('hidden behind the silent seeds');
  policy[Symbol.dispose]();
  await cluster.runtime.runFor(30_000);
  for (const { kv } of nodes) expect(await kv.values().get('plan')).toBe('large');
});

test('blocked newcomers wait although DNS had no answer at their start', async () => {
  const [old, fresh] = [ips(1, 2), ips(11, 12)];
  const { cluster } = await blockedRollout(old, fresh, ALL_PODS);
  cluster.setSeeds();
  const nodes = await startAll(cluster, fresh, { join: ALL_PODS });
  await cluster.runtime.runFor(20_000);
  cluster.setSeeds(...old, ...fresh);
  await cluster.runtime.runFor(300_000);
  expect(types(nodes)).toEqual(['unknown', 'unknown']);
});

test.each([
  [WITH_READY_PODS, 'alone'],
  [ALL_PODS, 'unknown'],
])('beside a lost pod, a member that joins %j is %s after 45 s', async (join, type) => {
  const cluster = new TestCluster();
  cluster.setSeeds(...ips(1, 11));
  cluster.resolver.setAddresses('ready', []);
  cluster.network.partition(ips(1), ips(11));
  const nodes = await startAll(cluster, ips(11), { join });
  await cluster.runtime.runFor(46_000 - cluster.runtime.now);
  expect(types(nodes)).toEqual([type]);
});

test('a member does not wait for lost pods that a vanished name has listed', async () => {
  const cluster = new TestCluster();
  cluster.setSeeds(...ips(11));
  cluster.resolver.setAddresses('ready', ips(1, 2));
  cluster.network.partition(ips(1, 2), ips(11));
  const nodes = await startAll(cluster, ips(11), { join: WITH_READY_PODS });
  await cluster.runtime.runFor(60_000);
  expect(types(nodes)).toEqual(['unknown']);
  cluster.resolver.setAddresses('ready', []);
  await cluster.runtime.runFor(30_000);
  expect(types(nodes)).toEqual(['alone']);
});

test.each([
  [{ a: ips(1), b: ips(2), c: ips(11) }, 'joined'],
  [{ a: ips(1, 2), b: ips(3, 4), c: ips(11, 12) }, 'joined'],
  [{ a: ips(1), b: ips(2), c: ips(11, 12) }, 'unknown'],
  [{ a: ips(1, 2, 3), c: ips(11) }, 'unknown'],
  [{ a: ips(1, 2, 3), b: [], c: ips(11) }, 'unknown'],
])('with the names %j, of which c is silent, a cold start is %s', async (names, type) => {
  const cluster = new TestCluster();
  for (const [name, listed] of Object.entries(names)) cluster.resolver.setAddresses(name, listed);
  const running = [...names.a, ...(names.b ?? [])];
  cluster.network.partition(running, names.c);
  const join = Object.keys(names).map((name) => `dns+${name}:7946`);
  const nodes = await startAll(cluster, running, { join });
  await cluster.runtime.runFor(60_000);
  expect(new Set(types(nodes))).toEqual(new Set([type]));
});

test('a new DNS answer ends the backoff of the first pod', async () => {
  const cluster = new TestCluster();
  const [{ kv }] = await startAll(cluster, ips(1), { join: ALL_PODS });
  await cluster.runtime.runFor(35_000);
  cluster.setSeeds(...ips(1));
  await cluster.runtime.runFor(2200 + 15_000);
  expect(kv.waitingFor).toBeUndefined();
});

test.each([
  ['10.0.0.1', 15_000],
  ['127.0.0.1', 0],
])('a member without seeds at %s waits %i ms to be dialled', async (ip, waitMs) => {
  const cluster = new TestCluster();
  const [{ kv }] = await startAll(cluster, [ip], { mayBeSeed: true });
  await cluster.settle(kv.ready());
  expect(cluster.runtime.now).toSatisfy((ms) => ms >= waitMs && ms <= waitMs + 100);
});

test('a member counts as the first although nobody has asked before its seeds go silent', async () => {
  const cluster = new TestCluster();
  for (const host of ips(2, 3)) cluster.network.transport({ host, port: 22 });
  const [{ kv }] = await startAll(cluster, ips(1), { join: ips(1, 2, 3) });
  await cluster.runtime.runFor(15_100);
  cluster.network.partition(ips(1), ips(2, 3));
  await cluster.runtime.runFor(600_000);
  expect([kv.joinState.type, kv.waitingFor]).toEqual(['alone', undefined]);
});

test('readiness waits as long as reads do', async () => {
  const cluster = new TestCluster();
  const transport = cluster.network.transport({ host: '127.0.0.1', port: 9000 });
  const more = { join: ['127.0.0.1:9000'], mayBeUnlisted: true, transport };
  const [{ kv }] = await startAll(cluster, ips(1), more);
  await cluster.runtime.runFor(1000);
  const reason = 'other members may be about to dial this seed';
  expect([kv.waitingFor, readinessOf(kv).reason]).toEqual([reason, reason]);
  await cluster.runtime.runFor(600);
  expect([kv.waitingFor, readinessOf(kv)]).toEqual([undefined, { type: 'ready' }]);
});
