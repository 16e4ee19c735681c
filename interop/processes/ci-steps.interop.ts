// Planted faults for the script that counts CI's results.
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';

test.each([
  ['passes', 'step one true; step two echo "3 passed, 0 failed"', 4, 0],
  ['has a failing step', 'step one false', 0, 1],
  ['goes on after a failing step', 'step one false; step two true', 1, 1],
  ['reports failures but exits with 0', 'step one echo "3 passed, 2 failed"', 3, 2],
  ['crashes after a green summary', 'step one sh -c "echo 3 passed, 0 failed; exit 1"', 3, 1],
  ['skips every test', 'step one echo "0 passed, 0 failed, 2 skipped"', 0, 1],
  ['hangs', 'silence_limit=1; step one sleep 600', 0, 1],
  ['fails after its steps', 'step one true; return 1', 1, 1],
  ['lacks a tool', 'no-such-tool', 0, 1],
  ['is killed', 'kill -KILL $BASHPID', 0, 1],
])('a job that %s is counted', (_, job, passed, failed) => {
  const script = `set -uo pipefail; source .ci/steps.sh; job() { ${job}; }; echo | for_each 1 job; finish`;
  const { status, stdout } = spawnSync('bash', ['-c', script], {
    cwd: REPOSITORY_DIR,
    encoding: 'utf8',
  });
  expect(stdout.split('\n').at(-2)).toMatch(new RegExp(`^${passed} passed, ${failed} failed`));
  expect(status).toBe(failed > 0 ? 1 : 0);
});
