import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

const SIM = join(REPOSITORY_DIR, 'apps/sim/bin/ml-sim.js');

/** Runs a command with one thread and with three, expects the same output, exit code and JSON report, and returns the output. */
async function sameOnThreads(folder, command) {
  const outcomes = [];
  for (const workers of [1, 3]) {
    const script = `: >out.json; node "$SIM" ${command} --json=out.json --workers=${workers} 2>&1; echo "exit $?"`;
    const output = await runCommand(['bash', '-c', script], folder, { SIM });
    outcomes.push({ output, json: readFileSync(join(folder, 'out.json'), 'utf8') });
  }
  expect(outcomes[1]).toEqual(outcomes[0]);
  return outcomes[0].output;
}

/** Searches with a check that prints each seed. `onThreads` has the seeds that worker threads have checked. */
async function search(verdict) {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'app.mjs'), 'setInterval(() => {}, 1e6);');
  writeFileSync(join(folder, 'threads'), '');
  writeFileSync(
    join(folder, 'check.mjs'),
    `import { appendFileSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    console.log('loaded');
    export default (sim) => {
      const { seed } = sim.record();
      if (!isMainThread) appendFileSync('threads', ' ' + seed);
      console.log('checked', seed);
      return ${verdict};
    };`,
  );
  const output = await sameOnThreads(folder, 'run app.mjs --seeds=8 --check=check.mjs');
  const onThreads = readFileSync(join(folder, 'threads'), 'utf8').split(' ').map(Number);
  expect(onThreads).toEqual(expect.arrayContaining([3, 4]));
  return output;
}

test('a search that passes prints what each seed prints, once and in order', async () => {
  const output = await search('true');
  expect(output.match(/(?<=checked )\d/g).join('')).toBe('112345678');
  expect(output).toMatch(/All 8 seeds passed.*exit 0/s);
});

test('a search shrinks the first seed that fails, whichever thread finds a failure first', async () => {
  expect(await search('seed < 4')).toMatch(/Seed 4 fails.*--replay=4:.*exit 1/s);
});

test('a check that exits on a thread ends the command', async () => {
  expect(await search('seed === 4 ? process.exit(7) : true')).toMatch(/checked 4\nexit 7/);
});

test('advice does not depend on the number of threads', async () => {
  const command = 'advise --nodes=20 --seeds=2 --retransmit-factor=1 --gossip-interval=10s';
  expect(await sameOnThreads(scratchFolder(), command)).toMatch(/cheapest single flag/);
});
