import { readFileSync } from 'node:fs';
import { noMetrics } from '@ml/metrics';
import { catalog } from '@ml/metrics/internal';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { meteredKv } from '../src/clients.ts';
import { stringCodec } from '../src/codecs/string.ts';
import { inMemoryKv } from '../src/index.ts';
import { kvMetrics } from '../src/metrics.ts';

const reference = z
  .object({
    metrics: z.array(z.object({ name: z.string(), type: z.string(), labels: z.array(z.string()) })),
  })
  .parse(
    JSON.parse(readFileSync(new URL('./vectors/metrics.json', import.meta.url), 'utf8')),
  ).metrics;

/** Metrics that dskit does not have. */
const OURS = [
  'ml_kv_store_fill_ratio',
  'ml_kv_limit_used_ratio',
  'ml_kv_heartbeats_broadcast',
  'ml_kv_rejected_pairs_total',
  'ml_cluster_isolated',
  'ml_join_state',
];

describe('the metrics of a store', () => {
  test('have the same names, types and labels as in dskit', () => {
    const list = catalog(noMetrics);
    const zero = () => 0;
    kvMetrics(list, { lifecycle: { closed: new AbortController().signal } });
    meteredKv(inMemoryKv(stringCodec), {
      metrics: list,
      clock: { now: zero, unixMs: zero },
      type: 'inmemory',
      role: 'primary',
    });
    const seen = list
      .entries()
      .filter(({ name }) => !OURS.includes(name))
      .map(({ name, type, labels }) => ({ name, type, labels: [...labels].sort(order) }));
    const wanted = reference.map((metric) => ({
      ...metric,
      // The program that creates the client adds the label kv_name.
      labels: metric.labels.filter((label) => label !== 'kv_name'),
    }));
    expect(seen).toEqual(wanted);
  });
});

function order(a: string, b: string): number {
  return a < b ? -1 : 1;
}
