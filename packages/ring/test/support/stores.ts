import { createMemberlistKv } from '@ml/kv';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { joinRing } from '../../src/index.ts';

export const KEYS = Array.from({ length: 100 }, (_, at) => `key-${at}`);
export const hostOf = (at) => `10.0.0.${at}`;
export const seeds = (...ats) => ats.map((at) => `${hostOf(at)}:7946`);
export const owners = ({ ring }) => KEYS.map((key) => ring.owner(key).id);
export const ownerIds = (one) => [...new Set(owners(one))].sort((a, b) => a.localeCompare(b));

/** Stores with a ring on a simulated network. The instance `i3` runs on 10.0.0.3. */
export function cluster(seed = 1, { mode = 'tcp', ...link } = {}) {
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed, log });
  const network = new SimNetwork({
    runtime,
    mode,
    ...(mode === 'datagram' && { maxPacketBytes: 1400 }),
    link: { latencyMs: [0.5, 2], ...link },
  });
  /** The answer for every name: addresses, or an error. */
  const dns = { answer: [] };
  /** Hosts that receive no packet, although streams work. */
  const deaf = new Set();
  const resolveHost = async () => {
    if (dns.answer instanceof Error) throw dns.answer;
    return dns.answer;
  };
  const resolve = async (names) =>
    names.length > 0 && dns.answer instanceof Error
      ? { addresses: [], failures: [dns.answer], notFound: [] }
      : {
          addresses: names.flatMap(() => dns.answer.map((ip) => `${ip}:7946`)),
          failures: [],
          notFound: [],
        };
  const openStore = async (at, join, more = {}) => {
    const transport = network.transport({ host: hostOf(at), port: 7946 });
    const listen = transport.listen.bind(transport);
    transport.listen = (handler) =>
      listen({ ...handler, onPacket: (packet) => deaf.has(at) || handler.onPacket(packet) });
    const node = runtime.node(`i${at}`);
    const wiring = { runtime: node, transport, dns: { resolve }, resolveHost, codecs: [], ...more };
    const kv = await createMemberlistKv({
      name: `i${at}`,
      join,
      rejoinMissingIntervalMs: 10_000,
      ...wiring,
    });
    const pause = () => {
      const paused = network.pause(hostOf(at));
      node.pause();
      return () => {
        // Node.js runs the timers that are due before it reads its sockets.
        node.resume();
        paused[Symbol.dispose]();
      };
    };
    return { kv, pause };
  };
  const open = async (at, join, options = {}) => {
    const store = await openStore(at, join);
    return { ...store, ring: await joinRing({ kv: store.kv, name: 'workers', ...options }) };
  };
  const warnings = () =>
    log.lines
      .filter(({ level }) => ['warn', 'error'].includes(level))
      .map(({ message }) => message);
  const start = (...args) => runtime.settle(open(...args));
  const grow = async (count, options) => {
    const all = [];
    // As its own seed, a single member would wait for others.
    const join = count === 1 ? [] : seeds(1);
    for (let at = 1; at <= count; at++) all.push(await start(at, join, options));
    await runtime.settle(Promise.all(all.map(({ kv }) => kv.ready())));
    await runtime.runFor(3000);
    return all;
  };
  /** Calls `check` every 100 ms. */
  const during = async (ms, check) => {
    for (const end = runtime.now + ms; runtime.now < end; await runtime.runFor(100)) await check();
  };
  return { runtime, log, network, dns, deaf, warnings, openStore, open, start, grow, during };
}
