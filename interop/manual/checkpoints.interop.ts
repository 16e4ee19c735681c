/** Runs the task of "Checkpoints in the store", in the README of the ring, on real processes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinKv } from '@ml/kv/node';
import { expect, test } from 'vitest';
import { codeBlocks } from '../../tools/code-blocks.ts';
import { bundleProgram } from '../harness/bundle-program.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { INTEROP_DIR, REPOSITORY_DIR } from '../harness/paths.ts';
import { scratchFolder } from '../harness/scratch.ts';

const SOON = { timeout: 60_000 };

/** The README's program, with a seed. It prints each offset, and runs until SIGTERM. */
function buildWorker(seed) {
  const readme = readFileSync(join(REPOSITORY_DIR, 'packages/ring/README.md'), 'utf8');
  const program = codeBlocks(readme)
    .find(({ code }) => code.includes('checkpoints: offsets'))
    .code.replace('port: 0', `port: 0, name: process.argv[2], join: '${seed}'`)
    .replace(/console\.log\(.*/, 'console.log(offset);')
    .replace(
      /await topics\.set.*/s,
      "process.once('SIGTERM', () => kv.shutdown()); console.error('started');",
    );
  const source = join(scratchFolder(), 'worker.mjs');
  writeFileSync(source, program);
  return bundleProgram(source, `${source}.bundle.mjs`, {
    conditions: ['@ml/source'],
    nodePaths: [join(INTEROP_DIR, 'node_modules')],
  });
}

test('a checkpoint outlasts a deploy and a refused value, and goes with its key', async () => {
  await using kv = await joinKv({ host: '127.0.0.1', port: 0, log: false });
  await using cleanup = new AsyncDisposableStack();
  const [values, file, workers] = [kv.values(), await buildWorker(kv.identity.addr), []];
  const offsets = () => workers.flatMap((worker) => worker.lines('stdout')).map(Number);
  const progress = () =>
    expect.poll(() => offsets().length, SOON).toBeGreaterThan(offsets().length + 3);

  await values.set('topics/orders', { batch: 1 });
  for (const name of ['a', 'b', 'c']) {
    const program = { name, command: process.execPath, args: [file, name] };
    workers.push(cleanup.use(await ManagedProcess.start(program)));
    await workers.at(-1).line(/started/);
    await workers.at(-2)?.stop(SOON.timeout);
    await progress();
  }
  await values.set('topics/orders', { bacth: 1 });
  await workers.at(-1).line(/its last good value/);
  await progress();
  await values.set('topics/orders', { batch: 1 });
  await progress();
  expect(offsets()).toEqual([...offsets().keys()]);

  await values.delete('topics/orders');
  await expect.poll(() => values.list(), SOON).toEqual([]);
  await workers.at(-1).stop(SOON.timeout);
  expect(await values.list()).toEqual([]);
}, 180_000);
