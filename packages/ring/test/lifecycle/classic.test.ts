import { memoryMetrics } from '@ml/metrics';
import { describe, expect, test } from 'vitest';
import { CannotJoinError } from '../../src/lifecycle/errors.ts';
import {
  type ClassicLifecycler,
  type ClassicLifecyclerOptions,
  createClassicLifecycler,
  type LifecyclerConfig,
  memoryTokensStore,
  randomTokenGenerator,
  type TokenGenerator,
} from '../../src/lifecycle/index.ts';
import { type InstanceInit, RingDesc, Tokens } from '../../src/model/index.ts';
import {
  classic,
  key,
  list,
  startUnixS,
  untilActive,
  type World,
  world,
} from '../support/lifecyclers.ts';
import { vectors } from '../support/vectors.ts';

const known: InstanceInit = {
  id: 'a',
  addr: '10.0.0.1:80',
  zone: 'z1',
  state: 'ACTIVE',
  tokens: Tokens.of([1, 2, 3, 4]),
  heartbeatUnixS: startUnixS - 3600,
  registeredUnixS: 1234,
};

async function start(
  at: World,
  config: Partial<LifecyclerConfig> = {},
  more: Partial<ClassicLifecyclerOptions> = {},
): Promise<ClassicLifecycler> {
  return await at.settle(createClassicLifecycler(classic(at, config, more)));
}

async function startActive(
  at: World,
  config: Partial<LifecyclerConfig> = {},
): Promise<ClassicLifecycler> {
  const lifecycler = await start(at, config);
  await untilActive(at, lifecycler);
  return lifecycler;
}

