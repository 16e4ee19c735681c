import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

import { serverMain } from './harness/build.ts';
import { REPOSITORY_DIR } from './harness/paths.ts';

const run = promisify(execFile);

/** Ends the script and all that it has started together. Its network is its own, so that no port is taken. */
const APART = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];

test('the commands of docs/guides/operate.md lead from an empty folder to a cluster with TLS', async () => {
  await serverMain();
  const dir = await mkdtemp(join(tmpdir(), 'ml-operate-'));
  try {
    // In place of the installation, which has tests of its own.
    const bin = join(dir, 'node_modules/.bin');
    await mkdir(bin, { recursive: true });
    await symlink(join(REPOSITORY_DIR, 'apps/server/bin/ml-server.js'), join(bin, 'ml-server'));

    const text = await readFile(join(REPOSITORY_DIR, 'docs/guides/operate.md'), 'utf8');
    const blocks = [...text.matchAll(/^```sh\n(.*?)^```$/gms)];
    const script = ['ip link set lo up', ...blocks.map(([, code]) => code)].join('\n');
    await writeFile(join(dir, 'script.sh'), script);
    const { stdout } = await run('unshare', [...APART, 'sh', '-eu', 'script.sh'], { cwd: dir });

    expect(stdout).toMatch(/^ml-server, version \S+ \(branch: .*, revision: [0-9a-f]{12}\)$/m);
    expect(stdout.match(/^node-\d\S* +alive/gm)).toHaveLength(3);
    expect(stdout).toContain('3 of 3 instances are healthy');
    expect(stdout).toContain('Forgotten here, spreading: node-3');
  } finally {
    await rm(dir, { recursive: true });
  }
}, 180_000);
