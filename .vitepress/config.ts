import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type DefaultTheme, defineConfig } from 'vitepress';
import { repositoryLinks } from './repository-links.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const manifest: { readonly repository?: { readonly url: string } } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
const host = manifest.repository?.url.replace(/^git\+|\.git$/g, '');
const packages = [
  'cluster',
  'ring',
  'kv',
  'gossip',
  'transport',
  'dns-discovery',
  'metrics',
  'config',
  'runtime',
  'wire',
];

/** The pages are the Markdown files of the repository, each at the path that it has there. */
export default defineConfig({
  title: 'ml',
  description: 'Memberlist, a gossip key-value store and hash rings for Node',
  // Without .cache, the search for pages would follow every symlink in the node_modules of past releases.
  srcExclude: ['README.md', '.cache/**', 'interop/**', 'bundle/**', 'packages/*/api/**'],
  rewrites: (page) => page.replace(/README\.md$|^docs\/home\.md$/, 'index.md'),
  cleanUrls: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: { anchor: { slugify }, config: (md) => repositoryLinks(md, root, host) },
  themeConfig: {
    search: {
      provider: 'local',
      options: {
        // Without colours in code: the search does not need them, and they take a third of the time of a build.
        _render(text, env, md) {
          const { highlight } = md.options;
          md.set({ highlight: null });
          const html = md.render(text, env);
          md.set({ highlight });
          return html;
        },
      },
    },
    outline: [2, 3],
    docFooter: { prev: false, next: false },
    nav: [
      { text: 'Concepts', link: '/docs/concepts' },
      { text: 'Packages', link: '/docs/guides/workers' },
      { text: 'Server', link: '/docs/guides/configure-memberlist' },
      { text: 'Scenarios', link: '/docs/guides/write-a-scenario' },
      { text: 'All pages', link: '/docs/' },
    ],
    ...(host === undefined ? {} : { socialLinks: [{ icon: 'git', link: host }] }),
    sidebar: [
      section(
        'Start',
        'docs',
        'README concepts guides/install guides/workers guides/troubleshooting',
      ),
      section('Rings and the store', 'docs/guides', 'assemble tasks replicate codecs'),
      section(
        'Operate',
        'docs/guides',
        'observe console restart operate kubernetes sidecar configure-memberlist service-mesh runbooks',
      ),
      section(
        'Simulate',
        'docs',
        'guides/test-your-program guides/write-a-scenario guides/tuning scenarios/README',
      ),
      section('Reference', 'docs/reference'),
      {
        ...section(
          '@ml/cluster',
          'docs/cluster',
          'tutorial production jobs locks shared-state persistence postgres sharded-maps rate-limits-and-caches messages socket-io route-requests',
        ),
        collapsed: true,
      },
      {
        ...section(
          'Examples',
          'examples',
          'monitor/README assemble/README small-services/README service/README fastify/README hono/README nestjs/README nextjs/README once-a-night/README redis-streams/README chat/README cache/README sharded-counter/README ingesters/README',
        ),
        collapsed: true,
      },
      {
        text: 'Packages',
        collapsed: true,
        items: packages.map((name) => ({ text: `@ml/${name}`, link: `/packages/${name}/` })),
      },
      {
        text: 'API',
        collapsed: true,
        items: packages.map((name) => ({ text: `@ml/${name}`, link: `/docs/api/${name}` })),
      },
      { ...section('Design', 'docs/design'), collapsed: true },
      { ...section('Design of @ml/cluster', 'docs/cluster/design'), collapsed: true },
      { ...section('Compatibility', 'docs/design/compat'), collapsed: true },
      { ...section('Benchmarks', 'bench/results'), collapsed: true },
    ],
  },
});

/** A menu of the named pages of a folder, by default of all, each under its title. */
function section(text: string, folder: string, pages?: string): DefaultTheme.SidebarItem {
  const files =
    pages?.split(' ').map((page) => `${page}.md`) ??
    readdirSync(join(root, folder)).filter((file) => file.endsWith('.md'));
  const items = files.map((file) => ({
    text: /^# (.*)/m.exec(readFileSync(join(root, folder, file), 'utf8'))?.[1] ?? file,
    link: `/${folder}/${file.replace(/(README)?\.md$/, '')}`,
  }));
  return { text, items };
}

/** A heading's anchor as on a code host, so that one link works in both places. VitePress would make `_3-shut-down` of "3. Shut down". */
function slugify(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
}
