import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

import { ManagedProcess } from '../harness/managed-process.ts';
import { deployedSince, programOnRelease } from '../harness/releases.ts';

async function start(...args: string[]) {
  const process = await ManagedProcess.start({ name: args[0], command: 'node', args });
  onTestFinished(() => process[Symbol.asyncDispose]());
  const { address, port } = await process.firstJson();
  const ask = async (method: string, path: string) =>
    await (await fetch(`http://127.0.0.1:${port}${path}`, { method })).text();
  return { address, ask };
}

test.for(deployedSince('e94de747'))(
  'shareCache shares pages and revalidations with %s',
  async (release) => {
    const program = join(import.meta.dirname, 'next-cache.mjs');
    const released = await start(await programOnRelease(release, program));
    const current = await start(program, released.address);
    for (const [path, writer, reader] of [
      ['/old', released, current],
      ['/new', current, released],
    ]) {
      await writer.ask('PUT', path);
      expect(await reader.ask('GET', path)).toBe(`page ${path}`);
      await reader.ask('DELETE', path);
      expect(await writer.ask('GET', path)).toBe('miss');
    }
  },
);
