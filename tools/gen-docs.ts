/**
 * Writes the generated pages of docs/reference from the declarations in the code; with --check it writes nothing
 * and fails when a page is stale:
 *
 *   node --conditions=@ml/source tools/gen-docs.ts [--check]
 *
 * The test beside it does the same: `vitest run tools/test/net/gen-docs.test.ts`, with `-u` to write.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { argv, exit } from 'node:process';
import { fileURLToPath } from 'node:url';
import { rootSection } from '../apps/server/src/cli/root-section.ts';
import { withUnsetMeanings } from '../apps/server/src/cli/unset-options.ts';
import { metricCatalog } from '../apps/server/test/support/metric-catalog.ts';
import { postgresStore } from '../packages/cluster/src/adapters/postgres.ts';
import { joinCluster } from '../packages/cluster/src/index.ts';
import { renderReference } from '../packages/config/src/reference.ts';
import { type CatalogEntry, catalog } from '../packages/metrics/src/catalog.ts';
import { noMetrics } from '../packages/metrics/src/index.ts';
import { taskMetrics } from '../packages/ring/src/tasks/metrics.ts';
import { commandsPage } from './reference/commands.ts';
import { errorsPage } from './reference/errors.ts';
import { code, table } from './reference/markdown.ts';
import { routesPage } from './reference/routes.ts';

const NOTE = '<!-- Written by tools/gen-docs.ts from the code. Do not edit. -->';

/** The pages by their path below the root of the repository. */
export async function renderDocs(): Promise<ReadonlyMap<string, string>> {
  const pages = {
    commands: commandsPage(),
    configuration: configurationPage(),
    errors: errorsPage(),
    metrics: await metricsPage(),
    routes: await routesPage(),
  };
  return new Map(
    Object.entries(pages).map(([name, text]) => [`docs/reference/${name}.md`, `${NOTE}\n${text}`]),
  );
}

function configurationPage(): string {
  return `# Configuration

Every option of \`ml-server\` is a flag and, unless the table says otherwise, a key in the YAML file that
\`-config.file\` names. Flags win over the file, the file over defaults. A repeated flag of a list adds to the list
of the file. Durations are written as in Go: \`200ms\`, \`1m30s\`. Unknown flags and keys are errors.

Some defaults are marked \`not set\`. For those options, leaving the option out differs from writing its default value. Beside a Grafana product, an option that you leave out can take
the product's value, and a port that you leave out can move to the next free one. If you set the option, your value always applies.

Beside a product, the node is an observer by default. It becomes a member of the ring if you set \`-ring.key\`, or any other \`-ring.*\` option that is marked \`not set\` and does not take its value from the observed ring.

\`/config\` on a running node shows what it runs with, and \`/config?mode=diff\` only what differs from the defaults.

${renderReference(withUnsetMeanings(rootSection)).trimEnd()}
`;
}

async function metricsPage(): Promise<string> {
  const ofServer = await metricCatalog();
  const shared = new Set(ofServer.map(({ name }) => name));
  const ofCluster = (await clusterCatalog()).filter(({ name }) => name.startsWith('ml_cluster_'));
  const ofTasks = catalog(noMetrics);
  taskMetrics(ofTasks, 'workers');
  return `# Metrics

Under prom-client's \`AggregatorRegistry\`, the values of all workers are summed, unless the type names another aggregation.

## Tasks of a ring

\`runPerKey()\` registers these with the \`metrics\` of its ring or store. The label \`name\` is the ring's name, and several calls on one ring are summed.

${metricTable(ofTasks.entries())}

## \`ml-server\`

These are served at \`/metrics\`, beside prom-client's default \`process_*\` and \`nodejs_*\`. Metrics without \`ml_\` have
dskit's names, types and labels. The prefix \`pyroscope_\` is \`-metrics.namespace\`; metrics that start with
\`memberlist_\` or \`ml_\` never carry it.

Some metrics exist only with certain settings. \`pyroscope_ring_member_*\` need the default lifecycler, and \`pyroscope_member_consul_heartbeats_total\` needs
\`-ring.lifecycler=classic\`. An observer has none of those metrics, and no \`pyroscope_lifecycler_read_only\`. The metrics of TLS, zone-aware routing and the
propagation tracker exist only when those features are on.

${metricTable(ofServer)}

## \`@ml/cluster\`

\`joinCluster({ metrics })\` registers these metrics in your prom-client registry. Those of jobs and locks appear when you call \`once()\` or \`locks()\`, and
\`ml_cluster_persist_*\` appear with the option \`persist\`. \`joinCluster()\` also
registers the gossip, transport and store metrics in the table of \`ml-server\`. \`job_name\` has at most 500 values; more jobs are summed as \`(other)\`.

${metricTable(ofCluster.filter(({ name }) => !shared.has(name)))}
`;
}

/** The metrics of a real member on loopback. */
async function clusterCatalog(): Promise<readonly CatalogEntry[]> {
  const metrics = catalog(noMetrics);
  // A database that is down has the same metrics.
  const persist = postgresStore({ query: () => Promise.reject(new TypeError('down')) });
  const cluster = await joinCluster({ host: '127.0.0.1', port: 0, log: false, metrics, persist });
  cluster.once();
  cluster.locks();
  await cluster.close();
  return metrics.entries();
}

function metricTable(entries: readonly CatalogEntry[]): string {
  const rows = entries.map(({ name, type, labels, help, aggregator }) => [
    code(name),
    aggregator ? `${type}, ${aggregator}` : type,
    labels.map(code).join(', '),
    help,
  ]);
  return table(['name', 'type', 'labels', 'meaning'], rows);
}

async function main(check: boolean): Promise<number> {
  let stale = 0;
  for (const [path, text] of await renderDocs()) {
    const file = new URL(`../${path}`, import.meta.url);
    if (!check) writeFileSync(file, text);
    else if (readFileSync(file, 'utf8') !== text) {
      console.error(`${path} is stale: run tools/gen-docs.ts`);
      stale++;
    }
  }
  return stale === 0 ? 0 : 1;
}

if (argv[1] === fileURLToPath(import.meta.url)) exit(await main(argv.includes('--check')));
