import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinKv } from '@ml/kv/node';
import { expect, test } from 'vitest';

import { builtRelease, PREVIOUS_RELEASE, releasesSince } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

const FIRST_WITH_VALUES_FILE = '2cd70f14';

async function onRelease(commit: string, folder: string, code: string) {
  const options = { host: '127.0.0.1', port: 0, log: false, valuesFile: 'values' };
  const program = `import { joinKv } from ${JSON.stringify(join(await builtRelease(commit), 'packages/kv/dist/node.js'))};
    const kv = await joinKv(${JSON.stringify(options)});
    const values = kv.values(); ${code}; await kv.close();`;
  return await runCommand([process.execPath, '--input-type=module', '-e', program], folder);
}

const open = (folder: string) =>
  joinKv({ host: '127.0.0.1', port: 0, log: false, valuesFile: join(folder, 'values') });

test.each(releasesSince(FIRST_WITH_VALUES_FILE))(
  'a values file of %s opens with its tombstones',
  async (commit) => {
    const folder = scratchFolder();
    const writes = `await values.set('old', 1); await values.set('gone', 1); await values.delete('gone')`;
    await onRelease(commit, folder, writes);
    await using kv = await open(folder);
    for (const key of ['old', 'gone', 'new']) await kv.values().setDefault(key, 2);
    expect(await kv.values().list()).toEqual([
      { key: 'new', value: 2 },
      { key: 'old', value: 1 },
    ]);
  },
);

test('the counters and resets in a file of the previous release open', async () => {
  const folder = scratchFolder();
  const writes = `await kv.counter('kept').add(3); await kv.counter('gone').add(5);
    await kv.client({ id: 'counter' }).delete('gone')`;
  await onRelease(PREVIOUS_RELEASE, folder, writes);
  await using kv = await open(folder);
  expect([await kv.counter('kept').value(), await kv.counter('gone').value()]).toEqual([3, 0]);
});

test('the previous release opens our file whole, also after a crash', async () => {
  const [folder, crashed] = [scratchFolder(), scratchFolder()];
  const durable = { durable: true };
  await using kv = await open(folder);
  for (const key of ['key', 'gone', 'key']) await kv.values().set(key, 2, durable);
  for (const key of ['kept', 'reset']) await kv.counter(key).add(3, durable);
  await kv.values().delete('gone', durable);
  await kv.counter('reset').delete(durable);
  writeFileSync(join(crashed, 'values'), `${readFileSync(join(folder, 'values'))}123\t{"li`);
  await kv.close();
  const read = `console.log(JSON.stringify([await values.list(), await kv.counter('kept').value(), await kv.counter('reset').value()]))`;
  for (const one of [folder, crashed])
    expect(JSON.parse(await onRelease(PREVIOUS_RELEASE, one, read))).toEqual([
      [{ key: 'key', value: 2 }],
      3,
      0,
    ]);
});

test('the previous release opens a file of ours that is in parts, and has more values than it allows', async () => {
  const folder = scratchFolder();
  const kv = await open(folder);
  for (let n = 0; n <= 12_000; n++) await kv.values().set(`k${n}`, n);
  await kv.values().delete('k0');
  await kv.counter('kept').add(3);
  await kv.close();
  const read = `console.log(JSON.stringify([(await values.list()).length, await kv.counter('kept').value()]))`;
  expect(JSON.parse(await onRelease(PREVIOUS_RELEASE, folder, read))).toEqual([12_000, 3]);
});