describe('registration', () => {
  // four writes, none of which waits for the next second.
  test('a new instance is active with all its tokens within one second', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    expect(at.seconds).toBeLessThan(1);
    expect(at.kv.waits).toBe(0);
    expect(at.entry()).toMatchObject({
      id: 'a',
      state: 'ACTIVE',
      addr: '10.0.0.1:80',
      zone: 'z1',
      registeredUnixS: startUnixS,
    });
    expect(at.entry()?.tokens.size).toBe(4);
    expect(list(lifecycler.entry.tokens)).toEqual(list(at.entry()?.tokens));
  });

  test('join-after keeps the instance pending without tokens', async () => {
    const at = world();
    const lifecycler = await start(at, { joinAfterMs: 10_000 });
    await at.runtime.runFor(9000);
    expect(at.entry()).toMatchObject({ state: 'PENDING' });
    expect(at.entry()?.tokens.isEmpty).toBe(true);
    await untilActive(at, lifecycler);
    expect(at.seconds).toBe(10);
  });

  test('after an abrupt restart tokens and registration time stay', async () => {
    const at = world();
    at.put(known);
    const lifecycler = await startActive(at);
    expect(list(lifecycler.entry.tokens)).toEqual([1, 2, 3, 4]);
    expect(lifecycler.entry.registeredUnixS).toBe(1234);
    await at.runtime.runFor(6000);
    expect(at.entry()).toMatchObject({ state: 'ACTIVE', registeredUnixS: 1234 });
    expect(list(at.entry()?.tokens)).toEqual([1, 2, 3, 4]);
  });

  test('an active entry that is unchanged is not written before the first heartbeat', async () => {
    const at = world();
    at.put(known);
    await startActive(at);
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS - 3600);
    await at.runtime.runFor(5000);
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS + 5);
  });

  test('address and zone of an earlier life are corrected at once, read-only is kept', async () => {
    const at = world();
    at.put({ ...known, addr: 'old:1', zone: 'old', readOnly: true, readOnlyUpdatedUnixS: 77 });
    const lifecycler = await start(at, { heartbeatPeriodMs: 3_600_000 });
    expect(at.entry()).toMatchObject({
      addr: '10.0.0.1:80',
      zone: 'z1',
      readOnly: true,
      readOnlyUpdatedUnixS: 77,
      heartbeatUnixS: startUnixS,
    });
    expect(lifecycler.entry.readOnly).toBe(true);
  });

  test('a registration time of 0 is never repaired', async () => {
    const at = world();
    at.put({ ...known, registeredUnixS: 0 });
    await startActive(at);
    await at.runtime.runFor(6000);
    expect(at.entry()?.registeredUnixS).toBe(0);
  });

  test.each([
    { had: [1, 2], kept: 2, says: 'topped up' },
    { had: [1, 2, 3, 4, 5, 6], kept: 4, says: 'trimmed' },
  ])('an entry that is leaving becomes active, its tokens $says', async ({ had, kept }) => {
    const at = world();
    at.put({ ...known, state: 'LEAVING', tokens: Tokens.of(had) });
    await startActive(at);
    expect(at.entry()).toMatchObject({ state: 'ACTIVE', registeredUnixS: 1234 });
    const tokens = list(at.entry()?.tokens);
    expect(tokens).toHaveLength(4);
    expect(tokens.filter((token) => had.includes(token))).toHaveLength(kept);
  });

  test('a pending entry goes on to be active with the tokens it had', async () => {
    const at = world();
    at.put({ ...known, state: 'PENDING', tokens: Tokens.of([7]) });
    await startActive(at);
    expect(list(at.entry()?.tokens)).toContain(7);
    expect(at.entry()?.tokens.size).toBe(4);
  });

  //
  test('a restart while joining starts over at once and keeps the tokens', async () => {
    const at = world();
    at.put({ ...known, state: 'JOINING', heartbeatUnixS: startUnixS });
    const lifecycler = await start(at, { observePeriodMs: 5000 });
    expect(at.seconds).toBeLessThan(1);
    await untilActive(at, lifecycler);
    expect(at.kv.waits).toBe(0);
    expect(list(at.entry()?.tokens)).toEqual([1, 2, 3, 4]);
  });

  test('two rings under different keys do not mix', async () => {
    const at = world();
    await startActive(at);
    const other = await at.settle(
      createClassicLifecycler({ ...classic(at), key: 'collectors/other', name: 'other' }),
    );
    await at.settle(other.close());
    expect(at.entry()?.state).toBe('ACTIVE');
    expect(at.kv.stored('collectors/other')?.get('a')?.state).toBe('LEFT');
  });

  test('a store that fails at the start is a JoinRingError with the cause', async () => {
    const at = world();
    at.kv.failure = new TypeError('no store');
    await expect(start(at)).rejects.toMatchObject({
      code: 'ML_RING_JOIN',
      cause: expect.objectContaining({ message: 'no store' }),
    });
  });

  test.each([
    { fault: 'id', identity: { id: '', addr: 'x:1', zone: '' } },
    { fault: 'address', identity: { id: 'a', addr: '', zone: '' } },
  ])('an empty $fault is refused', async ({ identity }) => {
    const at = world();
    await expect(start(at, {}, { identity })).rejects.toMatchObject({ code: 'ML_RING_OPTIONS' });
  });
});

describe('stored tokens', () => {
  test('come back after a restart that the ring did not see', async () => {
    const at = world();
    const tokensStore = memoryTokensStore();
    const first = await start(at, {}, { tokensStore });
    await untilActive(at, first);
    const before = list(first.entry.tokens);
    await at.settle(first.close());
    const second = await start(at, {}, { tokensStore });
    expect(second.entry.state).toBe('ACTIVE');
    expect(list(second.entry.tokens)).toEqual(before);
  });

  test('fewer than wanted make the instance pending until they are filled up', async () => {
    const at = world();
    const tokensStore = memoryTokensStore('{"tokens":[9,5]}');
    const lifecycler = await start(at, { joinAfterMs: 1000 }, { tokensStore });
    expect(lifecycler.entry.state).toBe('PENDING');
    expect(list(at.entry()?.tokens)).toEqual([5, 9]);
    await untilActive(at, lifecycler);
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining([5, 9]));
    expect(at.entry()?.tokens.size).toBe(4);
    expect(tokensStore.text).toBe(JSON.stringify({ tokens: list(lifecycler.entry.tokens) }));
  });

  test('that cannot be read are replaced by new ones', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { tokensStore: memoryTokensStore('{"tokens":[-1]}') });
    await untilActive(at, lifecycler);
    expect(lifecycler.entry.tokens.size).toBe(4);
  });

  test('are deleted at the end if that was asked for', async () => {
    const at = world();
    const tokensStore = memoryTokensStore();
    const lifecycler = await start(at, {}, { tokensStore });
    await untilActive(at, lifecycler);
    lifecycler.shutdownChoices.clearTokens = true;
    await at.settle(lifecycler.close());
    expect(tokensStore.text).toBeUndefined();
  });
});

