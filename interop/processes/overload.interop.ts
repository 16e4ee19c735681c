import { join } from 'node:path';
import { expect, test } from 'vitest';

import { ManagedProcess } from '../harness/managed-process.ts';

const LIMIT_MS = 90_000;
const KEYS = ['ann', 'bob', 'cem', 'dia', 'eve', 'fay'];

/** Three replicas with TLS. `hitAll` counts each key once more at the first, and checks the counts. */
async function service(onTestFinished, options = {}) {
  const running = [];
  let count = 0;
  async function start() {
    const program = join(import.meta.dirname, 'overload/replica.mjs');
    const args = [program, JSON.stringify(options), ...running.map(({ address }) => address)];
    const process = await ManagedProcess.start({ name: 'replica', command: 'node', args });
    onTestFinished(() => process.kill());
    const { address, port } = JSON.parse(await process.line(/"port"/, LIMIT_MS));
    const call = async (path) =>
      Number(await (await fetch(`http://127.0.0.1:${port}/${path}`)).text());
    running.push({ process, address, call });
  }
  async function hitAll(replica = running[0]) {
    count += 1;
    const counts = await Promise.all(KEYS.map((key) => replica.call(`hit/${key}`)));
    expect(counts).toEqual(KEYS.map(() => count));
  }
  while (running.length < 3) await start();
  await hitAll();
  const callAll = (path, replicas = running) => Promise.all(replicas.map(({ call }) => call(path)));
  return { running, start, hitAll, callAll };
}

test.concurrent('replicas that block for less than busyTimeoutMs stay members, and calls wait for them', async ({
  onTestFinished,
}) => {
  const { running, hitAll, callAll } = await service(onTestFinished, { busyTimeoutMs: 30_000 });
  const blocked = callAll('block/8000', running.slice(1));
  for (let round = 0; round < 20; round += 1) await hitAll();
  await blocked;
  expect(await callAll('lost')).toEqual([0, 0, 0]);
});

test.concurrent('a replica is replaced while all have turns of 1 s', {
  timeout: 2 * LIMIT_MS,
}, async ({ onTestFinished }) => {
  const { running, start, hitAll, callAll } = await service(onTestFinished);
  await callAll('turns/1000');
  await hitAll();
  await start();
  await hitAll(running[3]);
  await running.splice(1, 1)[0].process.stop(LIMIT_MS);
  await hitAll();
  expect(await callAll('lost')).toEqual([0, 0, 0]);
});
