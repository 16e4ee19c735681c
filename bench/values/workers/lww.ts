/** Prints the CPU time of one write in microseconds: `lww.js alone|sets|churn ITEMS`. */
import { gossipPresets } from '@ml/gossip';
import { jsonLww, LwwMap } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { sized } from '../../lib/quick.ts';

const WRITES_PER_BATCH = 200;
const BATCHES = sized(50, 1);
/** A prime, so that consecutive writes are spread over all items. */
const STRIDE = 7919;

const workload = process.argv[2];
const items = Number(process.argv[3]);
const codec = jsonLww('bench');
// Without push/pull, nothing would repair a change that a limit drops.
const limits = { ...gossipPresets.dskit.limits, cpuPercentPerAddress: 100 };
const gossip = { pushPullIntervalMs: 0, gossipIntervalMs: 10, limits };
const options = {
  host: '127.0.0.1',
  port: 0,
  codecs: [codec],
  gossip,
  log: false,
} as const;

const first = await joinKv(options);
const writer = first.client(codec);
let full = new LwwMap<unknown>();
for (let i = 0; i < items; i++) full = full.set(`item-${i}`, { rate: i }, Date.now());
await writer.cas('map', () => full);
const second =
  workload === 'alone' ? first : await joinKv({ ...options, join: first.identity.addr });
await second.ready();
const watch = second.client(codec).watchKey('map')[Symbol.asyncIterator]();

let written = 0;
async function writeBatches(): Promise<void> {
  for (let batch = 0; batch < BATCHES; batch++) {
    for (let i = 1; i < WRITES_PER_BATCH; i++) {
      const name = `item-${(++written * STRIDE) % items}`;
      const deletes = workload === 'churn' && i % 2 === 0;
      await writer.cas('map', (map) =>
        deletes && map?.get(name)
          ? map.delete(name)
          : map?.set(name, { rate: written }, Date.now()),
      );
    }
    await writer.cas('map', (map) => map?.set('last', written, Date.now()));
    while ((await watch.next()).value?.get('last') !== written);
  }
}

// The first pass warms up the compiler.
await writeBatches();
const before = process.cpuUsage();
await writeBatches();
const { user, system } = process.cpuUsage(before);
console.log(String((user + system) / (BATCHES * WRITES_PER_BATCH)));
await Promise.all([first.close(), second.close()]);
