import { inMemoryKv } from '@ml/kv';
import { memoryMetrics } from '@ml/metrics';
import { describe, expect, test } from 'vitest';
import {
  type AutoForget,
  type BasicLifecyclerConfig,
  type BasicLifecyclerOptions,
  createBasicLifecycler,
  type Lifecycler,
  memoryTokensStore,
} from '../../src/lifecycle/index.ts';
import { ringCodec } from '../../src/model/codec.ts';
import { crashedUnixSOf } from '../../src/model/dropped.ts';
import { InstanceDesc, type InstanceInit, RingDesc, Tokens } from '../../src/model/index.ts';
import { basic, key, list, startUnixS, type World, world } from '../support/lifecyclers.ts';

const known: InstanceInit = {
  id: 'a',
  addr: 'old:1',
  state: 'LEAVING',
  tokens: Tokens.of([1, 2]),
  heartbeatUnixS: startUnixS - 60,
  registeredUnixS: 1234,
  readOnly: true,
  readOnlyUpdatedUnixS: 77,
};

async function start(
  at: World,
  config: Partial<BasicLifecyclerConfig> = {},
  more: Partial<BasicLifecyclerOptions> = {},
): Promise<Lifecycler> {
  return await at.settle(createBasicLifecycler(basic(at, config, more)));
}

describe('registration', () => {
  test('a new instance gets the configured state and as many tokens', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { state: 'JOINING' });
    expect(lifecycler.entry.state).toBe('JOINING');
    expect(at.entry()).toMatchObject({ state: 'JOINING', registeredUnixS: startUnixS });
    expect(at.entry()?.tokens.size).toBe(4);
  });

  test('an entry of an earlier life is always rewritten, and keeps what it must', async () => {
    const at = world();
    at.put(known);
    const lifecycler = await start(at);
    expect(at.entry()).toMatchObject({
      addr: '10.0.0.1:80',
      state: 'ACTIVE',
      heartbeatUnixS: startUnixS,
      registeredUnixS: 1234,
      readOnly: true,
      readOnlyUpdatedUnixS: 77,
    });
    expect(list(lifecycler.entry.tokens)).toEqual(expect.arrayContaining([1, 2]));
    expect(lifecycler.entry.tokens.size).toBe(4);
  });

  test('tokens taken by others meanwhile are replaced before it goes on', async () => {
    const at = world();
    const starting = createBasicLifecycler(
      basic(at, { observePeriodMs: 5000, heartbeatPeriodMs: 1000 }),
    );
    await at.runtime.runFor(1500);
    const [stolen = 0] = list(at.entry()?.tokens);
    at.put({ id: 'A', tokens: Tokens.of([stolen]), heartbeatUnixS: startUnixS });
    expect(at.entry()?.tokens.size).toBe(3);
    const lifecycler = await at.settle(starting);
    expect(at.seconds).toBeGreaterThanOrEqual(10);
    expect(lifecycler.entry.tokens.size).toBe(4);
    expect(list(at.entry()?.tokens)).toEqual(list(lifecycler.entry.tokens));
  });

  test('an instance that is given up while it watches its tokens is taken out', async () => {
    const at = world();
    const stop = new AbortController();
    const starting = createBasicLifecycler(
      basic(at, { observePeriodMs: 5000 }, { signal: stop.signal }),
    );
    const outcome = starting.catch((error: unknown) => error);
    await at.runtime.runFor(1500);
    expect(at.entry()?.state).toBe('ACTIVE');
    stop.abort();
    expect(await at.settle(outcome)).toMatchObject({ code: 'ML_RING_JOIN' });
    expect(at.entry()?.state).toBe('LEFT');
    expect(at.runtime.pendingEvents).toBe(0);
  });

  test('stored tokens are used when the ring knows none', async () => {
    const at = world();
    const tokensStore = memoryTokensStore('{"tokens":[8,7]}');
    await start(at, {}, { tokensStore });
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining([7, 8]));
    expect(tokensStore.text).toBe(JSON.stringify({ tokens: list(at.entry()?.tokens) }));
  });

  test('tokens of the ring beat stored ones', async () => {
    const at = world();
    at.put(known);
    await start(at, {}, { tokensStore: memoryTokensStore('{"tokens":[8,7]}') });
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining([1, 2]));
    expect(list(at.entry()?.tokens)).not.toContain(8);
  });
});

