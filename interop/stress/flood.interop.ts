import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeStreamMessage } from '@ml/gossip/wire';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { type GoPeer, GoPeers } from '../harness/go-peer.ts';
import { RealTime } from '../harness/real-time.ts';
import { seeEachOther } from '../harness/see-members.ts';
import { SHARED_RING, TsNode } from '../harness/ts-node.ts';

/** How long the attack goes on. */
const FLOOD_MS = Number(process.env['ML_INTEROP_FLOOD_MS'] ?? 15_000);
/** Another address than that of the members, which are all on 127.0.0.1. */
const ATTACKER = '127.0.0.66';
const MAX_RSS_MIB = 300;

const cleanup = new AsyncDisposableStack();
let ours: TsNode;
let peers: readonly GoPeer[];

beforeAll(async () => {
  await Promise.all([serverMain(), goBinary('peer')]);
  // The attack and other work of the machine must not take the processors from the members.
  await using _first = await RealTime.enter();
  const group = cleanup.use(await GoPeers.start({ name: 'go', count: 2 }));
  peers = group.peers;
  const join = [group.first.gossipAddress];
  ours = cleanup.use(await TsNode.start({ name: 'ours', join, flags: SHARED_RING }));
  await seeEachOther([ours, ...peers]);
}, BUILD_LIMIT_MS);

afterAll(async () => {
  await cleanup[Symbol.asyncDispose]();
});

/** 31 kB that decompress to 40 MiB. */
const BOMB = encodeStreamMessage(
  { type: 'user', payload: new Uint8Array(40 * 1024 * 1024 - 100) },
  { compress: true },
);

async function open(): Promise<Socket> {
  const [host, port] = ours.gossipAddress.split(':');
  const socket = connect({ host: host ?? '', port: Number(port), localAddress: ATTACKER });
  socket.on('error', () => {});
  await Promise.race([once(socket, 'connect'), new Promise((done) => socket.once('close', done))]);
  return socket;
}

/** Repeats an attack, with pauses, until the flood is over. */
async function repeat(until: number, pauseMs: number, attack: () => Promise<void>): Promise<void> {
  while (Date.now() < until) {
    await attack();
    await sleep(pauseMs);
  }
}

async function throwBombs(): Promise<void> {
  const digest = createHash('md5').update(BOMB).digest();
  const packet = await open();
  packet.end(Buffer.concat([Uint8Array.of(1, 0), BOMB, digest]));
  const stream = await open();
  stream.end(Buffer.concat([Uint8Array.of(2), BOMB]));
}

/** Connections that come and go, about a thousand a second. */
async function knock(): Promise<void> {
  const sockets = await Promise.all(Array.from({ length: 50 }, open));
  for (const socket of sockets) socket.destroy();
}

/** Large packets and streams that never end. */
async function hoard(): Promise<void> {
  for (const type of [1, 2]) {
    const socket = await open();
    socket.write(Uint8Array.of(type, 0));
    socket.write(new Uint8Array(8 * 1024 * 1024).fill(9));
  }
}

async function peakRssMib(): Promise<number> {
  const status = await readFile(`/proc/${ours.process.pid}/status`, 'utf8');
  return Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) / 1024;
}

test(
  'a flood of connections, large packets and decompression bombs leaves all probes of our node answered',
  async () => {
    const before = await peakRssMib();
    const until = Date.now() + FLOOD_MS;
    const slowest: number[] = [];
    await Promise.all([
      repeat(until, 450, throwBombs),
      repeat(until, 50, knock),
      repeat(until, 100, hoard),
      repeat(until, 200, async () => {
        const startedAt = Date.now();
        await ours.http.text('/metrics');
        slowest.push(Date.now() - startedAt);
      }),
    ]);
    const rss = await peakRssMib();
    const longest = Math.max(...slowest);
    process.stdout.write(
      `flood: ${FLOOD_MS} ms, peak RSS ${before.toFixed(0)} MiB before, ${rss.toFixed(0)} MiB now, slowest answer ${longest} ms\n`,
    );
    for (const peer of peers) {
      const doubts = (await peer.events()).filter(({ type, member, to }) => {
        return member === 'ours' && (type === 'probe-failed' || to === 'suspect' || to === 'dead');
      });
      expect(doubts).toEqual([]);
    }
    await seeEachOther([ours, ...peers]);
    const rejected = (await ours.metrics()).select('ml_gossip_rejected_total', {});
    expect(rejected.map(({ value }) => value).some((value) => value > 0)).toBe(true);
    expect(rss).toBeLessThan(MAX_RSS_MIB);
  },
  FLOOD_MS + 60_000,
);
