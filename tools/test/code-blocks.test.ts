import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readCommand } from '../../apps/server/src/cli/command.ts';
import { COMMANDS } from '../../apps/sim/src/cli/commands.ts';
import { Flags } from '../../apps/sim/src/cli/flags.ts';
import {
  type CodeBlock,
  codeBlocks,
  installedBy,
  isTriedAsPublished,
  linesOf,
} from '../code-blocks.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string) => readFileSync(join(root, path), 'utf8');
/** Without hidden files, such as the `.DS_Store` of macOS. */
const list = (folder: string) =>
  readdirSync(join(root, folder))
    .filter((name) => !name.startsWith('.'))
    .map((name) => `${folder}/${name}`);
const exists = (path: string) => existsSync(join(root, path));

const WORKSPACES = [...['packages', 'apps', 'examples'].flatMap(list), 'interop', 'bench'].filter(
  (folder) => exists(`${folder}/package.json`),
);
const PAGES = [
  ...readdirSync(root),
  ...[
    '',
    '/guides',
    '/reference',
    '/design',
    '/design/compat',
    '/cluster',
    '/cluster/design',
  ].flatMap((folder) => list(`docs${folder}`)),
  ...[...WORKSPACES, 'examples'].map((folder) => `${folder}/README.md`),
].filter((path) => path.endsWith('.md') && exists(path));

