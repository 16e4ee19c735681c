import { execFile } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { MemoryMetrics } from '@ml/metrics';
import type { VirtualRuntime } from '@ml/runtime/virtual';
import { Scrapes } from './scrapes.ts';

const run = promisify(execFile);

const SCRAPE_MS = 30_000;
const HEALTHY_MS = 300_000;
/** The most patient alerts wait for ten minutes, and look back at ten more. */
const BROKEN_MS = 1_500_000;

/** The shipped rules for servers, or for workers. */
export type RuleFile = 'alerts' | 'workers';

const pathOf = (file: RuleFile): string =>
  fileURLToPath(new URL(`../../deploy/prometheus/${file}.yaml`, import.meta.url));

/** Has promtool check a file of rules. @returns their number */
export async function countRules(file: RuleFile): Promise<number> {
  const { stdout } = await run('promtool', ['check', 'rules', pathOf(file)]);
  return Number(/(\d+) rules found/.exec(stdout)?.[1]);
}

/** Runs one of promtool's unit tests. Rejects if it fails. */
export async function testRules(files: readonly RuleFile[], unit: object): Promise<void> {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'ml-alerts-'));
  const file = join(dir.path, 'test.json');
  // JSON is YAML.
  await writeFile(file, JSON.stringify({ rule_files: files.map(pathOf), tests: [unit] }));
  await run('promtool', ['test', 'rules', file]);
}

/** Members in virtual time, and the rules that judge them. */
export interface Monitored {
  readonly runtime: VirtualRuntime;
  readonly job: string;
  readonly files: readonly RuleFile[];
  /** The members by the name of their target; undefined for one that does not answer. */
  readonly targets: ReadonlyMap<string, { readonly metrics: MemoryMetrics } | undefined>;
}

/**
 * Scrapes the targets before, during and after `change`, and has promtool evaluate the rules on that. Resolves if exactly
 * these alerts fire in the end. If none is expected, none may have fired at any time.
 */
export async function expectAlerts(
  alerts: readonly string[],
  { runtime, job, files, targets }: Monitored,
  change: () => void | Promise<void>,
): Promise<void> {
  const scrapes = new Scrapes(job);
  let lastMs = -SCRAPE_MS;
  using _scraping = runtime.timers.every(SCRAPE_MS, () => {
    scrapes.take(new Map([...targets].map(([name, member]) => [name, member?.metrics])));
    lastMs += SCRAPE_MS;
  });
  await runtime.runFor(HEALTHY_MS);
  await change();
  await runtime.runFor(BROKEN_MS);
  const firing = 'ALERTS{alertstate="firing"}';
  const judged = alerts.length > 0 ? firing : `last_over_time(${firing}[1d])`;
  await testRules(files, {
    interval: `${SCRAPE_MS}ms`,
    input_series: scrapes.series(),
    promql_expr_test: [
      {
        expr: `group by (alertname) (${judged})`,
        eval_time: `${lastMs}ms`,
        exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
      },
    ],
  });
}