describe('observing', () => {
  test('stolen tokens are replaced before the instance is active', async () => {
    const at = world();
    const lifecycler = await start(at, { observePeriodMs: 5000 });
    await at.runtime.runFor(1000);
    expect(lifecycler.entry.state).toBe('JOINING');
    const [stolen = 0, ...kept] = list(lifecycler.entry.tokens);
    at.put({ id: 'A', addr: 'x', tokens: Tokens.of([stolen]), heartbeatUnixS: startUnixS });
    expect(list(at.entry()?.tokens)).toEqual(kept);
    await at.runtime.runFor(4500);
    expect(lifecycler.entry.state).toBe('JOINING');
    await untilActive(at, lifecycler);
    expect(at.seconds).toBeGreaterThanOrEqual(10);
    expect(at.entry()?.tokens.size).toBe(4);
    expect(list(at.entry()?.tokens)).not.toContain(stolen);
  });
});

describe('heartbeats', () => {
  test('come once a period and are counted', async () => {
    const at = world();
    const metrics = memoryMetrics();
    const lifecycler = await start(at, {}, { metrics });
    await untilActive(at, lifecycler);
    await at.runtime.runFor(20_500);
    expect(at.entry()?.heartbeatUnixS).toBe(startUnixS + 20);
    expect(metrics.value('member_consul_heartbeats_total', { name: 'test' })).toBe(4);
  });

  test('a period of 0 turns them off', async () => {
    const at = world();
    await startActive(at, { heartbeatPeriodMs: 0 });
    await at.runtime.runFor(60_000);
    expect(at.entry()?.heartbeatUnixS).toBeLessThan(startUnixS + 3);
  });

  test('a wiped store gets the entry back, registered anew, with the same tokens', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    const tokens = list(lifecycler.entry.tokens);
    await at.runtime.runFor(7000);
    at.kv.wipe(key);
    await at.runtime.runFor(5000);
    expect(at.entry()).toMatchObject({ state: 'ACTIVE', registeredUnixS: startUnixS + 10 });
    expect(list(at.entry()?.tokens)).toEqual(tokens);
  });

  test('a zone that somebody overwrote is restored', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    at.put({
      ...known,
      tokens: lifecycler.entry.tokens,
      zone: 'wrong',
      heartbeatUnixS: startUnixS + 2,
    });
    expect(at.entry()?.zone).toBe('wrong');
    await at.runtime.runFor(6000);
    expect(at.entry()?.zone).toBe('z1');
  });

  //
  test('tokens that an active instance lost are replaced', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    const [stolen = 0, ...kept] = list(lifecycler.entry.tokens);
    at.put({ id: 'A', addr: 'x', tokens: Tokens.of([stolen]), heartbeatUnixS: startUnixS });
    expect(at.entry()?.tokens.size).toBe(3);
    await at.runtime.runFor(6000);
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining([...kept]));
    expect(at.entry()?.tokens.size).toBe(4);
    expect(list(at.entry()?.tokens)).not.toContain(stolen);
  });
});

describe('read-only', () => {
  test('is written at once; setting it twice keeps the first time', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    await at.settle(lifecycler.changeReadOnly(true));
    const since = at.entry()?.readOnlyUpdatedUnixS;
    expect(at.entry()).toMatchObject({ readOnly: true, state: 'ACTIVE' });
    await at.runtime.runFor(3000);
    await at.settle(lifecycler.changeReadOnly(true));
    expect(lifecycler.entry.readOnlyUpdatedUnixS).toBe(since);
    await at.settle(lifecycler.changeReadOnly(false));
    expect(at.entry()).toMatchObject({ readOnly: false, readOnlyUpdatedUnixS: startUnixS + 3 });
  });

  test('is a gauge', async () => {
    const at = world();
    const metrics = memoryMetrics();
    const lifecycler = await start(at, {}, { metrics });
    expect(metrics.value('lifecycler_read_only', { name: 'test' })).toBe(0);
    await at.settle(lifecycler.changeReadOnly(true));
    expect(metrics.value('lifecycler_read_only', { name: 'test' })).toBe(1);
  });
});

