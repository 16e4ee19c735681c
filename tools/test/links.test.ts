/** The site's build finds links to missing pages. This also finds missing headings, and covers messages, alerts and manifests. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../packaging/workspace.ts';

/** Folders that a build or an installation writes, and the generated API reports. */
const SKIPPED = /^(\..*|node_modules|dist|bundle|packs|api|scenarios)$/;

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (!entry.isDirectory()) return [path];
    return SKIPPED.test(entry.name) ? [] : filesIn(path);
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
  const pages = FILES.filter((path) => /^docs\/(guides|reference)\/.*\.md$/.test(path));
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
