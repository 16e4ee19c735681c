import { createMemberlistKv } from '@ml/kv';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { describe, expect, test } from 'vitest';
import { joinRing, Read, ringCodec } from '../src/index.ts';
import { InstanceDesc, RingDesc, Tokens } from '../src/model/index.ts';
import { startUnixS, world } from './support/lifecyclers.ts';

const key = 'collectors/test-ring';

describe('a process that is behind its store, R-90', () => {
  /** Instance `a`, and one heartbeat of `b`. */
  async function start() {
    const { kv, runtime, settle } = world();
    let behindSince = Number.POSITIVE_INFINITY;
    kv.behindMs = () => Math.max(0, runtime.clock.now() - behindSince);
    const store = { runtime, identity: { id: 'a', addr: 'a:1' }, client: () => kv };
    const { ring } = await settle(joinRing({ kv: store, name: 'test', key }));
    const b = { id: 'b', state: 'ACTIVE', heartbeatUnixS: startUnixS, tokens: Tokens.of([1]) };
    kv.receive(key, RingDesc.of([InstanceDesc.of(b)]));
    return {
      ring,
      setBehind(ms) {
        behindSince = runtime.clock.now() - ms;
      },
      async healthyAfter(ms) {
        await runtime.runFor(ms);
        return ring
          .getAllHealthy(Read)
          .instances.map(({ id }) => id)
          .join();
      },
    };
  }

  test('holds the heartbeats of others fresh for up to a minute, and forgets nobody', async () => {
    const { ring, setBehind, healthyAfter } = await start();
    setBehind(0);
    expect([await healthyAfter(65_000), await healthyAfter(300_000)]).toEqual(['a,b', 'a']);
    expect(ring.instances).toHaveLength(2);
    setBehind(Number.NEGATIVE_INFINITY);
    await healthyAfter(300_000);
    expect(ring.instances).toHaveLength(1);
  });

  test('does not revive an instance that was unhealthy before', async () => {
    const { setBehind, healthyAfter } = await start();
    expect(await healthyAfter(11_000)).toBe('a');
    setBehind(9000);
    expect(await healthyAfter(1000)).toBe('a');
  });
});

describe('an instance whose seed is busy, G-79', () => {
  async function setUp() {
    const runtime = new VirtualRuntime({ seed: 1 });
    const network = new SimNetwork({ runtime });
    const start = async (name, host, join, delayMs = 0) => {
      const transport = network.transport({ host, port: 7946 });
      const listen = transport.listen.bind(transport);
      transport.listen = ({ onPacket, onStream }) =>
        listen({
          onPacket,
          onStream: (stream) => runtime.timers.after(delayMs, () => onStream(stream)),
        });
      const dns = { resolve: async () => ({ addresses: [], failures: [], notFound: [] }) };
      const kv = await createMemberlistKv({
        name,
        join,
        runtime,
        transport,
        dns,
        codecs: [ringCodec],
      });
      return { kv, joined: await joinRing({ kv, name: 'shards' }) };
    };
    return { runtime, start };
  }

  test.each([6000, 25_000])(
    'is not ready before it answers after %i ms, even beside another new one',
    async (delayMs) => {
      const { runtime, start } = await setUp();
      await runtime.settle(start('old', '10.0.0.1', [], delayMs));
      const seeds = ['10.0.0.1:7946', '10.0.0.2:7946', '10.0.0.3:7946'];
      const seesOld = async (name, host) => {
        const { joined } = await start(name, host, seeds);
        await joined.ready();
        return joined.ring.instance('old') !== undefined;
      };
      const both = Promise.all([seesOld('a', '10.0.0.2'), seesOld('b', '10.0.0.3')]);
      expect(await runtime.settle(both)).toEqual([true, true]);
    },
  );

  test('names a seed that hangs, and keeps waiting when that refuses connections', async () => {
    const { runtime, start } = await setUp();
    const old = await runtime.settle(start('old', '10.0.0.1', [], 3_600_000));
    const { joined } = await runtime.settle(start('new', '10.0.0.2', ['10.0.0.1:7946']));
    await runtime.runFor(120_000);
    expect(await joined.waitingFor()).toContain('the seed 10.0.0.1:7946 accepts connections');
    await old.kv.close();
    await runtime.runFor(1000);
    expect(await joined.waitingFor()).toContain('no member has answered yet at 10.0.0.1:7946');
  });
});