describe('states', () => {
  test('only the known transitions are allowed', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    await expect(at.settle(lifecycler.changeState('JOINING'))).rejects.toMatchObject({
      code: 'ML_RING_STATE_TRANSITION',
    });
    expect(lifecycler.entry.state).toBe('ACTIVE');
    await at.settle(lifecycler.changeState('LEAVING'));
    expect(at.entry()?.state).toBe('LEAVING');
  });

  test('tokens of a leaving instance can be claimed', async () => {
    const at = world();
    at.put({ ...known, id: 'b', state: 'LEAVING', heartbeatUnixS: startUnixS });
    const lifecycler = await startActive(at);
    expect(list(await at.settle(lifecycler.claimTokensFor('b')))).toEqual([1, 2, 3, 4]);
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining([1, 2, 3, 4]));
    expect(at.entry('b')?.tokens.isEmpty).toBe(true);
    await expect(at.settle(lifecycler.claimTokensFor('c'))).rejects.toMatchObject({
      code: 'ML_RING_UNKNOWN_INSTANCE',
    });
  });

  test('claimed tokens are those that the reference hands over, and nobody else holds them', async () => {
    const {
      after: { a: left, b: taker },
      result,
    } = vectors.misc.claimTokens;
    const at = world();
    at.put({ ...known, id: 'b', state: 'LEAVING', tokens: Tokens.of(result) });
    const lifecycler = await startActive(at, { numTokens: 2 });
    expect(list(await at.settle(lifecycler.claimTokensFor('b')))).toEqual(result);
    expect(list(at.entry('b')?.tokens)).toEqual(left?.tokens ?? []);
    expect(list(at.entry()?.tokens)).toEqual(expect.arrayContaining(taker?.tokens ?? [0]));
  });
});

describe('waiting for others', () => {
  function waiting(at: World): TokenGenerator {
    return {
      ...randomTokenGenerator(at.runtime.random),
      waitsForOthers: true,
      checkCanJoin: (ring) => {
        if (!ring.has('before')) throw new CannotJoinError('instance before is not there');
      },
    };
  }

  test('the instance joins as soon as the one before is there', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { tokenGenerator: waiting(at) });
    await at.runtime.runFor(20_000);
    expect(lifecycler.entry.state).toBe('PENDING');
    at.put({ ...known, id: 'before' });
    await untilActive(at, lifecycler);
    expect(at.seconds).toBeLessThan(22);
  });

  test('it gives up waiting after five minutes', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { tokenGenerator: waiting(at) });
    await untilActive(at, lifecycler, 400_000);
    expect(at.seconds).toBe(300);
  });

  test('closing ends the wait', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { tokenGenerator: waiting(at) });
    await at.runtime.runFor(2500);
    await at.settle(lifecycler.close());
    expect(at.seconds).toBeLessThan(4);
    expect(at.entry()?.state).toBe('LEFT');
  });
});

