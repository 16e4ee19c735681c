import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, kill } from 'node:process';
import { simulate } from '@ml/sim/test';
import { expect, onTestFinished, test } from 'vitest';

import { codeBlocks } from '../../tools/code-blocks.ts';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';

const COUNTERS = join(REPOSITORY_DIR, 'apps/sim/test/program/programs/counters.mjs');
const ML_SIM = join(REPOSITORY_DIR, 'apps/sim/bin/ml-sim.js');
const USERS = Array.from({ length: 12 }, (_, at) => `user-${at}`);

/** Three replicas of a service, simulated or real. */
interface Deployment {
  get(replica: number, path: string): Promise<unknown>;
  /** Sends SIGTERM, and starts a new process when the old one has ended. Returns how it ended. */
  restart(replica: number): Promise<string | undefined>;
  untilJoined(): Promise<void>;
}

/** Restarts each replica in turn, and counts a request of each user in between. */
async function outcomeOf(service: Deployment): Promise<unknown[]> {
  const seen: unknown[] = [];
  for (const replica of [0, 1, 2, undefined]) {
    await service.untilJoined();
    for (const [at, user] of USERS.entries()) seen.push(await service.get(at % 3, `/hit/${user}`));
    if (replica !== undefined) seen.push(await service.restart(replica));
  }
  return seen;
}

test('a deploy has the same outcome in the simulator and on real processes', async () => {
  const ports = [await freePort(), await freePort(), await freePort()];
  const env = (index: number) => ({
    HOST: '127.0.0.1',
    PORT: '0',
    // So that a busy machine does not get a real replica declared dead.
    DETECTOR: 'grafana',
    CLUSTER_PORT: `${ports[index]}`,
    JOIN: ports.map((port) => `127.0.0.1:${port}`).join(),
  });

  const sim = await simulate({ program: COUNTERS, env: ({ index }) => env(index) });
  const simulated = await outcomeOf({
    get: async (at, path) => (await sim.fetch(path, { replica: `node-${at}` })).json(),
    async restart(at) {
      await sim.stop(`node-${at}`);
      const { end } = sim.record().lives.findLast(({ replica }) => replica === `node-${at}`) ?? {};
      await sim.start(`node-${at}`);
      return end;
    },
    untilJoined: () => sim.until(() => sim.replicas.every(({ members }) => members?.length === 3)),
  });

  const start = async (at: number) => {
    const args = [COUNTERS];
    const child = await ManagedProcess.start({
      name: `replica ${at}`,
      command: execPath,
      args,
      env: env(at),
    });
    onTestFinished(async () => void (await child.kill()));
    return { child, port: (await child.line(/^port \d+/, 60_000)).split(' ')[1] };
  };
  const replicas = await Promise.all([0, 1, 2].map(start));
  const get = async (at: number, path: string): Promise<unknown> =>
    (await fetch(`http://127.0.0.1:${replicas[at]?.port}${path}`)).json();
  const real = await outcomeOf({
    get,
    async restart(at) {
      const end = await replicas[at]?.child.stop();
      replicas[at] = await start(at);
      return end?.signal ?? `exit ${end?.code}`;
    },
    untilJoined: () =>
      eventually(
        async () =>
          expect(await Promise.all([0, 1, 2].map((at) => get(at, '/members')))).toEqual([3, 3, 3]),
        { what: 'three members', withinMs: 60_000 },
      ),
  });

  expect(real).toEqual(simulated);
  expect(simulated.slice(-USERS.length)).toEqual(USERS.map(() => 4));
}, 180_000);

test('the guide finds its bug as it says, and its fix holds', async () => {
  const guide = readFileSync(join(REPOSITORY_DIR, 'docs/guides/test-your-program.md'), 'utf8');
  // Inside this workspace, so that its packages resolve.
  const cwd = newBuildFolder('guide');
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const node = async (...args: string[]) => {
    const options = { name: 'the guide', command: execPath, args, cwd };
    await using child = await ManagedProcess.start(options);
    const { code } = await child.endWithin(500_000);
    return { code, output: child.lines().join('\n') };
  };

  let ran = 0;
  let output = '';
  for (const { language, code: text } of codeBlocks(guide)) {
    if (language === 'js') writeFileSync(join(cwd, /^\/\/ (\S+)/.exec(text)?.[1] ?? ''), text);
    if (text.startsWith('node ')) {
      ({ output } = await node('--test-reporter=tap', ...text.trim().split(' ').slice(1)));
    }
    if (language === 'text') {
      expect(output).toMatch(/# pass 1\n# fail 1/);
      // Which seed fails first can change with the protocol.
      const story =
        /charged twice for .*\s+Seed \d+ fails after:\s+at \S+ partition .*\s+Replay it: \S+ node --test billing/;
      expect(text).toMatch(story);
      expect(output).toMatch(story);
      ran++;
    }
    if (text.startsWith('npx ml-sim run orders')) {
      const args = (text.match(/'[^']*'|\S+/g) ?? [])
        .slice(2)
        .map((arg) => arg.replaceAll("'", ''));
      expect(await node(ML_SIM, ...args)).toMatchObject({ code: 0 });
      const source = readFileSync(join(cwd, 'orders.mjs'), 'utf8');
      writeFileSync(join(cwd, 'orders.mjs'), source.replace('if (draining)', 'if (false)'));
      const finding = expect.stringContaining('waits for a keep-alive connection');
      expect(await node(ML_SIM, ...args)).toEqual({ code: 1, output: finding });
      ran++;
    }
    if (text.startsWith('npx ml-sim run billing')) {
      expect(await node('--test', 'billing.test.mjs')).toMatchObject({ code: 0 });
      expect(await node(ML_SIM, ...text.trim().split(' ').slice(2))).toMatchObject({ code: 0 });
      expect(readFileSync(join(cwd, 'billing.sim.html'), 'utf8')).toContain('charged 2024');
      ran++;
    }
  }
  expect(ran).toBe(3);
}, 600_000);

test('ml-sim ends on SIGTERM as process 1 of a container', async () => {
  await using container = await ManagedProcess.start({
    name: 'ml-sim',
    command: 'unshare',
    args: [
      '--pid',
      '--fork',
      '--kill-child',
      execPath,
      ML_SIM,
      'run',
      'big-cluster',
      '--set=duration=100h',
      '--progress',
    ],
  });
  await container.line(/x real time/, 120_000);
  const { pid } = container;
  kill(Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')), 'SIGTERM');
  expect(await container.endWithin(30_000)).toMatchObject({ code: 143 });
}, 180_000);
