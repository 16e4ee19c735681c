import { createRequire } from 'node:module';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../src/cli/commands.ts';
import { builtInNames } from '../../src/scenario/node-files.ts';
import { mlSim } from '../ml-sim.ts';

describe('ml-sim', () => {
  test('list prints one scenario per line, name first, without a heading', async () => {
    const { code, out } = await mlSim(['list']);
    expect(code).toBe(0);
    const names = out
      .trimEnd()
      .split('\n')
      .map((line) => line.split(' ')[0]);
    expect(names).toEqual(builtInNames());
    expect(names).toEqual(names.toSorted((a = '', b = '') => (a < b ? -1 : 1)));
  });

  test('run starts with the command that repeats it, and ends with the hash of its trace', async () => {
    const { code, out, err } = await mlSim([
      'run',
      'crash',
      '--seed',
      '4',
      '--set',
      'ring.num_tokens=4',
    ]);
    expect(code).toBe(0);
    expect(out).toMatch(/^passed: /);
    expect(out).toMatch(
      /\nSEED 4\ncommit abc\nscenario crash: .*\noptions .* ring\.num_tokens=4\n/,
    );
    expect(out).toMatch(/\ntrace sha256 [0-9a-f]{64}\n$/);
    expect(err).toMatch(/x real time, 5\/5 nodes up/);
  });

  test('run ends with 1 when an assertion does not hold', async () => {
    const { code, out } = await mlSim(['run', 'crash', '--set', 'assert=["deaths == 0"]']);
    expect(code).toBe(1);
    expect(out).toContain('FAILED deaths == 0');
  });

  test('swarm ends with 130 after Ctrl-C, even if nothing has failed until then', async () => {
    // No seed belongs to this shard, so the test needs no worker threads.
    const argv = ['swarm', '--seeds', '1', '--shard', '1/2'];
    expect(await mlSim(argv)).toMatchObject({ code: 0 });
    expect(await mlSim(argv, AbortSignal.abort())).toMatchObject({ code: 130 });
  });

  test.each([
    [[], /a command is missing/],
    [['dance'], /there is no command "dance"/],
    [['run'], /run takes a scenario/],
    [['run', 'zone-outge'], /a built-in scenario \(did you mean zone-outage\?\) nor a readable/],
    [['run', 'mine.yaml'], /see ml-sim list.* no such file/],
    [['run', 'crash', '--seed', 'x'], /--seed takes an integer/],
    [['run', 'crash', '—seed', 'x'], /--seed takes an integer/],
    [['run', 'crash', '--sed', '1'], /--sed/],
    [['run', 'crash', '--set', 'memberlist.x=1'], /crash: config: unknown key "x"/],
  ])('%j ends with 2 and says why', async (argv, message) => {
    const { code, err } = await mlSim(argv);
    expect(code).toBe(2);
    expect(err).toMatch(message);
  });

  test('--version prints the version of the package', async () => {
    const { version } = createRequire(import.meta.url)('../../package.json');
    expect(await mlSim(['--version'])).toMatchObject({
      code: 0,
      out: `ml-sim, version ${version}\n`,
    });
  });

  test('help lists the commands, and the help of a command its flags, within 80 columns', async () => {
    const { code, out } = await mlSim(['--help']);
    expect(code).toBe(0);
    expect(out).toContain('\n  run <scenario> ');
    const help = await Promise.all(COMMANDS.map(({ name }) => mlSim([name, '--help'])));
    const lines = [out, ...help.map((one) => one.out)].flatMap((text) => text.split('\n'));
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(/^ {2}--html=FILE +Write a report/));
  });
});
