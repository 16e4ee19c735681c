import { noMetrics } from '@ml/metrics';
import { MlError, recordingLogger, seededRandom, silentLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { createGossipMetrics, createMemberlist, gossipPresets } from '../src/index.ts';
import { BroadcastQueue, GossipCore, MemberPool } from '../src/legacy/core.ts';
import { checkGossipConfig } from '../src/legacy/index.ts';
import { decodePacket, WireError } from '../src/wire/index.ts';
import { alive, dead, Harness, suspect } from './core/harness.ts';

test('old option names take effect and select the old event types; a bare preset does not', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const network = new SimNetwork({ runtime });
  const host = (name: string) => ({
    name,
    runtime,
    transport: network.transport({ host: name, port: 9000 }),
    resolveHost: async () => [],
  });
  const none = () => new Uint8Array(0);
  let meta = 1;
  const delegate = {
    nodeMeta: () => Uint8Array.of(meta),
    onMessage: none,
    broadcasts: () => [],
    localState: none,
    mergeRemoteState: none,
  };
  await using old = await createMemberlist({
    ...host('10.0.0.1'),
    config: { ...gossipPresets.lan, bindPort: 9000 },
    delegate,
  });
  await using recent = await createMemberlist({ ...host('10.0.0.2'), config: gossipPresets.lan });
  const [oldEvents, recentEvents] = [old.events(), recent.events()];

  await runtime.settle(old.join(['10.0.0.2']));
  expect(await runtime.settle(old.ping('10.0.0.2', recent.localNode.address))).toBeTypeOf('number');
  meta = 2;
  await runtime.settle(old.updateNode({ timeoutMs: 10_000 }));
  await runtime.settle(recent.leave({ timeoutMs: 10_000 }));
  await Promise.all([old.close(), recent.close()]);

  // The comparisons also check which overload the compiler chose.
  const seen = [];
  for await (const { type } of oldEvents) if (type !== 'conflict') seen.push(type);
  for await (const { type } of recentEvents) if (type !== 'conflicted') seen.push(type);
  expect(seen).toEqual(['join', 'update', 'leave', 'joined', 'updated', 'left']);
});

test('the old core reports results as effects', () => {
  const address = { host: '10.0.0.1', port: 7946 };
  const core = new GossipCore({
    name: 'a',
    address,
    ip: Uint8Array.of(10, 0, 0, 1),
    config: gossipPresets.lan,
    maxPacketBytes: 1400,
    random: seededRandom(1),
    log: silentLogger,
    metrics: createGossipMetrics(noMetrics, () => undefined),
  });
  core.start(0);
  const id = core.ping(0, 'b', { ...address, port: 1 });
  core.handleTimeout(600);
  expect([core.pollEffect(), core.pollEffect(), core.pollEffect()]).toMatchObject([
    { event: { type: 'join' } },
    { type: 'packet' },
    { type: 'pingDone', id, roundTripMs: undefined },
  ]);
});

test('decoding errors match the old class and code', () => {
  const [fault] = decodePacket(Uint8Array.of(99), { label: '', skipLabelCheck: false }).faults;
  expect(fault).toBeInstanceOf(WireError);
  expect(MlError.is(fault, 'ML_GOSSIP_WIRE')).toBe(true);
});

test('rejections of onConflict, and of onEvent beside it, are logged', async () => {
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed: 1, log });
  const network = new SimNetwork({ runtime });
  const reject = () => Promise.reject(new Error('no'));
  const twin = (host: string) =>
    createMemberlist({
      name: 'twin',
      runtime,
      transport: network.transport({ host, port: 7946 }),
      resolveHost: async () => [],
      config: gossipPresets.lan,
      conflict: { onConflict: reject },
      onEvent: reject,
    });
  await using a = await twin('10.0.0.1');
  await using _b = await twin('10.0.0.2');
  await runtime.settle(a.join(['10.0.0.2']));
  expect(JSON.stringify(log.lines)).toMatch(/onEvent.*onConflict/);
});

test('an old broadcast invalidates only those of the topics that it covers', () => {
  const queue = new BroadcastQueue({ retransmitMult: 1, members: () => 3 });
  const dropped = [];
  const add = (id, more) =>
    queue.queue({
      bytes: Uint8Array.of(id),
      finished: () => dropped.push(id),
      invalidates: () => true,
      ...more,
    });
  add(1, { topic: 'a' });
  add(2, { topic: 'b' });
  add(3, { topic: 'b' });
  add(4, { covers: ['a'] });
  expect(dropped).toEqual([2, 1]);
  queue.reset();
  expect(dropped).toHaveLength(4);
});

test('the old pool reuses an id after its last release', () => {
  const pool = new MemberPool();
  expect(['a', 'b', 'a'].map((name) => pool.acquire(name))).toEqual([0, 1, 0]);
  pool.release(0);
  expect([pool.lookup('a'), pool.size]).toEqual([0, 2]);
  for (const id of [0, 0, 7]) pool.release(id);
  expect([pool.lookup('a'), pool.acquire('c'), pool.size]).toEqual([-1, 0, 2]);
});

test('checkGossipConfig lists all faults, with the networks that its caller refuses', () => {
  const check = (more) =>
    checkGossipConfig({ ...gossipPresets.lan, ...more }, (text) => text === 'ours');
  expect(() => check({ cidrsAllowed: ['ours'] })).not.toThrow();
  expect(() => check({ cidrsAllowed: ['x'], bindPort: -1 })).toThrow(
    /defaultPort.*cidrsAllowed has "x"/s,
  );
});

test('isCalm is false while a member is suspect or has just died', () => {
  const harness = new Harness();
  const after = (message) => {
    harness.receive(message);
    return harness.core.isCalm(harness.now, harness.core.members());
  };
  expect([alive('b'), suspect('b'), alive('b', 2), dead('b', 2)].map(after)).toEqual([
    true,
    false,
    true,
    false,
  ]);
  expect(harness.core.isCalm(harness.now + 3_600_000, [])).toBe(true);
});
