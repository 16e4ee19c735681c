/** Each page, heading, file, script and flag that the manual, a message, an alert or a manifest names exists. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../packaging/workspace.ts';

/** Folders that a build or an installation writes, and the generated API reports. */
const SKIPPED = /\/(\.[^/]*|node_modules|dist|cjs|bundle|packs|scenarios)$|^packages\/[^/]+\/api$/;

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (!entry.isDirectory()) return [path];
    return SKIPPED.test(path) ? [] : filesIn(path);
  });
}

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const proseOf = (path: string) => read(path).replace(/^ *```.*?^ *```/gms, '');

/** As a code host and the site make them. */
function anchorsOf(page: string): readonly string[] {
  return Array.from(proseOf(page).matchAll(/^#+ (.*)/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** @param link a path from the repository's root, with or without an anchor */
function leadsToText(link: string): boolean {
  const [path = '', anchor] = link.split('#');
  if (!existsSync(join(ROOT, path))) return false;
  if (anchor === undefined) return true;
  const page = statSync(join(ROOT, path)).isDirectory() ? `${path}/README.md` : path;
  return anchorsOf(page).includes(anchor);
}

const FILES = ['apps', 'deploy', 'docs', 'examples', 'packages'].flatMap(filesIn);

test('each link to a heading of the manual finds it', () => {
  const pages = ['README.md', 'CONTRIBUTING.md', ...FILES.filter((path) => path.endsWith('.md'))];
  const links = pages.flatMap((page) =>
    Array.from(proseOf(page).matchAll(/\]\(([\w./-]*)(#[^)]+)\)/g), ([, path, anchor]) => ({
      page,
      link: (path ? posix.join(posix.dirname(page), path) : page) + anchor,
    })),
  );
  expect(links).toContainEqual({ page: 'README.md', link: 'README.md#use-the-packages' });
  expect(links.filter(({ link }) => !leadsToText(link))).toEqual([]);
});

test('the index lists every guide and reference page', () => {
  const pages = FILES.filter((path) => /^docs\/(guides|cluster|reference)\/[^/]*\.md$/.test(path));
  const index = read('docs/README.md');
  expect(pages).toContain('docs/guides/assemble.md');
  expect(pages.filter((page) => !index.includes(`](${page.slice('docs/'.length)})`))).toEqual([]);
});

test('each page that the source, an alert or a manifest names exists, with its heading', () => {
  const links = FILES.filter((path) => /\/src\/.*\.ts$|\.ya?ml$/.test(path)).flatMap((file) =>
    Array.from(read(file).matchAll(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g), ([link]) => ({ file, link })),
  );
  expect(links.map(({ link }) => link)).toContain('docs/reference/security.md');
  expect(links.filter(({ link }) => !leadsToText(link))).toEqual([]);
});

test.for(['docs/tea.md', 'docs/concepts.md#tea', 'packages/ring#tea'])('%s is dead', (link) => {
  expect(leadsToText(link)).toBe(false);
});

const ALL_FILES = [...FILES, ...['.ci', 'bench', 'interop', 'tools'].flatMap(filesIn)];
/** The changelogs and the upgrade notes name what is gone. */
const PAGES = ['README.md', 'CONTRIBUTING.md', 'SECURITY.md', ...ALL_FILES].filter(
  (path) => path.endsWith('.md') && !/CHANGELOG|upgrading/.test(path),
);
const SCRIPTS = new Set([
  ...['package.json', ...ALL_FILES.filter((path) => path.endsWith('/package.json'))].flatMap(
    (path) => Object.keys(JSON.parse(read(path)).scripts ?? {}),
  ),
  // Commands of pnpm, and programs that it runs.
  ...['add', 'changeset', 'exec', 'install', 'run'],
]);
/** The server's tests also have the flags of the products. */
const FLAG_SOURCES = ALL_FILES.filter((path) =>
  /^(apps\/\w+\/src|apps\/server\/test)\/|^docs\/reference\/(configuration|commands)\.md$/.test(
    path,
  ),
)
  .map(read)
  .join('\n');

/** A fresh clone lacks these paths, until a command of the manual writes them. */
const GENERATED = new Set(read('.gitignore').split(/\r?\n/));

/** A path from the repository's root, to a folder or to a file of any type. */
const FROM_ROOT =
  /(?:^| )((?:\.ci|apps|bench|deploy|docs|examples|interop|packages|tools)\/[\w./-]+)(?= |$)/g;

/** The files, scripts and flags in inline code that do not exist. An example on the `page` may declare a flag. */
function missingIn(code: string, page = ''): readonly string[] {
  const all = (pattern: RegExp) => Array.from(code.matchAll(pattern), ([, name = '']) => name);
  const isFile = (path: string) =>
    ALL_FILES.some(
      (file) =>
        `/${file}`.endsWith(`/${path}`) || `/${file.replace('/src/', '/')}`.endsWith(`/${path}`),
    );
  const ownFlags = /^(npx )?ml-(sim|server) /.test(code) ? all(/ (--[a-z][\w-]*)/g) : [];
  const paths = new Set([
    ...all(FROM_ROOT),
    ...all(/(?:^| )([.\w][\w.-]*(?:\/[\w.-]+)+\.(?:tsx?|sh|md|go|proto))(?= |$)/g),
  ]);
  return [
    ...[...paths].filter(
      (path) => !existsSync(join(ROOT, path)) && !isFile(path) && !GENERATED.has(path),
    ),
    ...all(/\b(?:pnpm(?: run)?|npm run) ([a-z][\w:-]*)/g).filter((name) => !SCRIPTS.has(name)),
    ...[...all(/(?:^| )-([a-z][\w-]*(?:\.[\w-]+)+)(?=[= ]|$)/g), ...ownFlags].filter(
      (flag) =>
        !new RegExp(`${flag}(?![\\w-])`).test(FLAG_SOURCES) && !page.includes(`flag: '${flag}'`),
    ),
  ];
}

test('each file, script and flag that a page names exists', () => {
  const missing = PAGES.flatMap((page) =>
    Array.from(proseOf(page).matchAll(/`([^`\n]+)`/g), ([, code = '']) =>
      missingIn(code, read(page)).map((name) => `${page}: ${name}`),
    ).flat(),
  );
  expect(PAGES).toContain('bench/README.md');
  expect(missing).toEqual([]);
});

test('each link to a file finds it', () => {
  const dead = PAGES.flatMap((page) =>
    Array.from(proseOf(page).matchAll(/\]\(([\w./-]+)[#)]/g), ([, path = '']) =>
      posix.join(posix.dirname(page), path),
    ).filter((path) => !leadsToText(path)),
  );
  expect(dead).toEqual([]);
});

test.for([
  'packages/kv/src/config.ts',
  'packages/kv/src/tea',
  'deploy/tea.yaml',
  '.ci/tea',
  'pnpm test:tea',
  'npm run tea',
  '-memberlist.gossip-tea=1',
  'ml-sim run --tea',
])('`%s` is missing', (code) => {
  expect(missingIn(code)).toHaveLength(1);
});
