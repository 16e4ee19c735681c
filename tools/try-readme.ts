// Runs the README's first program three times, and kills the owner of its key. Needs a build, but no shell or privilege.
import { ok } from 'node:assert';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

import { codeBlocks } from './code-blocks.ts';
import { ROOT } from './packaging/workspace.ts';

const LIMIT_MS = 60_000;

const program = codeBlocks(readFileSync(join(ROOT, 'README.md'), 'utf8')).find(
  ({ language }) => language === 'js',
);
ok(program, 'the README has no program');

const workers = ['a', 'b', 'c'].map((name) => {
  // That folder depends on all packages.
  const child = spawn(process.execPath, ['--input-type=module', '-', name], {
    cwd: join(ROOT, 'interop'),
  });
  process.on('exit', () => child.kill('SIGKILL'));
  child.stdin.end(program.code);
  child.stderr.pipe(process.stderr);
  const worker = { name, child, owner: '' };
  createInterface(child.stdout).on('line', (line) => {
    console.log(`${name}: ${line}`);
    worker.owner = /^\d running.* is at ([abc])/.exec(line)?.[1] ?? '';
  });
  return worker;
});

/** Waits until all living workers name the same one of them. */
async function agreedOwner(): Promise<(typeof workers)[number]> {
  const living = workers.filter(({ child }) => !child.killed);
  const deadline = Date.now() + LIMIT_MS;
  for (;;) {
    const agreed = living.find(({ name }) => living.every(({ owner }) => owner === name));
    if (agreed !== undefined) return agreed;
    ok(Date.now() < deadline, 'the workers did not agree on a living owner');
    await sleep(100);
  }
}

const first = await agreedOwner();
first.child.kill('SIGKILL');
console.log(`the key moved from ${first.name} to ${(await agreedOwner()).name}`);
process.exit();
