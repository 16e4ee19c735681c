// A replica that uses a sharded map all the time: key-writer.mjs <name> [seed ...]. Prints its address, then JSON lines.
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';

const [name, ...join] = process.argv.slice(2);
// On a busy machine the fast detector can take a live member for dead, and that is a partition.
const gossip = { suspicionMult: 40 };
const cluster = await joinCluster({ name, join, gossip, host: '127.0.0.1', port: 0 });
const map = cluster.shardedMap('keys');
let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});
await cluster.ready();
console.log(JSON.stringify(cluster.address));

// Round n leaves the key `<name> <n>`, takes `<name> <n> code`, fills another key and counts twice.
const writers = await map.increment('writers');
await map.set(`writer ${writers.value}`, name);
let rounds = 0;
while (!isStopping) {
  rounds += 1;
  const key = `${name} ${rounds}`;
  await Promise.all([
    map.set(key, { rounds }),
    map.fill(`${key} filled`, () => 'row'),
    map.set(`${key} code`, 'code', { ifAbsent: true }).then(() => map.take(`${key} code`)),
    map.increment(`rounds of ${name}`),
    map.increment(`total ${rounds % 8}`),
  ]);
  if (rounds % 10 === 0) console.log(JSON.stringify({ rounds }));
  await sleep(10);
}

// What every writer so far has left. Those that still run are ahead of their counter by one round at most.
const counted = {};
const wrong = [];
for (let at = 1; at <= (await map.get('writers')); at += 1) {
  const writer = await map.get(`writer ${at}`);
  counted[writer] = await map.get(`rounds of ${writer}`);
  const rounds = Array.from({ length: counted[writer] - 1 }, (_, before) => before + 1);
  const check = async (round) => {
    const key = `${writer} ${round}`;
    const [value, code] = await Promise.all([map.get(key), map.get(`${key} code`)]);
    if (value?.rounds !== round || code !== undefined) wrong.push(key);
  };
  await Promise.all(rounds.map(check));
}
const totals = await Promise.all([0, 1, 2, 3, 4, 5, 6, 7].map((at) => map.get(`total ${at}`)));
const total = totals.reduce((sum, count = 0) => sum + count, 0);
console.log(JSON.stringify({ rounds, counted, total, wrong }));
await cluster.shutdown();
