import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const [ofPackages = '', ofServer = ''] = read('docs/reference/metrics.md').split(
  /^## `(?:ml-server|@ml\/cluster)`$/m,
);
const namesIn = (text: string) =>
  [...text.matchAll(/^\| `(\w+)` \|/gm)].map(([, name = '']) => name);
const documented = new Set(namesIn(ofServer));
/** The packages put no prefix before the metrics of a ring. */
const ofWorkers = new Set(namesIn(ofPackages + ofServer.replaceAll('`pyroscope_', '`')));

test.for([
  ['deploy/prometheus/alerts.yaml', documented],
  ['deploy/grafana/ml-server.json', documented],
  ['deploy/prometheus/workers.yaml', ofWorkers],
  ['deploy/grafana/ml-workers.json', ofWorkers],
] as const)('%s uses only metrics that exist', ([path, known]) => {
  const used = read(path).match(/\b(?:memberlist|ml|pyroscope|ring)_\w+\b/g) ?? [];
  expect(used.length).toBeGreaterThan(0);
  const unknown = used.filter(
    (name) => !known.has(name.replace(/(?<=_seconds)_(bucket|count)$/, '')),
  );
  expect(unknown).toEqual([]);
});

test('the tuning guide names only metrics that both Pyroscope and a node have', () => {
  const { metrics } = JSON.parse(read('apps/server/test/facts/pyroscope-v1.18.0-metrics.json'));
  const ofPyroscope = new Set(metrics.map(({ name }: { name: string }) => name));
  const used = read('docs/guides/tuning.md').match(/\b(?:memberlist|ml|pyroscope)_\w+\b/g) ?? [];
  expect(used.length).toBeGreaterThan(0);
  expect(used.filter((name) => !ofPyroscope.has(name) || !documented.has(name))).toEqual([]);
});

interface Rules {
  readonly groups: readonly {
    readonly rules: readonly {
      readonly alert: string;
      readonly annotations: { readonly runbook_url: string };
    }[];
  }[];
}

const alerts = ['alerts', 'workers'].flatMap((file) => {
  const rules: Rules = parse(read(`deploy/prometheus/${file}.yaml`));
  return rules.groups.flatMap((group) => group.rules);
});

test('an alert that both files have is the same in each, so that it pages once', () => {
  for (const rule of alerts) expect(rule).toEqual(alerts.find(({ alert }) => alert === rule.alert));
});

test('each alert leads to its runbook, and each runbook has its alert', () => {
  const sections = [...read('docs/guides/runbooks.md').matchAll(/^## (.+)$/gm)].map(
    ([, name]) => name,
  );
  expect(sections).toEqual([...new Set(alerts.map(({ alert }) => alert))]);
  for (const { alert, annotations } of alerts) {
    expect(annotations.runbook_url).toBe(`docs/guides/runbooks.md#${alert.toLowerCase()}`);
  }
});
