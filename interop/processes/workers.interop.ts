import { execPath } from 'node:process';
import { expect, test } from 'vitest';

import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';

interface WorkerView {
  readonly address: string;
  readonly names: readonly string[];
  readonly pids: readonly number[];
}

// PM2 in its cluster mode starts processes in the same way.
test('each worker of node:cluster is a member of its own', async () => {
  const port = await freePort();
  await using workers = await ManagedProcess.start({
    name: 'workers',
    command: execPath,
    args: ['interop/processes/workers/member-program.mjs', String(port)],
    cwd: REPOSITORY_DIR,
  });
  await expect.poll(() => workers.lines('stdout').length, { timeout: 30_000 }).toBe(3);
  const views = workers.lines('stdout').map((line): WorkerView => JSON.parse(line));
  expect(new Set(views.map(({ address }) => address)).size).toBe(3);
  for (const { names, pids } of views) {
    expect(new Set(pids).size).toBe(3);
    expect(names).toEqual(pids.map((pid) => `worker-${pid}`));
  }
});
