import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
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
  description: 'Processes of a service that find each other and agree, without a server',
  srcExclude: ['README.md', 'interop/**', 'bundle/**', 'packages/*/api/**'],
  rewrites: (page) => page.replace(/README\.md$/, 'index.md').replace('docs/index.md', 'index.md'),
  cleanUrls: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: { config: (md) => repositoryLinks(md, root, host) },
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
      { text: 'Your service', link: '/packages/cluster/' },
      { text: 'Operate', link: '/apps/server/' },
      { text: 'Plan', link: '/apps/sim/' },
    ],
    ...(host === undefined ? {} : { socialLinks: [{ icon: 'git', link: host }] }),
    sidebar: [
      {
        text: 'Your service',
        items: [
          { text: 'Start', link: '/packages/cluster/' },
          { text: 'Do I need this or Redis?', link: '/docs/redis' },
          { text: 'Run a job once', link: '/docs/run-once' },
          { text: 'Guarantees', link: '/docs/guarantees' },
        ],
      },
      {
        text: 'Examples',
        items: [
          { text: 'Once a night', link: '/examples/once-a-night/' },
          { text: 'Chat', link: '/examples/chat/' },
          { text: 'Cache', link: '/examples/cache/' },
          { text: 'Sharded counter', link: '/examples/sharded-counter/' },
          { text: 'A leader for every key', link: '/examples/leader-per-key/' },
        ],
      },
      {
        text: 'Operate a cluster',
        items: [
          { text: 'ml-server', link: '/apps/server/' },
          { text: 'From nothing to three nodes', link: '/docs/operate' },
          { text: 'Console', link: '/docs/console' },
          { text: 'Configuration', link: '/docs/configuration' },
          { text: 'Metrics', link: '/docs/metrics' },
          { text: 'Runbooks', link: '/docs/runbooks' },
          { text: 'Security', link: '/docs/security' },
        ],
      },
      {
        text: 'Plan a cluster',
        items: [
          { text: 'ml-sim', link: '/apps/sim/' },
          { text: 'Scenarios', link: '/docs/scenarios/' },
          { text: 'Write a scenario', link: '/docs/write-a-scenario' },
          { text: 'Tuning', link: '/docs/tuning' },
        ],
      },
      {
        text: 'Packages',
        items: packages.map((name) => ({ text: `@ml/${name}`, link: `/packages/${name}/` })),
      },
      {
        text: 'API',
        collapsed: true,
        items: packages.map((name) => ({ text: `@ml/${name}`, link: `/docs/api/${name}` })),
      },
      {
        text: 'Measured',
        collapsed: true,
        items: [
          { text: 'Simulator and reality', link: '/docs/reality' },
          { text: 'Theory', link: '/docs/theory' },
          { text: 'Lifeguard', link: '/docs/lifeguard' },
          { text: 'Half an hour of faults', link: '/docs/soak' },
          { text: 'Jobs beside a lock in Redis', link: '/docs/jobs' },
          { text: 'A cluster beside dskit', link: '/bench/results/cluster' },
          { text: 'Rings beside dskit', link: '/bench/results/ring' },
          { text: 'Messages beside memberlist', link: '/bench/results/messages' },
          { text: 'API of ml-server', link: '/bench/results/api' },
          { text: 'Simulator', link: '/bench/results/sim' },
        ],
      },
      {
        text: 'Inside',
        collapsed: true,
        items: [
          { text: 'Architecture', link: '/docs/ARCHITECTURE' },
          ...['gossip', 'kv', 'ring', 'transport', 'dns', 'runtime', 'server'].map((name) => ({
            text: `Compatibility: ${name}`,
            link: `/docs/compat/${name}`,
          })),
        ],
      },
    ],
  },
});
