import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';

import { scratchFolder } from '../harness/scratch.ts';

const KILLS = 200;
const KEYS = ['a', 'b', 'c', 'd'];

const open = (valuesFile: string) => joinKv({ host: '127.0.0.1', port: 0, log: false, valuesFile });

test(`a values file opens after each of ${KILLS} kills during a save`, {
  timeout: 1_800_000,
}, async () => {
  const [tools, folder] = [scratchFolder(), scratchFolder()];
  const [writer, path] = [join(tools, 'writer.mjs'), join(folder, 'values')];
  await build({
    entryPoints: [join(import.meta.dirname, 'values-writer.mjs')],
    outfile: writer,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@ml/source'],
  });
  const sources = [join(tools, 'first'), join(tools, 'second')];
  for (const source of sources) {
    await using kv = await open(source);
    for (const key of KEYS) await kv.values().set(key, { source, padding: 'x'.repeat(60_000) });
  }
  copyFileSync(sources[0], path);

  for (let [round, kills] = [0, 0]; kills < KILLS; round++) {
    // CI takes silence for a hang.
    if (round % 50 === 49) console.log(`${kills} kills during a save`);
    const child = spawn(process.execPath, [writer, path, ...sources]);
    await once(child.stdout, 'data');
    await delay(5 + (round % 20));
    child.kill('SIGKILL');
    await once(child, 'exit');
    // Only a kill between the creation of the temporary file and its rename counts.
    kills += readdirSync(folder).length - 1;
    await using kv = await open(path);
    const origins = (await kv.values().list()).map(({ value }) => value.source);
    expect(origins).toEqual(KEYS.map(() => origins[0] ?? 'a source'));
    expect(readdirSync(folder)).toEqual(['values']);
  }
});

const mount = (...args: string[]) => {
  execFileSync('mount', args);
  onTestFinished(() => void execFileSync('umount', args.slice(-1)));
};

test.skipIf(process.getuid() !== 0)('a mounted file is refused', async () => {
  const [source, path] = [join(scratchFolder(), 'values'), join(scratchFolder(), 'my values')];
  for (const file of [source, path]) writeFileSync(file, '');
  mount('--bind', source, path);
  await expect(open(path)).rejects.toThrow('mount that folder instead of the file');
});

test.skipIf(process.getuid() !== 0)('a values file survives a full disk', async () => {
  const volume = scratchFolder();
  const path = join(volume, 'values');
  mount('-t', 'tmpfs', '-o', 'size=32k', 'tmpfs', volume);
  {
    await using kv = await open(path);
    const set = (length: number) => kv.values().set('k', 'x'.repeat(length), { durable: true });
    await set(9000);
    await set(3);
    await expect(set(60_000)).rejects.toThrow('ENOSPC');
  }
  {
    await using next = await open(path);
    expect(await next.values().get('k')).toBe('xxx');
  }
  execFileSync('mount', ['-o', 'remount,ro', volume]);
  await expect(open(path)).rejects.toThrow('a writable folder');
});
