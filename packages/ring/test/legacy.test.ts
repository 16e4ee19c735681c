import { defaultsOf } from '@ml/config';
import { inMemoryKv } from '@ml/kv';
import { recordingLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { ownRingOf, ringSection } from '../src/config.ts';
import * as ml from '../src/index.ts';
import { key as foreignKey, startUnixS, world } from './support/lifecyclers.ts';

const identity = { id: 'a', addr: '10.0.0.1:80', zone: 'z' };
const block = { ...defaultsOf(ml.ringConfig), numTokens: 4 };

function setUp(key = 'k') {
  const { runtime: virtual, kv: client, settle, put } = world();
  const log = recordingLogger();
  const runtime = { clock: virtual.clock, timers: virtual.timers, random: virtual.random, log };
  const common = { name: 'r', key, runtime };
  return { virtual, client, settle, put, log, runtime, common, kv: { client: () => client } };
}

test('joinRing with an identity resolves when ACTIVE, with the defaults of the first release', async () => {
  const { settle, common, kv, client } = setUp();
  const joined = await settle(
    ml.joinRing({ ...common, kv, identity, config: { joinAfterMs: 3000 } }),
  );
  const { lifecycler, ring } = joined;
  expect([lifecycler.state, lifecycler.tokens.size, ring.replicationFactor]).toEqual([
    'ACTIVE',
    128,
    1,
  ]);
  expect(lifecycler.summary()).toMatchObject({ instances: 1, healthyInZone: 1, zones: ['z'] });
  await settle(joined.close());
  expect((await settle(client.get('k')))?.has('a')).toBe(false);
});

test('joinRing with an identity stays out of the ring of a Grafana product', async () => {
  const { settle, common, kv, put } = setUp(foreignKey);
  put({ id: 'ingester', heartbeatUnixS: startUnixS });
  await expect(settle(ml.joinRing({ ...common, kv, identity }))).rejects.toThrow(
    ml.ForeignRingError,
  );
});

test('delegates choose the state, restore tokens and announce leaving', async () => {
  const { settle, common, client, log } = setUp();
  const store = ml.memoryTokensStore('{"tokens":[7]}');
  const leave = ml.leaveOnStoppingDelegate(log, ml.instanceRegisterDelegate('JOINING', 4));
  const delegate = ml.tokensPersistencyDelegate({ store, loadState: 'ACTIVE', log }, leave);
  const config = ml.basicLifecyclerConfigOf({ ...block, unregisterOnShutdown: false });
  const one = await settle(
    ml.createBasicLifecycler({ ...common, client, identity, config, delegate }),
  );
  expect([one.state, one.tokens.size, one.tokens.has(7)]).toEqual(['JOINING', 4, true]);
  expect(store.text).toBe(ml.formatTokens(one.tokens));
  await settle(one.close());
  expect(client.stored('k')?.get('a')?.state).toBe('LEAVING');
});

test('the auto-forget delegate removes a silent instance', () => {
  const options = { instanceId: 'a', heartbeatTimeoutMs: 1000, replicationFactor: 1 };
  const forget = ml.createAutoForget({ ...options, runtime: { log: recordingLogger() } });
  const delegate = forget.delegate(ml.instanceRegisterDelegate('ACTIVE', 1));
  const sizes = [1, 11, 12].map((s) => {
    const ring = ml.RingDesc.of(
      [
        { id: 'a', heartbeatUnixS: s },
        { id: 'b', heartbeatUnixS: 1 },
      ].map(ml.InstanceDesc.of),
    );
    return delegate.onHeartbeat(ring, s * 1000).size;
  });
  expect(sizes).toEqual([2, 2, 1]);
});

test.each([
  [{ canExpand: false, maxErrors: ({ healthy }: ml.Candidates) => healthy - 1 }, 2],
  [{ ...ml.quorumStrategy, maxErrors: () => 0 }, 0],
  [{ ...ml.quorumStrategy, required: () => 1 }, 2],
  [ml.quorumStrategy, 1],
])('strategy %# decides in get, getInto and getBatch', async (strategy, maxErrors) => {
  const { settle, common, client, put } = setUp(foreignKey);
  put(
    ...[1, 2, 3].map((n) => ({
      id: `i${n}`,
      tokens: ml.Tokens.of([n]),
      heartbeatUnixS: startUnixS,
    })),
  );
  const config = ml.ringConfigOf({ ...block, replicationFactor: 3 });
  const ring = await settle(ml.createRing({ ...common, client, config, strategy }));
  const buffer = new ml.ReplicaBuffer();
  const batch = ring.getBatch([0, 1], ml.Write);
  expect([ring.getInto(1, ml.Write, buffer), buffer.at(0)?.id, batch.position(1, 0)]).toEqual([
    3,
    'i2',
    1,
  ]);
  expect([ring.get(1, ml.Write).maxErrors, buffer.maxErrors, batch.maxErrors(1)]).toEqual(
    Array(3).fill(maxErrors),
  );
});

test('a partition becomes active, can be locked, and loses its owner', async () => {
  const { settle, common, virtual } = setUp();
  const client = inMemoryKv(ml.partitionRingCodec);
  const config = {
    partitionId: 1,
    instanceId: 'a',
    waitOwnersCountOnPending: 1,
    waitOwnersDurationOnPendingMs: 2000,
    deleteInactivePartitionAfterMs: 0,
  };
  const owner = await settle(ml.createPartitionLifecycler({ ...common, client, config }));
  expect(await owner.partitionState()).toBe('Pending');
  await virtual.runFor(10_000);
  expect(await owner.partitionState()).toBe('Active');
  await ml.partitionRingEditor({ client, key: 'k', clock: virtual.clock }).setLock(1, true);
  await expect(owner.changePartitionState('Inactive')).rejects.toMatchObject({
    code: 'ML_RING_PARTITION_LOCKED',
  });
  owner.removeOwnerOnShutdown = true;
  await settle(owner.close());
  expect((await client.get('k'))?.ownersCount(1)).toBe(0);
});

test('tokens are derived only for a known token scheme', () => {
  const partition = ml.PartitionDesc.of({ id: 2 }).with({ tokenScheme: 's' });
  const bytes = ml.partitionRingCodec.encode(ml.PartitionRingDesc.of([partition]));
  const read = (scheme: string) =>
    ml.createPartitionRingCodec({ derivedTokenSchemes: [scheme] }).decode(bytes);
  expect(read('s').partition(2)?.tokens).toEqual(ml.partitionTokens(2));
  expect(() => read('t')).toThrow('token scheme');
});

test('GoRand draws what Go draws for seed 1', () => {
  const random = ml.GoRand.of(1n);
  expect([100, 100, 100].map((bound) => random.intn(bound))).toEqual([81, 87, 47]);
  expect(ml.GoRand.ofHalves(0, 1).uint64()).toBe(5577006791947779410n);
});

test('packed tokens are varints', () => {
  expect([...ml.Tokens.of([1, 300]).packed]).toEqual([1, 0xac, 2]);
});

test('joinRing warns about unknown options, but not about the block of flags', async () => {
  const { settle, runtime, log, kv: store } = setUp();
  const kv = { ...store, runtime, identity };
  const warnings = () => JSON.stringify(log.lines.filter(({ level }) => level === 'warn'));
  await settle(ml.joinRing({ ...ownRingOf(defaultsOf(ringSection)), kv }));
  expect(warnings()).toBe('[]');
  const misspelt = { kv, name: 'r', lifecyler: 'basic', config: { joinAfterMs: 0, numToken: 1 } };
  await settle(ml.joinRing(misspelt));
  expect(warnings()).toMatch(/lifecyler.*lifecycler.*numToken\b.*numTokens/);
});

test.each([
  ['ring', { state: 'JOINING' }, 7000],
  ['tokens', { state: 'JOINING' }, 5000],
  ['tokens', { addr: 'b:1' }, 7000],
  ['tokens-and-zones', { addr: 'b:1' }, 5000],
])('the stability of the %s, with the change %j after 1.5 s', async (of, change, expectedMs) => {
  const { settle, runtime, virtual } = setUp();
  const instance = ml.InstanceDesc.of({ id: 'a', state: 'ACTIVE' });
  const ring = { instances: [instance], getAllHealthy: () => ring };
  runtime.timers.after(1500, () => ring.instances.fill(instance.with(change)));
  const wait = (maxMs) =>
    settle(ml.waitRingStability(ring, { runtime, operation: ml.Read, minMs: 5000, maxMs, of }));
  await wait(9000);
  expect(virtual.now).toBe(expectedMs);
  await expect(wait(2000)).rejects.toThrow('waiting for a stable ring');
});
