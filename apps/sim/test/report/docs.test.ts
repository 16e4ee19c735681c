import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { KeptEvent } from '../../src/checks/findings.ts';
import { story } from '../../src/report/story.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';
import { mlSim } from '../ml-sim.ts';

const PAGES = new URL('../../../../docs/scenarios/', import.meta.url);

function page(file: string): string {
  return readFileSync(new URL(file, PAGES), 'utf8');
}

describe('the pages of docs/scenarios', () => {
  test('have one page for each scenario, with its present text', () => {
    const names = builtInNames();
    for (const name of names) {
      expect(page(`${name}.md`), name).toContain(scenarioFile(name).yaml.trimEnd());
      expect(page('README.md')).toContain(`| [${name}](${name}.md) |`);
    }
    const pages = readdirSync(PAGES).filter((file) => file.endsWith('.md'));
    expect(new Set(pages)).toEqual(new Set([...names.map((name) => `${name}.md`), 'README.md']));
  });

  test('have the pictures that the pages show, and no others', () => {
    const shown = builtInNames().flatMap((name) =>
      [...page(`${name}.md`).matchAll(/^!\[.*\]\((.*)\)$/gm)].map(([, path]) => path),
    );
    const files = readdirSync(PAGES).filter((file) => file.endsWith('.svg'));
    expect(new Set(files)).toEqual(new Set(shown));
  });

  test('are what a run of the present code writes', async () => {
    const out = mkdtempSync(join(tmpdir(), 'ml-sim-docs-'));
    try {
      expect(await mlSim(['docs', '--out', out, 'crash'])).toMatchObject({ code: 0, err: '' });
      const files = readdirSync(out);
      expect(files.length).toBe(3);
      for (const file of files) expect(readFileSync(join(out, file), 'utf8')).toBe(page(file));
    } finally {
      rmSync(out, { recursive: true });
    }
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

describe('a story', () => {
  const dead = (atMs: number, node: string, wrong = false): KeptEvent => ({
    event: { type: 'died', atMs, node, member: 'x', by: undefined, suspectMs: 0 },
    wrong,
  });

  test('joins what several nodes report at about the same time into one line', () => {
    const nodes = ['a', 'b', 'c', 'd', 'e'];
    expect(story(nodes.map((node, index) => dead(1000 + 400 * index, node, index === 2)))).toEqual([
      '       1s  x is dead (wrongly), say a, b, c and 2 more (until 2.6s)',
    ]);
    expect(story([dead(1000, 'a'), dead(9000, 'b')])).toEqual([
      '       1s  x is dead, says a',
      '       9s  x is dead, says b',
    ]);
  });

  test('leaves out its middle when it is long', () => {
    const lines = story(Array.from({ length: 100 }, (_, index) => dead(index * 6000, 'a')));
    expect(lines.length).toBe(61);
    expect(lines[45]).toBe('           … 40 more …');
    expect(lines.at(-1)).toContain('594s');
  });
});
