import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { simulate } from '../../src/test/index.ts';
import { program, programFiles, SERVICE } from '../program/program.ts';

async function run(source: string, entries: string, more = 'duration: 20s') {
  const fake = 'export const ping = async () => "up";';
  const app = `import { ping } from './db.mjs'; setInterval(() => {}, 1e9);\n${source}`;
  const folder = dirname(programFiles({ 'app.mjs': app, 'db.mjs': fake, 'fake.mjs': fake }));
  const yaml = `{ description: d, program: app.mjs, nodes: 3, replace: { ./db.mjs: fake.mjs }, ${more}, timeline: [${entries}] }`;
  const result = await runScenario(readScenario(join(folder, 's.yaml'), yaml));
  const lines = result.program?.logs.map(({ replica, text }) => `${replica} ${text}`).sort();
  return { ...result, lines, labels: result.program?.faults.map(({ label }) => label) };
}

describe('an entry at 0s', () => {
  const TOP_LEVEL = `import { lookup } from 'node:dns/promises';
    console.log(new Date().getUTCDate(), await ping().catch(() => 'down'), await lookup('app').then(() => 'found', () => 'lost'));`;

  test.each([
    ['clock_skew: { nodes: all, by: 24h }', '2 up found'],
    ['break_fake: { name: ./db.mjs, fault: down, nodes: node-* }', '1 down found'],
    ['break_dns: down', '1 up lost'],
  ])('reaches the first line of each replica: %s', async (entry, line) => {
    const { lines } = await run(
      TOP_LEVEL,
      `{ at: 0s, ${entry} }`,
      'duration: 9s, hostnames: [app]',
    );
    expect(lines).toEqual([0, 1, 2].map((n) => `node-${n} ${line}`));
  });

  test.each([
    ['kill: all', []],
    ['kill: node-2', ['node-0', 'node-1']],
    ['scale: { remove: 1 }', ['node-0', 'node-1']],
    ['deploy: { pause: 1s }', ['node-3', 'node-4', 'node-5']],
  ])('counts all replicas: %s', async (entry, up) => {
    const { nodes } = await run('', `{ at: 0s, ${entry} }`);
    expect(nodes.filter(({ state }) => state === 'up').map(({ name }) => name)).toEqual(up);
  });
});

test.each([
  ['{ at: 2s, replace_machine: node-1 }, { at: 9s, kill: [node-1, node-2] }', 'skipped node-1'],
  [
    '{ at: 2s, replace_machine: node-1 }, { at: 9s, partition: [[node-1, node-2], rest] }',
    'skipped node-1',
  ],
  ['{ at: 2s, kill: node-1, for: 9s }, { at: 4s, for: 2s, overload: node-1 }', 'node-1 was down'],
  ['{ at: 2s, every: 2s, times: 3, pause: node-1 }', 'add "for"'],
  ['{ at: 2s, silence_connections: all }', 'no connection'],
  ['{ at: 0s, break_dns: down }', 'no DNS name'],
  ['{ at: 2s, kill: node-1, for: 3s }, { at: 4s, for: 2s, overload: node-1 }', undefined],
  ['{ at: 2s, every: 2s, times: 3, clock_skew: { nodes: all, by: 1s } }', undefined],
  ['{ at: 2s, every: 9s, times: 2, overload: all }, { at: 3s, scale: { add: 1 } }', undefined],
])('[%s] warns of: %s', async (entries, warning) => {
  const { warnings } = await run('', entries);
  expect(warnings).toEqual(warning ? [expect.stringContaining(warning)] : []);
});

test('a one-way break from the rest covers a new replica, and spares the links inside the group', async () => {
  const { lines } = await run(
    `import { connect, createServer } from 'node:net';
    createServer((socket) => socket.on('error', () => {})).listen(7000);
    setTimeout(() => connect(7000, 'node-0', () => console.log('reached')).on('error', () => {}), 3000);`,
    '{ at: 1s, mode: one-way, break_link: { from: rest, to: [node-0, node-1] } }, { at: 5s, scale: { add: 1 } }',
  );
  expect(lines).toEqual(['node-0 reached', 'node-1 reached']);
});

test('the trace of a broken fake is the same in another folder', async () => {
  const source = 'setInterval(() => ping().catch(({ message }) => console.log(message)), 1000);';
  const entry = '{ at: 2s, for: 2s, break_fake: { name: ./db.mjs, fault: down } }';
  const [here, there] = [await run(source, entry), await run(source, entry)];
  expect(here.lines).toContain('node-0 ECONNREFUSED: the fake db.mjs is down');
  expect(here.traceSha256).toBe(there.traceSha256);
});

test('a replica is isolated after 20 s without joining, and not before', async () => {
  const assertions = ['all views equal', 'isolated nodes == 0', 'members >= 2'];
  const { verdicts } = await run(
    `import { joinCluster } from '@ml/cluster';
    await ping();
    await joinCluster({ secret: 'plaintext', join: 'dns+app.internal:7946', log: false });`,
    '{ at: 5s, break_fake: { name: ./db.mjs, fault: partition } }, { at: 10s, restart: node-1 }',
    `duration: 31s, assert: [${['29s', '30s'].flatMap((at) => assertions.map((text) => `${text} at ${at}`))}]`,
  );
  expect(verdicts.slice(0, 6).map(({ held }) => held)).toEqual([
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
});

describe('a test', () => {
  test('steps the clock of each replica in a list, and of none if one is gone', async () => {
    const sim = await simulate({ program: program(SERVICE) });
    const replicas = sim.replicas;
    await sim.replaceMachine('node-2');
    expect(() => sim.clockSkew(replicas, '24h')).toThrow('a machine that is gone');
    sim.clockSkew(replicas.slice(0, 2), '48h');
    const times = await Promise.all(sim.replicas.map((replica) => replica.call('now')));
    expect(times.map((ms) => new Date(ms).getUTCDate())).toEqual([3, 3, 1]);
  });

  test('cannot pass an argument that a method would ignore', async () => {
    const sim = await simulate({ program: program(SERVICE) });
    expect(() => sim.restart('node-0', { address: 'new' })).toThrow(
      'restart() takes no argument 2',
    );
    expect(() => sim.partition('node-1', {}, '5s')).toThrow('partition() takes no argument 3');
    sim.slowCpu('node-1', { turn: 1 }).heal();
  });

  test('cannot silence connections that do not exist', async () => {
    const sim = await simulate({ program: program(SERVICE) });
    expect(() => sim.silenceConnections('node-0')).toThrow(
      'no connection between replicas is open',
    );
  });
});
