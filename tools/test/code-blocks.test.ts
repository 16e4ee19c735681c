import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readCommand } from '../../apps/server/src/cli/command.ts';
import { COMMANDS } from '../../apps/sim/src/cli/commands.ts';
import { Flags } from '../../apps/sim/src/cli/flags.ts';
import { type CodeBlock, codeBlocks, isTriedAsPublished } from '../code-blocks.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const list = (folder: string) => readdirSync(join(root, folder)).map((name) => `${folder}/${name}`);
const exists = (path: string) => existsSync(join(root, path));

const WORKSPACES = [...['packages', 'apps', 'examples'].flatMap(list), 'interop', 'bench'].filter(
  (folder) => exists(`${folder}/package.json`),
);
const PAGES = [
  ...readdirSync(root),
  ...['docs', 'docs/guides', 'docs/reference', 'docs/design', 'docs/compat'].flatMap(list),
  ...[...WORKSPACES, 'examples'].map((folder) => `${folder}/README.md`),
].filter((path) => path.endsWith('.md') && exists(path));

/** Pages of which a test runs every block in the given languages. */
const RUN_BY_A_TEST: readonly (readonly [page: RegExp, languages: string])[] = [
  // interop/operate.interop.ts
  [/^docs\/guides\/operate\.md$/, 'sh'],
  // interop/simulated-program.interop.ts
  [/^docs\/guides\/test-your-program\.md$/, 'js text'],
  // apps/sim/test/scenario/guide.simulation.ts
  [/^docs\/guides\/write-a-scenario\.md$/, 'yaml'],
];

/** Programs that a test runs, and of which the manual may show excerpts. */
const PROGRAMS = [
  ...list('interop/manual'),
  'examples/chat/src/main.ts',
  'apps/sim/test/scenario/programs/backup.mjs',
].map(read);

/** Commands of other tools. What they need, such as a Kubernetes cluster, is not there in CI. */
const FOREIGN = /^(cd|corepack|curl|export|kubectl|node|(npm|pnpm) install|npx (pm2|vitest))\b/;

function isExcerpt(code: string, program: string): boolean {
  const lines = (text: string) => text.split('\n').map((line) => line.trim());
  const whole = lines(program);
  let from = 0;
  return lines(code)
    .filter(Boolean)
    .every((line) => {
      from = whole.indexOf(line, from) + 1;
      return from > 0;
    });
}

/** Checks a command that is too slow to run, or that needs a cluster: its script, files and flags must exist. */
function checkCommand(page: string, command: string): void {
  const folder = /^examples\/[^/]+\//.test(page) ? dirname(page) : '.';
  for (const [path] of command.matchAll(/\b(deploy|interop)\/\S+/g)) {
    if (!exists(`${folder}/${path}`)) throw new TypeError(`there is no file ${path}`);
  }
  if (folder !== '.' && command.includes('npm start')) {
    checkExampleCommand(folder, command);
    return;
  }
  const [tool, ...args] = command.replace(/^(npx (?=ml-)|kubectl .* -- )/, '').split(/ +/);
  if (tool === 'ml-server') readCommand(args, {});
  else if (tool === 'ml-sim') checkSimCommand(args);
  else if (FOREIGN.test(command)) return;
  else if (tool === 'npm' || tool === 'pnpm') checkScript(folder, args);
  else throw new TypeError(`nothing checks the command ${tool}`);
}

/** An example's variables and flags must be those that its program reads. */
function checkExampleCommand(folder: string, command: string): void {
  checkScript(folder, ['start']);
  const main = read(`${folder}/src/main.ts`);
  for (const [, variable, flag] of command.matchAll(/\b([A-Z_]+)=|--(\w+)/g)) {
    expect(main).toContain(variable === undefined ? `${flag}: { type` : `${variable} = `);
  }
}

function checkSimCommand([name = '', ...args]: readonly string[]): void {
  const command = COMMANDS.find((each) => each.name === name);
  if (command === undefined) throw new TypeError(`ml-sim has no command ${name}`);
  new Flags(name, args, command.flags);
}

function checkScript(folder: string, args: readonly string[]): void {
  const manifestOf = (path: string) => JSON.parse(read(`${path}/package.json`));
  const isFiltered = args[0] === '--filter';
  const { scripts, devDependencies } = isFiltered
    ? WORKSPACES.map(manifestOf).find(({ name }) => name === args[1])
    : manifestOf(folder);
  const [first = '', second = ''] = args.slice(isFiltered ? 2 : 0);
  const found =
    first === 'exec' ? devDependencies[second] : scripts[first === 'run' ? second : first];
  if (found === undefined) throw new TypeError(`there is no script for: ${args.join(' ')}`);
}

/** @throws when nothing runs or checks the block */
function check(page: string, block: CodeBlock): void {
  const { language, code } = block;
  if (isTriedAsPublished(page, block)) return;
  const isRun = ([pages, languages]: (typeof RUN_BY_A_TEST)[number]) =>
    pages.test(page) && languages.split(' ').includes(language);
  if (RUN_BY_A_TEST.some(isRun)) return;
  // A diagram.
  if (language === '' && page.startsWith('docs/design/')) return;
  if (language === 'sh') {
    const commands = code.replace(/ +# .*/g, '').split(/\n| && /);
    for (const command of commands.filter(Boolean)) checkCommand(page, command);
  } else if (!PROGRAMS.some((program) => isExcerpt(code, program))) {
    throw new TypeError('make it a complete program, or an excerpt of one in interop/manual');
  }
}

const BLOCKS = PAGES.flatMap((page) => codeBlocks(read(page)).map((block) => ({ page, block })));

test('every code block of the manual is run or checked', () => {
  const fences = PAGES.flatMap((page) => read(page).match(/^[ >]*(```|~~~)/gm) ?? []);
  expect(BLOCKS).toHaveLength(fences.length / 2);
  for (const { page, block } of BLOCKS) {
    expect.soft(() => check(page, block), `${page}:${block.line}`).not.toThrow();
  }
});

test('every program in interop/manual is run', () => {
  const runner = read('interop/manual.interop.ts');
  const programs = list('interop/manual').filter((path) => !path.endsWith('.json'));
  for (const path of programs) expect(runner).toContain(`'${basename(path)}'`);
});

test.for([
  ['js', 'cluster.brew();'],
  ['yaml', 'nodes: 3'],
  ['sh', 'ml-server -memberlist.brew=1'],
  ['sh', 'ml-sim run crash --brew'],
  ['sh', 'pnpm brew'],
  ['sh', 'kubectl apply --filename deploy/brew.yaml'],
  ['sh', 'brew'],
])('a new %s block fails: %s', ([language = '', code = '']) => {
  expect(() => check('docs/guides/jobs.md', { language, code, line: 1 })).toThrow();
});
