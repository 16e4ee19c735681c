/**
 * Takes a large cluster with default options through its start, a crash and the replacement of ten members, in virtual
 * time: `node V8_FLAGS bench/sim/large.ts servers|instances [MEMBERS]`, after a build, with the flags that
 * docs/reference/performance.md gives. It prints the cost so far every five virtual seconds, and exits with 1 if the
 * cluster did not behave.
 */

import { StaticResolver } from '@ml/dns-discovery/testing';
import { MemberPool } from '@ml/gossip/internal';
import { createMemberlistKv, type MemberlistKv } from '@ml/kv';
import { type JoinedRing, joinRing, Write } from '@ml/ring';
import type { Logger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { readScenario, runScenario } from '@ml/sim';
import { SimNetwork } from '@ml/transport/sim';
import { sized } from '../lib/quick.ts';

/** A cold start takes 17 s. */
const CRASH_S = 20;
const REPLACE_S = 21;
const REPLACED = 10;
const END_S = 35;
const STEP_S = 5;

function printCost(virtualS: number, sentBytes: number, more: string): void {
  const { user, system } = process.cpuUsage();
  const cost = `${Math.round((user + system) / 1e6)} s of CPU time, ${process.resourceUsage().maxRSS >> 10} MiB`;
  console.log(
    `${virtualS} s: ${cost}; each member sends ${Math.round(sentBytes / 1000)} kB/s; ${more}`,
  );
}

async function servers(nodes: number): Promise<boolean> {
  const replaced = Array.from({ length: REPLACED }, (_, at) => `node-${at + 2}`);
  const text = {
    description: 'A large cluster of servers loses one, and replaces ten.',
    nodes,
    duration: `${END_S}s`,
    timeline: [
      { at: `${CRASH_S}s`, kill: 'node-1' },
      { at: `${REPLACE_S}s`, deploy: { nodes: replaced, pause: '100ms' } },
    ],
    assert: [
      `ready nodes == ${nodes} at ${CRASH_S - 1}s`,
      `ready nodes == ${nodes - 1}`,
      `lookups succeed after ${CRASH_S - 1}s`,
      `oldest heartbeat age < 20s after ${CRASH_S - 1}s`,
      'lookups agree',
      'unhealthy instances <= 1',
      'false deaths == 0',
      'errors logged == 0',
    ],
  };
  let [sentBytes, lastBytes, printedS] = [() => 0, 0, 0];
  const { verdicts, passed } = await runScenario(readScenario('large', JSON.stringify(text)), {
    onCluster(cluster) {
      sentBytes = () =>
        cluster.nodes.reduce(
          (sum, { traffic }) => sum + traffic.sentPacketBytes + traffic.sentStreamBytes,
          0,
        );
    },
    onProgress({ nowMs, live }) {
      if (nowMs < 1000 * (printedS + STEP_S)) return;
      printedS += STEP_S;
      printCost(printedS, (sentBytes() - lastBytes) / nodes / STEP_S, `${live} run`);
      lastBytes = sentBytes();
    },
  });
  for (const { held, text, found } of verdicts)
    console.log(`${held ? 'ok  ' : 'MISS'} ${text}: ${found}`);
  return passed;
}

interface Instance {
  readonly host: string;
  kv?: MemberlistKv;
  joined?: JoinedRing;
}

async function instances(count: number): Promise<boolean> {
  const problems = new Map<string, number>();
  const note = (_fields: object, message: string): void =>
    void problems.set(message, (problems.get(message) ?? 0) + 1);
  const log: Logger = { debug() {}, info() {}, warn: note, error: note, child: () => log };
  const runtime = new VirtualRuntime({ seed: 1, log });
  const network = new SimNetwork({ runtime, mode: 'tcp', link: { latencyMs: [0.2, 1] } });
  const resolver = new StaticResolver({ random: runtime.random.fork('dns') });
  const pool = new MemberPool();
  const running = new Set<Instance>();
  const list = (): void =>
    resolver.setAddresses(
      'workers.test',
      [...running].map(({ host }) => host),
    );
  let started = 0;
  async function start(): Promise<void> {
    const [name, host] = [`worker-${started}`, `10.0.${started >> 7}.${(started++ & 127) + 1}`];
    const one: Instance = { host };
    running.add(one);
    list();
    const transport = network.transport({ host, port: 7946 });
    const parts = { runtime: runtime.node(name), transport, resolver, pool };
    one.kv = await createMemberlistKv({ name, join: ['dns+workers.test:7946'], ...parts });
    one.joined = await joinRing({ kv: one.kv, name: 'workers' });
  }
  async function replace(one: Instance): Promise<void> {
    running.delete(one);
    list();
    await one.kv?.shutdown();
    await start();
  }
  const at = (seconds: number, act: () => unknown): void =>
    void runtime.timers.after(1000 * seconds, act);
  for (let n = 0; n < count; n++) at(runtime.random.float(), start);
  at(CRASH_S, () => {
    const [first] = running;
    if (first === undefined) return;
    network.kill(first.host);
    void first.kv?.close();
    running.delete(first);
    list();
  });
  for (let n = 0; n < REPLACED; n++)
    at(REPLACE_S + n / 10, () => replace([...running][0] as Instance));

  let [lastBytes, fewest] = [0, 0];
  let hasHeld = true;
  for (let nowS = STEP_S; nowS <= END_S; nowS += STEP_S) {
    await runtime.runFor(1000 * STEP_S - (nowS === STEP_S ? 1 : 0));
    const rings = [...running].flatMap(({ joined }) =>
      joined?.ring.instances.length ? joined.ring : [],
    );
    const healthy = rings.map((ring) => ring.getAllHealthy(Write).instances.length);
    const { sentBytes, streamBytes } = network.totalTraffic();
    fewest = Math.min(...healthy, count);
    const seen = `${rings.length} have a ring, with ${healthy.length > 0 ? `${fewest} to ${Math.max(...healthy)}` : 'no'} healthy instances`;
    printCost(nowS, (sentBytes + streamBytes - lastBytes) / count / STEP_S, seen);
    lastBytes = sentBytes + streamBytes;
    // The crashed instance is missing, and during the replacement a few more.
    if (nowS >= CRASH_S) hasHeld &&= fewest >= count - 1 - REPLACED;
    if (nowS === END_S)
      hasHeld &&= rings.length === count - 1 && healthy.every((one) => one === count - 1);
  }
  for (const [message, times] of problems) console.log(`logged ${times} times: ${message}`);
  return hasHeld;
}

const [kind = 'servers', size] = process.argv.slice(2);
const run = { servers, instances }[kind];
if (run === undefined) throw new RangeError(`${kind} is neither servers nor instances`);
const hasHeld = await run(Number(size ?? sized(kind === 'servers' ? 500 : 1000, 14)));
console.log(hasHeld ? 'held' : 'MISS');
process.exit(Number(!hasHeld));
