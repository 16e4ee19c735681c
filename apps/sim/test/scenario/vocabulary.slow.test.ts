import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { program, programFiles } from '../program/program.ts';

function run(entries: string, more = '') {
  const yaml = `{ description: d, nodes: 3, duration: 20s, timeline: [${entries}], ${more} }`;
  return runScenario(readScenario('s', yaml));
}

const ofProgram = (): string => `program: ${program('')}, hostnames: [shop]`;

/** The number of processes that each node has had. */
test.each([
  ['deploy: { in_place: true, pause: 1s }', [2, 2, 2]],
  ['rolling_update: { address: same, pause: 1s }', [2, 2, 2]],
  ['blue_green: { overlap: 2s }', [1, 1, 1, 1, 1, 1]],
  ['replace_machine: { nodes: node-1, after: 1s }', [1, 1, 1, 1]],
  ['crash_loop: { nodes: node-1, crashes: 2, up_for: 1s }', [1, 3, 1]],
])('%s does the same to servers and to a program', async (entry, lives) => {
  for (const more of ['mode: membership', ofProgram()]) {
    const { nodes } = await run(`{ at: 5s, ${entry} }`, more);
    expect(nodes.map((node) => node.lives)).toEqual(lives);
    expect(nodes.filter(({ state }) => state === 'up')).toHaveLength(3);
  }
});

test.each([
  ['break_link: { from: node-0, to: node-1 }', 'partition: [node-0, node-1]'],
  [
    'mode: one-way, break_link: { from: node-0, to: node-1 }',
    'block: { from: node-0, to: node-1 }',
  ],
  ['break_dns: down', 'dns: { fault: outage }'],
  ['break_dns: partial', 'dns: { fault: partial }'],
])('%s is %s in both engines', async (name, alias) => {
  const outcome = async (entry: string, more: string) => {
    const { nodes, program: record } = await run(`{ at: 400ms, for: 10s, ${entry} }`, more);
    return record?.faults.map(({ label }) => label) ?? nodes.map(({ traffic }) => traffic);
  };
  for (const more of ['', ofProgram()]) {
    const named = await outcome(name, more);
    expect(named).toEqual(await outcome(alias, more));
    expect(named).not.toEqual(await outcome('note: nothing', more));
  }
});

test('a program can be paused and resumed, slowed, and cut off from a fake', async () => {
  const fake = programFiles({ 'fake.mjs': 'export const ping = async () => {};' });
  const file = program(
    'import { ping } from "db"; setInterval(() => ping().catch(() => console.log("down")), 1000);',
  );
  const { program: record, passed } = await run(
    `{ at: 2s, pause: node-0 }, { at: 5s, resume: node-0 }, { at: 6s, for: 1s, slow_cpu: { nodes: node-1, turn: 5ms } },
    { at: 8s, for: 2s, break_fake: { name: db, fault: down, nodes: node-2 } }`,
    `program: ${file}, replace: { db: ${fake} }, assert: [live nodes == 3 within 5s after heal, log lines /down/ == 2]`,
  );
  expect(record?.faults.map(({ startMs, endMs = 0 }) => endMs - startMs)).toEqual([
    3000, 1000, 2000,
  ]);
  expect(passed).toBe(true);
});
