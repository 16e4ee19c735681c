import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execPath } from 'node:process';
import { expect, onTestFinished, test } from 'vitest';

const TOOL = join(import.meta.dirname, '../api-reports.ts');

const OPTIONS = '/** Options. */\nexport interface Options {\n  durable?: boolean;\n}\n';
const SET = `import type { Options } from './options.js';
/** Writes. */
export declare function set(options: Options): void;
`;

/** A built workspace with one package. Its subpath `node` takes a type that only `index` can export. */
function workspace(files) {
  const root = mkdtempSync(join(tmpdir(), 'api-reports-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (name, text) => {
    const path = join(root, 'packages/store', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
  const exports = { '.': { types: './index.d.ts' }, './node': { types: './node.d.ts' } };
  write('package.json', JSON.stringify({ name: '@ml/store', type: 'module', exports }));
  write('options.d.ts', OPTIONS);
  write('node.d.ts', SET);
  for (const [name, text] of Object.entries(files)) write(name, text);
  const run = (...args) => {
    const { status, stderr } = spawnSync(execPath, [TOOL, '--root', root, ...args]);
    return [status, String(stderr)];
  };
  return { write, run };
}

test('the rename of an option fails the check', () => {
  const { write, run } = workspace({
    'index.d.ts': "export type { Options } from './options.js';",
  });
  expect(run()).toEqual([0, '']);
  write('options.d.ts', OPTIONS.replace('durable', 'saved'));
  expect(run('--check')).toEqual([1, expect.stringContaining('index.api.md differs')]);
});

test('a forgotten export fails, also if another type has its name, and so does an internal type', () => {
  const { run } = workspace({
    'index.d.ts': `import type { Seeds } from '@ml/gossip/internal';
/** Other options. */
export interface Options {
  seeds: Seeds;
}
`,
    'node_modules/@ml/gossip/package.json':
      '{ "name": "@ml/gossip", "exports": { "./internal": "./internal.js" } }',
    'node_modules/@ml/gossip/internal.d.ts': 'export declare class Seeds {}',
  });
  const [status, errors] = run();
  expect(status).toBe(1);
  expect(errors).toMatch(/@ml\/store\/node: export this.*interface Options/);
  expect(errors).toMatch(/@ml\/store: a public declaration uses an internal type.*Seeds/);
});

test('a doc comment that cites the number of a fact fails', () => {
  const { run } = workspace({
    'index.d.ts': "export type { Options } from './options.js';",
    'options.d.ts': OPTIONS.replace('Options.', 'Options. K-63'),
  });
  expect(run()).toEqual([1, expect.stringMatching(/take the fact's number out.*K-63/)]);
});
