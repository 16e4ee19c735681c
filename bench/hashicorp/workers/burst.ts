// Starts stores on HashiCorp's network, writes a burst to the first, and prints the milliseconds until all have all of it.
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { jsonLww, LwwMap, type MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { joinKv } from '@ml/kv/node';

const FIRST_PORT = 7000;
const GIVE_UP_MS = 60_000;
const [members = 0, writes = 0, bytes = 0] = process.argv.slice(2).map(Number);
const codec = jsonLww('burst');
const keys = [randomBytes(32).toString('base64')];

const stores: MemberlistKv[] = [];
for (let at = 0; at < members; at++) {
  const join = stores.map(({ identity }) => identity.addr);
  const address = { host: '127.0.0.1', port: FIRST_PORT + at };
  // Without push/pulls, what gossip misses stays missing.
  const gossip = { pushPullIntervalMs: 0 };
  const store = await joinKv({ network: 'hashicorp', keys, codecs: [codec], gossip, ...address });
  await store.memberlist?.join(join);
  stores.push(store);
}
await delay(3000);

const startedAt = performance.now();
const client = stores[0]?.client(codec);
for (let at = 0; at < writes; at++) {
  const value = randomBytes(bytes).toString('base64').slice(0, bytes);
  await client?.cas(`key-${at}`, (map = new LwwMap()) => map.set('item', value, Date.now()));
}
const isComplete = (): boolean =>
  stores.every((store) => portOf(store).keysOf(codec).length === writes);
while (!isComplete() && performance.now() - startedAt < GIVE_UP_MS) await delay(50);
console.log(isComplete() ? performance.now() - startedAt : 'Infinity');
await Promise.all(stores.map((store) => store.close()));
