// A replica that writes to a map all the time: map-writer.mjs <name> [seed ...]. Prints its address, then reports as JSON lines.
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import * as internal from '@ml/kv/internal';

const [name, ...join] = process.argv.slice(2);
const cluster = await joinCluster({ name, join, host: '127.0.0.1', port: 0 });
let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});
const map = cluster.map('items');
const firstRead = (await map.entries()).size;
console.log(JSON.stringify(cluster.address));

// Round n leaves the item `<name> <n>`. The item `<name> <n> draft` is deleted a round later, or expires where maps have TTLs.
const hasTtl = 'touch' in map;
let rounds = 0;
while (!isStopping) {
  rounds += 1;
  const expires = hasTtl && rounds % 2 === 0;
  await map.set(`${name} ${rounds}`, 'placeholder');
  await map.set(`${name} ${rounds}`, 'final', { waitForReplicas: rounds % 10 === 0 });
  await map.set(`${name} ${rounds} draft`, 'draft', expires ? { ttlMs: 500 } : {});
  await sleep(40);
  if (!expires) await map.delete(`${name} ${rounds} draft`);
  if (rounds % 5 === 0) await report();
}
// After a rollback no member is left that could expire the last drafts.
for (let n = Math.max(1, rounds - 20); n <= rounds; n += 1) await map.delete(`${name} ${n} draft`);
await report();
await cluster.leave();
await cluster.close();

/** `complete`: for each writer, how many of its rounds are here from the first on, each in its final state. */
async function report() {
  const items = await map.entries();
  const complete = {};
  for (const writer of new Set(Array.from(items.keys(), (key) => key.split(' ')[0]))) {
    const isDone = (n) =>
      items.get(`${writer} ${n}`) === 'final' && !items.has(`${writer} ${n} draft`);
    complete[writer] = 0;
    while (isDone(complete[writer] + 1)) complete[writer] += 1;
  }
  // In the previous release, entry() is a method of the store.
  const isInKv = (internal.portOf?.(cluster.kv) ?? cluster.kv).entry('maps/items') !== undefined;
  console.log(JSON.stringify({ rounds, complete, firstRead, isInKv }));
}
