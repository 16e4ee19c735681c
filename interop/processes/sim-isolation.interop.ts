import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { FROM_SOURCE, INTEROP_DIR } from '../harness/paths.ts';

/** In namespaces of its own, a call that does get out finds nothing but the test's own server and process. */
async function observe(...args: string[]) {
  const script = join(INTEROP_DIR, 'processes/sim-isolation/observe.mjs');
  const namespaces = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const command = [...namespaces, execPath, '--no-warnings', ...FROM_SOURCE, script, ...args];
  const { stdout } = await promisify(execFile)('unshare', command, {
    cwd: INTEROP_DIR,
    timeout: 490_000,
    killSignal: 'SIGKILL',
  });
  return JSON.parse(stdout);
}

test('no export of a built-in module reaches a real file, socket, clock or random byte', async () => {
  const { called, ...seen } = await observe();
  expect(seen).toEqual({ differing: [], hasRead: false, files: ['secret'], hasSockets: false });
  expect(called).toBeGreaterThan(700);
}, 500_000);

test('that check notices real functions', async () => {
  expect(await observe('planted')).toMatchObject({
    differing: ['os.random'],
    hasRead: true,
    files: ['output', 'secret'],
    hasSockets: true,
  });
}, 500_000);
