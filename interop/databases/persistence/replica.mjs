// A replica with persistence. Its argument has the options of joinCluster(), and what to do: `write` or `read`.
import { writeSync } from 'node:fs';
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import pg from 'pg';

const { write, read, postgres, ...options } = JSON.parse(process.argv[2]);
// Unbuffered, so that a kill loses no line.
const print = (line) => writeSync(1, `${JSON.stringify(line)}\n`);

const persist = postgres ? { persist: postgresStore(new pg.Pool(postgres)) } : {};
const cluster = await joinCluster({ label: 'shop', host: '127.0.0.1', ...options, ...persist });
const map = cluster.map('sessions');
if (read) print({ entries: [...(await map.entries())] });

/** Sets keys, deletes every other one, and says when each write starts and is acknowledged. */
async function keepWriting(lane) {
  for (let count = 0; ; count += 1) {
    const key = `${write} ${lane} ${count}`;
    const wait = { waitForReplicas: true };
    try {
      await map.set(key, `value of ${key}`, wait);
      print({ key, state: count % 2 ? 'deleting' : 'set' });
      if (count % 2 === 0) continue;
      await map.delete(key, wait);
      print({ key, state: 'deleted' });
    } catch (error) {
      print({ key, state: 'rejected', code: error.code });
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

if (write) {
  await map.set('short', 1, { ttlMs: 1 });
  await Promise.all([0, 1].map(keepWriting));
}
await cluster.shutdown();