/** Pages of which a test runs every block in the given languages. */
const RUN_BY_A_TEST: readonly (readonly [page: RegExp, languages: string, test: string])[] = [
  // Its `npm install` lines have placeholders: interop/packaging runs them with real paths.
  [/^README\.md$/, 'js sh yaml promql', 'interop/manual/commands.interop.ts'],
  [/^docs\/reference\/commands\.md$/, 'text', 'tools/test/net/gen-docs.test.ts'],
  [/^docs\/guides\/install\.md$/, 'sh', 'interop/packaging/git.install.ts'],
  [/^docs\/guides\/console\.md$/, 'sh', 'interop/manual/commands.interop.ts'],
  [/^docs\/guides\/console\.md$/, 'nginx', 'interop/browser/nginx.interop.ts'],
  [
    /^docs\/guides\/(operate|write-a-scenario)\.md$/,
    'sh text',
    'interop/manual/commands.interop.ts',
  ],
  [
    /^docs\/guides\/test-your-program\.md$/,
    'js sh text',
    'interop/manual/simulated-program.interop.ts',
  ],
  [/^docs\/guides\/sidecar\.md$/, 'sh', 'interop/manual/sidecar.interop.ts'],
  [/^docs\/cluster\/persistence\.md$/, 'sh', 'interop/databases/stored.interop.ts'],
  [/^docs\/cluster\/tutorial\.md$/, 'js sh text', 'interop/manual/tutorial.interop.ts'],
  [/^docs\/guides\/workers\.md$/, 'js sh', 'interop/manual/workers.interop.ts'],
  [/^docs\/guides\/write-a-scenario\.md$/, 'yaml', 'interop/simulated/manual/guide.simulation.ts'],
  [
    /^docs\/guides\/configure-memberlist\.md$/,
    'js sh yaml promql',
    'interop/manual/configure.interop.ts',
  ],
  [/^examples\/service\//, 'sh', 'interop/processes/production.interop.ts'],
  [/^examples\/redis-streams\//, 'sh', 'interop/processes/redis-streams.interop.ts'],
  [
    /^examples\/(fastify|hono|nestjs|nextjs)\//,
    'sh',
    'interop/frameworks/framework-examples.interop.ts',
  ],
  [/^examples\/(?!service)[^/]+\/README\.md$/, 'sh', 'interop/manual/commands.interop.ts'],
];

/** Commands that CI cannot run, the pages that may have them, and the words in which CONTRIBUTING.md admits that. */
const NOT_RUN: readonly (readonly [command: RegExp, page: RegExp, admission: string])[] = [
  [
    /^(kubectl|docker) /,
    /\/(kubernetes|restart)\.md$/,
    '`docker` and `kubectl` commands as written',
  ],
  [/^ml-sim advise /, /\/tuning\.md$/, "the guide's commands as written"],
];

/** Lines of a script that start no program. */
const SHELL_SYNTAX = /^(set -e|for \w+ in [\w -]+; do|done)$/;

/** Programs that a test runs, and of which the manual may show excerpts. */
const PROGRAMS = [
  ...list('interop/manual/programs'),
  'examples/assemble/test/assemble.test.ts',
  'examples/chat/src/main.ts',
  'examples/ingesters/src/distributor.ts',
  'examples/ingesters/src/ingester.ts',
  'examples/monitor/src/daily.ts',
  'examples/small-services/src/logs.ts',
  'examples/rooms/src/main.ts',
  'examples/redis-streams/deploy/kubernetes.yaml',
  'apps/sim/test/scenario/programs/backup.mjs',
].map(read);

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

/** The files and flags of a command that is not run must at least exist. */
function checkArguments(command: string): void {
  for (const [path] of command.matchAll(/\bdeploy\/\S+/g)) {
    if (!exists(path)) throw new TypeError(`there is no file ${path}`);
  }
  const [tool, ...args] = command.replace(/^kubectl .* -- /, '').split(/ +/);
  if (tool === 'ml-server') readCommand(args, {});
  if (tool === 'ml-sim') checkSimCommand(args);
}

function checkSimCommand([name = '', ...args]: readonly string[]): void {
  const command = COMMANDS.find((each) => each.name === name);
  if (command === undefined) throw new TypeError(`ml-sim has no command ${name}`);
  new Flags(name, args, command.flags);
}

const SCRIPTS: Readonly<Record<string, string>> = JSON.parse(read('package.json')).scripts;
const scriptOf = (command: string) => /^p?npm (?:run )?([\w:]+)/.exec(command)?.[1] ?? '';
const partsOf = (command: string) => SCRIPTS[scriptOf(command)]?.split(' && ') ?? [];
const CI_STEPS =
  list('.ci')
    .map(read)
    .join('\n')
    .match(/(?<=\bstep .* )p?npm .*/gm) ?? [];
const CI_SCRIPTS = [...CI_STEPS, ...CI_STEPS.flatMap(partsOf)].map(scriptOf).filter(Boolean);

/** Whether `.ci/run` runs this script of the root, or each script that it consists of. */
function isCiScript(command: string): boolean {
  const parts = partsOf(command);
  return CI_SCRIPTS.includes(scriptOf(command)) || (parts.length > 0 && parts.every(isCiScript));
}

/** @throws when nothing runs the command, unless CONTRIBUTING.md says so */
function checkCommand(page: string, command: string): void {
  if (SHELL_SYNTAX.test(command) || installedBy(command).length > 0 || isCiScript(command)) return;
  const [, , admission] =
    NOT_RUN.find(([pattern, pages]) => pattern.test(command) && pages.test(page)) ?? [];
  if (admission === undefined) throw new TypeError(`nothing runs: ${command}`);
  if (!read('CONTRIBUTING.md').includes(admission)) {
    throw new TypeError(`CONTRIBUTING.md must say: ${admission}`);
  }
  checkArguments(command);
}

/** @throws when nothing runs the block */
function check(page: string, block: CodeBlock): void {
  const { language, code } = block;
  if (isTriedAsPublished(page, block)) return;
  const isRun = ([pages, languages, test]: (typeof RUN_BY_A_TEST)[number]) =>
    pages.test(page) && languages.split(' ').includes(language) && exists(test);
  if (RUN_BY_A_TEST.some(isRun)) return;
  // A diagram.
  if (language === '' && page.includes('/design/')) return;
  if (language === 'sh') {
    for (const command of linesOf(block)) checkCommand(page, command.trim());
  } else if (!PROGRAMS.some((program) => isExcerpt(code, program))) {
    throw new TypeError(
      'make it a complete program, or an excerpt of one in interop/manual/programs',
    );
  }
}

const BLOCKS = PAGES.flatMap((page) => codeBlocks(read(page)).map((block) => ({ page, block })));

test('every code block of the manual runs in CI, or CONTRIBUTING.md says that it does not', () => {
  const fences = PAGES.flatMap((page) => read(page).match(/^[ >]*(```|~~~)/gm) ?? []);
  expect(BLOCKS).toHaveLength(fences.length / 2);
  for (const { page, block } of BLOCKS) {
    expect.soft(() => check(page, block), `${page}:${block.line}`).not.toThrow();
  }
});

test('every program in interop/manual/programs is run', () => {
  const runner = read('interop/manual/manual.interop.ts');
  const programs = list('interop/manual/programs').filter((path) => !path.endsWith('.json'));
  for (const path of programs) expect(runner).toContain(`'${basename(path)}'`);
});

test.for([
  ['js', 'cluster.brew();'],
  ['yaml', 'nodes: 3'],
  ['sh', 'ml-server members'],
  ['sh', 'ml-sim advise --nodes 5'],
  ['sh', 'pnpm soak'],
  ['sh', 'kubectl apply --filename deploy/brew.yaml'],
  ['sh', 'kubectl exec ml-observer -- ml-server -memberlist.brew=1'],
])('a new %s block fails: %s', ([language = '', code = '']) => {
  expect(() => check('docs/guides/kubernetes.md', { language, code, line: 1 })).toThrow();
});

test.for(['tasks', 'codecs', 'troubleshooting'])('in %s.md, only a program is run', (guide) => {
  const page = `docs/guides/${guide}.md`;
  const block = (code: string) => ({ language: 'js', code, line: 1 });
  expect(isTriedAsPublished(page, block("import { joinKv } from '@ml/kv/node';"))).toBe(true);
  expect(() => check(page, block('ring.brew();'))).toThrow();
});

test('the guide to assembly shows the function that its example tests', () => {
  const blocks = codeBlocks(read('docs/guides/assemble.md')).map(({ code }) => code);
  expect(blocks).toContain(read('examples/assemble/src/assemble.ts').replaceAll('\r\n', '\n'));
});

test('blocks are found in a page that was saved with CRLF', () => {
  expect(codeBlocks('text\r\n```sh\r\nls\r\n```\r\n')).toEqual([
    { language: 'sh', code: 'ls\n', line: 2 },
  ]);
});