describe('updates', () => {
  test('heartbeats are counted when they are written', async () => {
    const at = world();
    const metrics = memoryMetrics();
    await start(at, {}, { metrics });
    await at.runtime.runFor(31_000);
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS + 30);
    expect(metrics.value('ring_member_heartbeats_total', { name: 'test' })).toBe(2);
    expect(metrics.value('ring_member_tokens_owned', { name: 'test' })).toBe(4);
    expect(metrics.value('ring_member_tokens_to_own', { name: 'test' })).toBe(4);
  });

  test('a wiped store gets the entry back, read-only and its time included', async () => {
    const at = world();
    const lifecycler = await start(at);
    await at.settle(lifecycler.changeReadOnly(true));
    await at.settle(lifecycler.changeReadOnly(false));
    const { readOnlyUpdatedUnixS } = lifecycler.entry;
    await at.runtime.runFor(3000);
    at.kv.wipe(key);
    await at.runtime.runFor(15_000);
    expect(at.entry()).toMatchObject({
      state: 'ACTIVE',
      registeredUnixS: startUnixS + 15,
      readOnlyUpdatedUnixS,
    });
  });

  test('a missing entry is put back by an update that changes nothing', async () => {
    const at = world();
    const lifecycler = await start(at);
    at.kv.wipe(key);
    await at.settle(lifecycler.changeState('ACTIVE'));
    expect(at.entry()?.state).toBe('ACTIVE');
  });

  test('any state may follow any other; the same one is no write', async () => {
    const at = world();
    const lifecycler = await start(at);
    await at.settle(lifecycler.changeState('JOINING'));
    const stamp = at.entry()?.heartbeatUnixS;
    await at.settle(lifecycler.changeState('JOINING'));
    expect(at.entry()).toMatchObject({ state: 'JOINING', heartbeatUnixS: stamp });
    expect(at.kv.waits).toBe(0);
  });

  test('a state that others wrote is taken over', async () => {
    const at = world();
    const lifecycler = await start(at);
    const entry = at.entry() ?? InstanceDesc.of({ id: 'a' });
    at.put({ ...entry, state: 'LEAVING', heartbeatUnixS: entry.heartbeatUnixS + 5 });
    await at.runtime.runFor(16_000);
    expect(lifecycler.entry.state).toBe('LEAVING');
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS + 15);
  });

  test('tokens that an active instance lost are replaced and stored', async () => {
    const at = world();
    const tokensStore = memoryTokensStore();
    const lifecycler = await start(at, {}, { tokensStore });
    const [stolen = 0] = list(lifecycler.entry.tokens);
    at.put({ id: 'A', tokens: Tokens.of([stolen]), heartbeatUnixS: startUnixS });
    await at.runtime.runFor(16_000);
    expect(at.entry()?.tokens.size).toBe(4);
    expect(tokensStore.text).toBe(JSON.stringify({ tokens: list(at.entry()?.tokens) }));
  });

  //
  test('whom the auto-forget leaves out is taken out of the ring, but never the instance itself', async () => {
    const at = world();
    at.put(
      { id: 'gone', heartbeatUnixS: startUnixS - 586 },
      { id: 'late', heartbeatUnixS: startUnixS - 585 },
      { id: 'ahead', heartbeatUnixS: startUnixS + 99_999 },
    );
    /** As the auto-forget of dskit. */
    const autoForget: AutoForget = {
      forget: (ring, nowUnixMs) =>
        ring.filter(({ heartbeatUnixS }) => nowUnixMs - heartbeatUnixS * 1000 <= 600_000),
    };
    await start(at, {}, { autoForget });
    await at.runtime.runFor(15_500);
    expect(at.entry('gone')?.state).toBe('LEFT');
    expect(crashedUnixSOf(at.entry('gone'))).toBe(startUnixS - 586);
    expect(at.entry('late')?.state).toBe('ACTIVE');
    expect(at.entry('ahead')?.state).toBe('ACTIVE');
    expect(at.entry()?.state).toBe('ACTIVE');
  });

  test('the auto-forget leaves no tombstone in a store that does not merge', async () => {
    const at = world();
    const client = inMemoryKv(ringCodec);
    await client.cas(key, () => RingDesc.of([InstanceDesc.of({ id: 'gone', heartbeatUnixS: 1 })]));
    await start(at, {}, { client, autoForget: { forget: (ring) => ring.delete('gone') } });
    await at.runtime.runFor(60_000);
    expect((await client.get(key)).instances.map(({ id }) => id)).toEqual(['a']);
  });
});

describe('closing', () => {
  test('heartbeats go on while the instance flushes, then it is taken out', async () => {
    const at = world();
    const metrics = memoryMetrics();
    const flush = () => new Promise<void>((resolve) => at.runtime.timers.after(40_000, resolve));
    const lifecycler = await start(at, {}, { metrics, flush });
    const closing = lifecycler.close();
    await at.runtime.runFor(39_000);
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS + 30);
    await at.settle(closing);
    expect(at.entry()?.state).toBe('LEFT');
    expect(metrics.value('ring_member_tokens_owned', { name: 'test' })).toBe(0);
    expect(metrics.value('ring_member_tokens_to_own', { name: 'test' })).toBe(0);
  });

  test('keeps the entry, leaving, if configured so', async () => {
    const at = world();
    const lifecycler = await start(at, { unregisterOnShutdown: false });
    await at.settle(lifecycler.close());
    expect(at.entry()?.state).toBe('LEAVING');
    await expect(lifecycler.changeState('LEAVING')).rejects.toMatchObject({
      code: 'ML_RING_LIFECYCLER_CLOSED',
    });
  });
});
