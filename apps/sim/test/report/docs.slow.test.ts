import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { KeptEvent } from '../../src/checks/findings.ts';
import { eventSummary } from '../../src/report/event-summary.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';
import { mlSim } from '../ml-sim.ts';

async function written(...argv: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const out = mkdtempSync(join(tmpdir(), 'ml-sim-docs-'));
  try {
    expect(await mlSim(['docs', '--out', out, ...argv])).toMatchObject({ code: 0, err: '' });
    return new Map(readdirSync(out).map((file) => [file, readFileSync(join(out, file), 'utf8')]));
  } finally {
    rmSync(out, { recursive: true });
  }
}

describe('the pages about the scenarios', () => {
  test('show the text of each scenario, and an index links to them', async () => {
    const files = await written('--max-nodes', '0');
    for (const name of builtInNames()) {
      expect(files.get(`${name}.md`), name).toContain(scenarioFile(name).yaml.trimEnd());
      expect(files.get('README.md')).toContain(`| [${name}](${name}.md) |`);
    }
  });

  test('show the verdicts and the charts of a run', async () => {
    const files = await written('crash');
    const page = files.get('crash.md') ?? '';
    expect(page).toContain('| `false deaths == 0` | 0 | holds |');
    const charts = [...page.matchAll(/^!\[.*\]\((.*)\)$/gm)].map(([, path]) => path);
    expect(new Set(files.keys())).toEqual(new Set(['crash.md', ...charts]));
    expect(charts).toHaveLength(2);
  });

  test('are not written without a folder or for an unknown scenario', async () => {
    expect(await mlSim(['docs'])).toMatchObject({ code: 2, err: expect.stringContaining('--out') });
    const file = fileURLToPath(import.meta.url);
    expect(await mlSim(['docs', '--out', `${file}/none`])).toMatchObject({
      code: 2,
      err: expect.stringContaining(`cannot write ${JSON.stringify(`${file}/none`)}`),
    });
    expect(await mlSim(['docs', '--out', 'x', 'nothing'])).toMatchObject({
      code: 2,
      err: expect.stringMatching(/no built-in scenario "nothing": write one of big-cluster, /),
    });
  });
});

describe('a summary of events', () => {
  const dead = (atMs: number, node: string, wrong = false): KeptEvent => ({
    event: { type: 'died', atMs, node, member: 'x', by: undefined, suspectMs: 0 },
    wrong,
  });

  test('joins what several nodes report at about the same time into one line', () => {
    const nodes = ['a', 'b', 'c', 'd', 'e'];
    expect(
      eventSummary(nodes.map((node, index) => dead(1000 + 400 * index, node, index === 2))),
    ).toEqual(['       1s  x is dead (wrongly), say a, b, c and 2 more (until 2.6s)']);
    expect(eventSummary([dead(1000, 'a'), dead(9000, 'b')])).toEqual([
      '       1s  x is dead, says a',
      '       9s  x is dead, says b',
    ]);
  });

  test('leaves out its middle when it is long', () => {
    const lines = eventSummary(Array.from({ length: 100 }, (_, index) => dead(index * 6000, 'a')));
    expect(lines.length).toBe(61);
    expect(lines[45]).toBe('           … 40 more …');
    expect(lines.at(-1)).toContain('594s');
  });
});
