import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { simulate } from '../../../apps/sim/src/test/index.ts';
import { program } from '../../../apps/sim/test/program/program.ts';
import { codeBlocks } from '../../../tools/code-blocks.ts';

const guide = readFileSync(new URL('../../../docs/guides/tasks.md', import.meta.url), 'utf8');
const worker = codeBlocks(guide).find(({ language }) => language === 'js').code;

const start = (JOIN) =>
  simulate({
    program: program(worker),
    replicas: 1,
    env: { HOST: '0.0.0.0', PORT: '80', CLUSTER_SECRET: 'plaintext', JOIN },
  });

test("the guide's worker gets ready as the first of its cluster", async () => {
  const sim = await start('dns+workers:7946');
  await sim.advance('20s');
  expect((await sim.fetch('/')).status).toBe(200);
  expect(sim.logs('polling')).not.toEqual([]);
});

// The simulator answers for each name in `join`, so these typos are in the port and in the IP address.
test.for(['dns+workers:7964', '10.0.0.11:7946'])(
  "with JOIN=%s, the guide's worker runs no key, and its readiness probe names the cause",
  async (join) => {
    const sim = await start(join);
    await sim.advance('3m');
    expect(sim.logs('polling')).toEqual([]);
    const probe = await sim.fetch('/', { replica: 'node-0' });
    expect([probe.status, await probe.text()]).toEqual([
      503,
      expect.stringContaining('no member has answered'),
    ]);
  },
);
