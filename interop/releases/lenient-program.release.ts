import { join } from 'node:path';
import { expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { programOnRelease } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';

const run = async (program: string) =>
  JSON.parse(await runCommand([process.execPath, program], REPOSITORY_DIR));

test('what f3c18ef accepted gives the same results, with warnings', async () => {
  const program = join(import.meta.dirname, 'lenient-program.mjs');
  const [old, now] = await Promise.all([
    run(await programOnRelease('f3c18ef', program)),
    run(program),
  ]);
  expect(JSON.stringify(old.results)).not.toContain('threw');
  expect(now.results).toEqual(old.results);
  const warnings = [
    'a message or answer loses data',
    'works only within this process',
    'timeoutMs must be',
    'meta loses data',
    'a value loses data as JSON',
    'map.set: the last argument is a number',
    'map.set: unknown option "ttl"',
    'several servers share an adapter',
    'did not use it as its context',
    'rerun ignores its job argument',
  ];
  for (const warning of warnings) expect.soft(now.warnings.join('\n')).toContain(warning);
});
