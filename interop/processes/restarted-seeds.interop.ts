// Members wait only beyond loopback, and for other machines, so the seeds run in a network namespace.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { joinKv } from '@ml/kv/node';
import { expect, test } from 'vitest';

import { Namespace } from '../harness/netns.ts';

const PORTS = [7946, 7947];
const SEED = `import { joinKv } from '@ml/kv/node';
  const kv = await joinKv(JSON.parse(process.argv[1]));
  process.once('SIGTERM', () => kv.shutdown());
  console.log(JSON.stringify((await kv.values().get('rate')) ?? 'absent'));`;

test.each([
  ['leave', 'SIGTERM', false],
  ['crash', 'SIGKILL', false],
  ['lose their machine for a moment', 'SIGKILL', true],
])(
  'two seeds of five members %s, and read the values after their restart',
  async (_, signal, isSilent) => {
    await using machine = await Namespace.create();
    await using running = new AsyncDisposableStack();
    const options = {
      join: PORTS.map((port) => `${machine.address}:${port}`),
      secret: 'plaintext',
      log: false,
    };
    const [command, ...prefix] = [
      ...machine.execPrefix,
      process.execPath,
      '--input-type=module',
      '-e',
      SEED,
    ];
    const startSeed = (port) => {
      const own = JSON.stringify({ ...options, name: `seed-${port}`, host: machine.address, port });
      return running.use(spawn(command, [...prefix, own], { cwd: import.meta.dirname }));
    };
    const answersOf = (seeds) =>
      Promise.all(seeds.map(async ({ stdout }) => JSON.parse(await once(stdout, 'data'))));

    const seeds = PORTS.map(startSeed);
    expect(await answersOf(seeds)).toEqual(['absent', 'absent']);
    const others = [];
    for (const name of ['a', 'b', 'c'])
      others.push(
        running.use(await joinKv({ ...options, name, host: machine.hostAddress, port: 0 })),
      );
    await others[0].values().set('rate', 500);
    for (const kv of others) await expect.poll(() => kv.values().get('rate')).toBe(500);

    // Without a route, the kernel cannot tell the others that the connections have closed.
    const blackhole = (verb) => machine.exec('ip', 'route', verb, 'blackhole', machine.hostAddress);
    if (isSilent) await blackhole('add');
    await Promise.all(seeds.map((seed) => seed.kill(signal) && once(seed, 'exit')));
    if (isSilent) await blackhole('delete');
    expect(await answersOf(PORTS.map(startSeed))).toEqual([500, 500]);
  },
);
