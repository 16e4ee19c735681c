import { setImmediate, setTimeout } from 'node:timers/promises';
import { gossipPresets } from '@ml/gossip';
import type { MemberlistKv } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { keyOf, VALUES, valueAt } from '../data.ts';

/** As many writes overlap as the servers get connections. */
const WRITERS = 128;
const STRIDE = 7919;
const SECRET = '6f1d0c7be2a94c58a3b07d91e45f28c6';
/** Both limits go by the clock. On a busy machine they would drop work, which would then not be measured. */
const PATIENT = {
  streamTimeoutMs: 30_000,
  limits: { ...gossipPresets.dskit.limits, cpuPercentPerAddress: 100 },
};

let kv: MemberlistKv;
let revision = 0;

/** Returns the member's address. */
export async function start(host: string, valuesFile: string, join?: string): Promise<string> {
  const options = { host, port: 0, valuesFile, secret: SECRET, gossip: PATIENT };
  kv = await joinKv({ ...options, ...(join && { join }) });
  await kv.ready();
  return kv.identity.addr;
}

/** Returns the key and the revision of the last write. */
export async function write(count: number, durable: boolean): Promise<[string, number]> {
  const values = kv.values();
  const last = revision + count;
  const writer = async (): Promise<void> => {
    while (revision < last) {
      revision += 1;
      await values.set(keyOf((revision * STRIDE) % VALUES), valueAt(revision), { durable });
      await setImmediate();
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
  return [keyOf((last * STRIDE) % VALUES), last];
}

export async function awaitWrite(key: string, wanted: number): Promise<void> {
  const values = kv.values<{ revision: number }>();
  while ((await values.get(key))?.revision !== wanted) await setTimeout(50);
}

/** Writes `count` values of `bytes` each, with keys of 10 bytes. */
export async function fill(count: number, bytes: number): Promise<void> {
  const values = kv.values();
  for (let at = 0; at < count; at++) {
    const text = Math.random().toString(36).repeat(bytes).slice(2, bytes);
    await values.set(`k/${1e7 + ((at * STRIDE) % 1_000_003)}`, text);
    if (at % 100 === 0) await setTimeout(1);
  }
}

export async function list(): Promise<number> {
  return (await kv.values().list()).length;
}

export async function repair(): Promise<void> {
  const peer = kv.memberlist?.members().find(({ name }) => name !== kv.name);
  await kv.values().set(`k/${1e7}`, '');
  if (peer !== undefined) await kv.memberlist?.reconcile(peer);
}

export async function stop(): Promise<void> {
  await kv.shutdown();
}

let longestMs = 0;

export function startMeter(): void {
  let last = process.threadCpuUsage();
  setInterval(() => {
    const { user, system } = process.threadCpuUsage(last);
    last = process.threadCpuUsage();
    longestMs = Math.max(longestMs, (user + system) / 1000);
  }, 1);
}

/** The most CPU time that the main thread has spent between two runs of a timer of 1 ms, since the last call. */
export function longestTurnMs(): number {
  const result = longestMs;
  longestMs = 0;
  return result;
}
