import { appendFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { joinKv } from '@ml/kv/node';
import { expect, test } from 'vitest';

import { freePort } from '../harness/ports.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { afterStep } from './upgrade-steps.ts';

const FIRST_WITH_VALUES_FILE = '2cd70f14';
const LIST = 'console.log(JSON.stringify(await values.list()))';

async function onRelease(commit: string, folder: string, code: string, seeds: string[] = []) {
  const options = { host: '127.0.0.1', port: 0, log: false, valuesFile: 'values', join: seeds };
  const program = `import { joinKv } from ${JSON.stringify(join(await builtRelease(commit), 'packages/kv/dist/node.js'))};
    const kv = await joinKv(${JSON.stringify(options)});
    const values = kv.values(); ${code}; await kv.close();`;
  return await runCommand([process.execPath, '--input-type=module', '-e', program], folder);
}

const open = (folder: string, port = 0) =>
  joinKv({ host: '127.0.0.1', port, log: false, valuesFile: join(folder, 'values') });

test.each([FIRST_WITH_VALUES_FILE, PREVIOUS_RELEASE])(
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

test('the previous release calls our file newer, also after a crash, and gets the values from a peer', async () => {
  const folder = scratchFolder();
  const path = join(folder, 'values');
  {
    await using kv = await open(folder);
    for (const value of [1, 2]) await kv.values().set('key', value, { durable: true });
  }
  appendFileSync(path, '123\t{"li');
  const saved = readFileSync(path, 'utf8');
  await expect(onRelease(PREVIOUS_RELEASE, folder, LIST)).rejects.toThrow(
    /has version 2.*Use the release that wrote it/,
  );
  expect(readFileSync(path, 'utf8')).toBe(saved);

  const peerFolder = scratchFolder();
  afterStep('Rollback of a values file', renameSync)(path, join(peerFolder, 'values'));
  const port = await freePort();
  await using _peer = await open(peerFolder, port);
  const listed = await onRelease(PREVIOUS_RELEASE, folder, LIST, [`127.0.0.1:${port}`]);
  expect(JSON.parse(listed)).toEqual([{ key: 'key', value: 2 }]);
});
