// `task-worker.mjs NAME SEED...` prints its address. A name that starts with `web` makes it three stores that only share values.
// Any other makes it a worker, whose tasks count from their checkpoints, and print each number and each abort.
import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';

const KEYS = Array.from({ length: 12 }, (_, at) => `${at}-stream`);
const [name, ...join] = process.argv.slice(2);
const options = { name, join, host: '127.0.0.1', port: 0, secret: process.env.ML_CLUSTER_SECRET };
const isWeb = name.startsWith('web');
const stores = await Promise.all(Array.from({ length: isWeb ? 3 : 1 }, () => joinKv(options)));
const [kv] = stores;
process.once('SIGTERM', () => Promise.all(stores.map((one) => one.shutdown())));

const ring = isWeb ? undefined : await joinRing({ kv, name: 'workers' });
// Each name ends in the number of the start, and the first process writes what all later ones must read.
if (name.endsWith('-0')) await kv.values().set('setting', true);
for (const one of stores) assert(await one.values().get('setting'), `${name} lacks a value`);
console.log(JSON.stringify(kv.identity.addr));
ring?.runPerKey(KEYS, count, { checkpoints: kv.values({ prefix: 'offsets/' }) });

async function count(key, { signal, checkpoint, commit }) {
  let offset = checkpoint ?? 0;
  for (; !signal.aborted; await sleep(250)) console.log(JSON.stringify({ key, offset: offset++ }));
  console.log(JSON.stringify({ aborted: key }));
  await commit(offset);
}