describe('closing', () => {
  test('leaves, flushes with heartbeats going on, sleeps, and takes the instance out', async () => {
    const at = world();
    const seen: unknown[] = [];
    const lifecycler = await start(
      at,
      { finalSleepMs: 4000 },
      {
        flush: async () => {
          seen.push(at.entry()?.state);
          await new Promise<void>((resolve) => at.runtime.timers.after(12_000, resolve));
          seen.push(at.entry()?.heartbeatUnixS);
        },
      },
    );
    await untilActive(at, lifecycler);
    await at.settle(lifecycler.close());
    expect(seen).toEqual(['LEAVING', startUnixS + 10]);
    expect(at.seconds).toBe(16);
    expect(at.entry()).toMatchObject({ state: 'LEFT' });
    expect(at.entry()?.tokens.isEmpty).toBe(true);
  });

  test('is quick in the second of the last write', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    await at.settle(lifecycler.close());
    expect(at.seconds).toBeLessThan(1);
    expect(at.kv.waits).toBe(0);
    expect(at.entry()?.state).toBe('LEFT');
  });

  test('keeps the entry, leaving, when it is not to unregister', async () => {
    const at = world();
    const lifecycler = await startActive(at, { unregisterOnShutdown: false });
    await at.settle(lifecycler.close());
    expect(at.entry()?.state).toBe('LEAVING');
    const heartbeat = at.entry()?.heartbeatUnixS;
    await at.runtime.runFor(60_000);
    expect(at.entry()?.heartbeatUnixS).toBe(heartbeat);
  });

  test('a flush that fails does not keep the instance in the ring', async () => {
    const at = world();
    const lifecycler = await start(at, {}, { flush: () => Promise.reject(new TypeError('full')) });
    await untilActive(at, lifecycler);
    await at.settle(lifecycler.close());
    expect(at.entry()?.state).toBe('LEFT');
  });
});

describe('readiness', () => {
  async function reason(lifecycler: ClassicLifecycler): Promise<unknown> {
    try {
      await lifecycler.checkReady();
      return 'ready';
    } catch (error) {
      return error instanceof Error && 'reason' in error ? error.reason : error;
    }
  }

  test('counts down from the minimum duration, also at a time that rounds upwards', async () => {
    const at = world();
    const lifecycler = await start(at, { minReadyDurationMs: 15_000 });
    await untilActive(at, lifecycler);
    await at.runtime.runFor(2000);
    while (at.runtime.now + 15_000 - at.runtime.now <= 15_000) await at.runtime.runFor(0.001);
    await expect(lifecycler.checkReady()).rejects.toThrow('ready in 15 s');
  });

  test('follows the reference through its conditions, and latches', async () => {
    const at = world();
    const lifecycler = await start(at, { joinAfterMs: 1000, minReadyDurationMs: 15_000 });
    expect(await reason(lifecycler)).toBe('no-tokens');
    await untilActive(at, lifecycler);
    expect(await reason(lifecycler)).toBe('waiting');
    at.put({ ...known, id: 'b', heartbeatUnixS: startUnixS + 2, state: 'JOINING' });
    await at.runtime.runFor(14_000);
    expect(await reason(lifecycler)).toBe('wrong-state');
    at.put({ ...known, id: 'b', heartbeatUnixS: startUnixS + 20 });
    expect(await reason(lifecycler)).toBe('waiting');
    await at.runtime.runFor(14_900);
    await expect(lifecycler.checkReady()).rejects.toThrow('ready in 1 s');
    await at.runtime.runFor(200);
    expect(await reason(lifecycler)).toBe('ready');
    at.kv.wipe(key);
    expect(await reason(lifecycler)).toBe('ready');
  });

  test('a stale instance is named before its state', async () => {
    const at = world();
    at.put({ ...known, id: 'b', state: 'LEAVING' });
    const lifecycler = await startActive(at);
    expect(await reason(lifecycler)).toBe('heartbeat-stale');
  });

  test('asks for the own instance only, if configured so', async () => {
    const at = world();
    at.put({ ...known, id: 'b', state: 'LEAVING' });
    const lifecycler = await startActive(at, { readinessCheckRingHealth: false });
    expect(await reason(lifecycler)).toBe('ready');
  });

  test('says when the store fails or holds nothing', async () => {
    const at = world();
    const lifecycler = await startActive(at);
    at.kv.failure = new TypeError('no store');
    expect(await reason(lifecycler)).toBe('kv-error');
    at.kv.failure = undefined;
    at.kv.wipe(key);
    expect(await reason(lifecycler)).toBe('no-ring');
  });
});

test('two nodes that start at once share the ring without stealing tokens', async () => {
  const at = world();
  const other = world(2);
  at.kv.gossipTo(other.kv);
  const lifecycler = await startActive(at);
  expect(list(other.kv.stored(key)?.get('a')?.tokens)).toEqual(list(lifecycler.entry.tokens));
  expect(other.kv.stored(key)).toBeInstanceOf(RingDesc);
});
