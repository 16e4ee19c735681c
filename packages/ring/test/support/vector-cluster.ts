import { createMemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { joinRing, ringCodec } from '../../src/index.ts';

export const KEY = 'collectors/workers-ring';
const NO_DNS = { resolve: async () => ({ addresses: [], failures: [], notFound: [] }) };

/** Stores with a ring, on a network that does not report failed packets. */
export function vectorCluster(seed = 1, options = {}) {
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed, log });
  const network = new SimNetwork({
    runtime,
    mode: 'tcp',
    link: { latencyMs: [0.5, 2] },
    ...options,
  });
  const all = [];

  /** `ring: false` starts only a store. */
  async function add({ ring = {}, store = {}, clockSkewMs = 0 } = {}) {
    const [name, host] = [`i${all.length}`, `10.0.0.${all.length + 1}`];
    const node = runtime.node(name, { clockSkewMs });
    const transport = network.transport({ host, port: 7946 });
    // Only with this method does a member measure its event-loop lag.
    transport.backlogSince = () => undefined;
    const one = { name, host, node };
    const listen = transport.listen.bind(transport);
    transport.listen = (handler) =>
      listen({ ...handler, onPacket: (packet) => one.drops?.(packet) || handler.onPacket(packet) });
    const wiring = {
      name,
      dns: NO_DNS,
      runtime: node,
      transport,
      codecs: [ringCodec],
      join: ['10.0.0.1:7946'],
    };
    one.kv = await runtime.settle(createMemberlistKv({ ...wiring, ...store }));
    if (ring) one.ring = await runtime.settle(joinRing({ kv: one.kv, name: 'workers', ...ring }));
    one.entryOf = (id) => portOf(one.kv).entry(KEY)?.value.get(id);
    all.push(one);
    await runtime.runFor(130);
    return one;
  }

  /** Adds members, and waits until the gossip about their joins is over. */
  async function grow(count, given) {
    for (let at = 0; at < count; at++) await add(given);
    await runtime.settle(Promise.all(all.slice(-count).map(({ kv }) => kv.ready())));
    await runtime.runFor(15_000);
  }

  /** Blocks each member's event loop for `blockMs` in every `periodMs`, at a time of its own. */
  function block(members, blockMs, periodMs) {
    for (const { node } of members) {
      const turn = () => {
        node.pause();
        runtime.timers.after(blockMs, () => node.resume());
        runtime.timers.after(periodMs, turn);
      };
      runtime.timers.after(runtime.random.int(periodMs), turn);
    }
  }

  /** Bytes per second and member, and the age of the oldest heartbeat that any of `readers` has of any of `members`. */
  async function measure(ms, members = all, readers = members) {
    const bytes = () => network.totalTraffic().sentBytes + network.totalTraffic().streamBytes;
    const before = bytes();
    const instances = members.filter(({ ring }) => ring?.lifecycler);
    let ageMs = 0;
    for (const end = runtime.now + ms; runtime.now < end; await runtime.runFor(100)) {
      for (const ring of readers.flatMap(({ kv }) => portOf(kv).entry(KEY)?.value ?? [])) {
        for (const { name, node } of instances)
          ageMs = Math.max(ageMs, node.clock.unixMs() - ring.get(name).heartbeatUnixS * 1000);
      }
    }
    return { ageMs, bytesPerS: ((bytes() - before) * 1000) / ms / all.length };
  }

  function crash(members) {
    for (const one of members) {
      network.kill(one.host);
      one.node.pause();
    }
  }

  return { crash, runtime, network, log, all, add, grow, block, measure };
}
