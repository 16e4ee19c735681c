import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const [, ofServer = ''] = read('docs/reference/metrics.md').split('## `ml-server`');
const documented = new Set([...ofServer.matchAll(/^\| `(\w+)` \|/gm)].map(([, name = '']) => name));

test.for(['deploy/prometheus/alerts.yaml', 'deploy/grafana/ml-server.json'])(
  '%s uses only metrics that a node has',
  (path) => {
    const used = read(path).match(/\b(?:memberlist|ml|pyroscope)_\w+\b/g) ?? [];
    expect(used.length).toBeGreaterThan(0);
    const unknown = used.filter(
      (name) => !documented.has(name.replace(/(?<=_seconds)_(bucket|count)$/, '')),
    );
    expect(unknown).toEqual([]);
  },
);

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

test('each alert leads to its runbook, and each runbook has its alert', () => {
  const rules: Rules = parse(read('deploy/prometheus/alerts.yaml'));
  const alerts = rules.groups.flatMap((group) => group.rules);
  const sections = [...read('docs/guides/runbooks.md').matchAll(/^## (.+)$/gm)].map(
    ([, name]) => name,
  );
  expect(sections).toEqual(alerts.map(({ alert }) => alert));
  for (const { alert, annotations } of alerts) {
    expect(annotations.runbook_url).toBe(`docs/guides/runbooks.md#${alert.toLowerCase()}`);
  }
});
