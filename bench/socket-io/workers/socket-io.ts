/** A Socket.IO server without clients, over Redis or over a cluster of ours. Its parent says what to send to the others. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { createAdapter } from '@socket.io/redis-adapter';
import { createClient } from 'redis';
import { Server } from 'socket.io';

export type SocketIoRequest =
  /** Sends messages as fast as the others read them. Answers how many a second. */
  | { readonly run: 'rate'; readonly bytes: number; readonly count: number }
  /** Asks all others, again and again. Answers the median and the 99th percentile in milliseconds. */
  | { readonly run: 'roundTrips'; readonly count: number }
  /** Sends 10 kB each millisecond. */
  | { readonly run: 'stream'; readonly count: number }
  /** Answers how long the messages of a stream took in milliseconds: the 99th percentile, and the slowest. */
  | { readonly run: 'delays' }
  /** Sends 10 kB as often as it can. Answers how many MiB of memory that takes afterwards. */
  | { readonly run: 'fill'; readonly count: number };

/** Messages that the slowest receiver has not seen yet. */
const WINDOW = 1000;
const SEEN_EVERY = 100;
const LOST_MS = 10_000;
const SECRET = '6f1c0a9be27d4358c1f7e4a20d9b8c35';
const LARGE = 'x'.repeat(10_000);

const [kind, address = ''] = process.argv.slice(2);
let ownAddress = address;
const io = new Server({ adapter: kind === 'redis' ? await overRedis() : await overCluster() });
const seen = new Map<string, number>();
let received = 0;
let delaysMs: number[] = [];
io.on('data', () => {
  received += 1;
  if (received % SEEN_EVERY === 0) io.serverSideEmit('seen', process.pid, received);
});
io.on('seen', (pid, count) => seen.set(pid, count));
io.on('ask', (answer) => answer(process.pid));
io.on('stamped', (_data, sentAt) => {
  delaysMs.push(now() - sentAt);
});
process.on('message', (request: SocketIoRequest) => {
  void run(request).then((answer) => process.send?.(answer));
});
process.on('disconnect', () => process.exit());
process.send?.(ownAddress);

async function overRedis(): Promise<ReturnType<typeof createAdapter>> {
  const client = createClient({ url: `redis://${address}` });
  const subscriber = client.duplicate();
  await Promise.all([client.connect(), subscriber.connect()]);
  return createAdapter(client, subscriber);
}

async function overCluster(): Promise<ReturnType<typeof socketIoAdapter>> {
  const join = address === '' ? [] : [address];
  const cluster = await joinCluster({
    host: '127.0.0.1',
    port: 0,
    join,
    ...(kind === 'secret' && { secret: SECRET }),
  });
  ownAddress = cluster.address;
  return socketIoAdapter(cluster);
}

async function run(request: SocketIoRequest): Promise<readonly number[]> {
  switch (request.run) {
    case 'rate':
      return [await rate('x'.repeat(request.bytes), request.count)];
    case 'roundTrips':
      return await roundTrips(request.count);
    case 'stream':
      for (let sent = 0; sent < request.count; sent += 1) {
        io.serverSideEmit('stamped', LARGE, now());
        await sleep(1);
      }
      return [];
    case 'delays': {
      const sorted = delaysMs.sort((a, b) => a - b);
      delaysMs = [];
      return [0.99, 1].map((part) => sorted[Math.ceil(part * sorted.length) - 1] ?? Number.NaN);
    }
    case 'fill':
      return [await fill(request.count)];
  }
}

async function rate(data: string, count: number): Promise<number> {
  const before = new Map(seen);
  const slowest = (): number =>
    seen.size === 0 ? 0 : Math.min(...[...seen].map(([pid, all]) => all - (before.get(pid) ?? 0)));
  const startedAt = now();
  for (let sent = 0; sent < count; sent += 1) {
    while (sent - slowest() >= WINDOW) await nextSeen();
    io.serverSideEmit('data', data);
  }
  while (slowest() < count) await nextSeen();
  return (count / (now() - startedAt)) * 1000;
}

/** @throws when messages were lost: then the others never see all of them */
function nextSeen(): Promise<void> {
  return new Promise((resolve, reject) => {
    const limit = setTimeout(() => reject(new TypeError('messages were lost')), LOST_MS);
    io.once('seen', () => {
      clearTimeout(limit);
      resolve();
    });
  });
}

async function roundTrips(count: number): Promise<readonly number[]> {
  const times: number[] = [];
  while (times.length < count) {
    const startedAt = now();
    await io.serverSideEmitWithAck('ask');
    times.push(now() - startedAt);
  }
  times.sort((a, b) => a - b);
  return [0.5, 0.99].map((part) => times[Math.floor(part * count)] ?? Number.NaN);
}

async function fill(count: number): Promise<number> {
  const usedMiB = async (): Promise<number> => {
    globalThis.gc?.();
    // Bytes are freed in the background.
    await sleep(100);
    globalThis.gc?.();
    const { heapUsed, external } = process.memoryUsage();
    return (heapUsed + external) / 2 ** 20;
  };
  const before = await usedMiB();
  for (let sent = 0; sent < count; sent += 1) {
    io.serverSideEmit('ignored', LARGE);
    if (sent % SEEN_EVERY === 0) await nextTurn();
  }
  // The others read what waits for them.
  await sleep(1000);
  return (await usedMiB()) - before;
}

/** The same clock in all processes. */
function now(): number {
  return performance.timeOrigin + performance.now();
}
