/**
 * Instances of a ring in one process: `member.js GROUP COUNT [SEED]`. Prints an address when their stores run, and joins the
 * ring at the first line of input. It answers each line with the fewest healthy instances that any has seen since the last.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberlistKv } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { type JoinedRing, joinRing, Reporting, ringCodec } from '@ml/ring';

const PERIOD_MS = 2000;
const [, , group, count, seed] = process.argv;
const stores: MemberlistKv[] = [];
while (stores.length < Number(count)) {
  const [name, join] = [`${group}-${stores.length}`, seed ?? stores[0]?.identity.addr];
  stores.push(
    await joinKv({ name, join, host: '127.0.0.1', port: 0, codecs: [ringCodec], log: false }),
  );
}
console.log(stores[0]?.identity.addr);

const rings: JoinedRing[] = [];
let fewest = Number.POSITIVE_INFINITY;
function sample(): void {
  for (const { ring } of rings)
    fewest = Math.min(fewest, ring.getAllHealthy(Reporting).instances.length);
}
setInterval(sample, PERIOD_MS);

for await (const _ of createInterface(process.stdin)) {
  for (const kv of stores.slice(rings.length)) {
    rings.push(await joinRing({ kv, name: 'workers' }));
    // Real instances do not beat in step.
    await sleep((2 * PERIOD_MS) / Math.max(stores.length, 20));
  }
  sample();
  console.log(JSON.stringify(fewest));
  fewest = Number.POSITIVE_INFINITY;
}
