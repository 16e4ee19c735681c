// A program with the liberties that f3c18ef allowed. Prints what each gave, and the warnings, as one line of JSON.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { Server } from 'socket.io';
import { z } from 'zod';

const warnings = [];
const ignore = () => {};
const warn = (...parts) => warnings.push(parts.find((part) => typeof part === 'string'));
const log = { debug: ignore, info: ignore, warn, error: warn, child: () => log };
const local = { host: '127.0.0.1', port: 0, log };
const a = await joinCluster(local);
const b = await joinCluster({ ...local, join: a.address, meta: { tags: new Set(['x']) } });
while (a.members.length < 2) await sleep(50);

const stock = new Map();
for (const cluster of [a, b]) {
  cluster.handle('put', (item) => stock.set(item, 1));
  cluster.handle('failed', ({ id }) => id);
  cluster.handle('slow', () => sleep(300, 'done'));
  cluster.handle('call', (callback) => callback());
}
const onBoth = (work) => Promise.all([a.self, b.self].map(work));
const once = a.once({ voters: 1, atMostOnce: 'invoice', rerun: () => {} });
b.once({ voters: 1 });
async function stored(map, value, ...extra) {
  await map.set('key', value, ...extra);
  return await map.get('key');
}

const programs = {
  'a handler returns a Map': async () => {
    await onBoth((to, at) => a.request(to, 'put', `item ${at}`));
    return stock.size;
  },
  'a message holds an Error': () =>
    onBoth((to) => a.request(to, 'failed', { id: 7, error: new Error('no stock') })),
  'a local message holds a function': () => a.request(a.self, 'call', () => 'called'),
  'timeoutMs is a string': () => onBoth((to) => a.request(to, 'slow', 1, { timeoutMs: '20000' })),
  'meta holds a Set': () => a.members.find(({ id }) => id === b.self.id).meta,
  'a schema has a date': () =>
    stored(a.map('dates', z.object({ at: z.date() })), { at: new Date(0) }),
  'an item holds a Set': () => stored(a.map('sets'), { id: 1, seen: new Set([1]) }),
  'set gets a number': () => stored(a.map('numbers'), 1, 60_000),
  'set gets an unknown option': () => stored(a.map('options'), 1, { ttl: 60_000 }),
  'two servers share an adapter': async () => {
    const adapter = socketIoAdapter(a);
    const servers = [1, 2].map(() => new Server(createServer(), { adapter }));
    return await Promise.all(servers.map((io) => io.local.fetchSockets()));
  },
  'a job has a parameter': async () => {
    // f3c18ef has no votes in its first seconds.
    const run = () => once.run('report', new Date(), (dryRun) => dryRun && ignore());
    for (let attempt = 0; attempt < 20; attempt += 1) {
      if (await run().catch(() => sleep(500))) return true;
    }
    return await run();
  },
  'rerun ignores its job': () => once.run('backup', new Date(), ignore),
  'drain gets an exit code': () => once.drain(0).then(() => 'drained'),
  'an item has 9 MiB': async () => (await stored(a.map('large'), 'x'.repeat(9 * 2 ** 20))).length,
};
const results = {};
for (const [name, program] of Object.entries(programs)) {
  try {
    results[name] = await program();
  } catch (error) {
    results[name] = `threw ${error}`;
  }
}
process.stdout.write(`${JSON.stringify({ results, warnings })}\n`, () => process.exit());
