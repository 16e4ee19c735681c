import { Registry } from 'prom-client';
import { afterEach, expect, test, vi } from 'vitest';
import { memoryMetrics, noMetrics, withMetricPrefix } from '../src/index.ts';
import { promRegisterer } from '../src/prom.ts';

afterEach(() => vi.restoreAllMocks());

test('a histogram and a gauge stay usable after values that are not finite', async () => {
  const registry = new Registry();
  const histogram = promRegisterer(registry).histogram({ name: 'h', help: 'h', buckets: [5] });
  for (const value of [1, Number.NaN, Infinity, 2]) histogram.observe(value);
  const gauge = promRegisterer(registry).gauge({ name: 'g', help: 'h' });
  for (const by of [2, Number.NaN, undefined]) gauge.dec(by);
  expect((await registry.metrics()).match(/^\w.*/gm)).toEqual([
    'h_bucket{le="5"} 2',
    'h_bucket{le="+Inf"} 3',
    'h_sum 3',
    'h_count 3',
    'g -3',
  ]);
});

test('a timer observes seconds, with the labels of its start and its end', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(1000);
  const memory = memoryMetrics();
  const labels = { a: '1', b: '2' };
  const timers = [memory, withMetricPrefix(memory, ''), noMetrics].map((metrics) => {
    const histogram = metrics.histogram({ name: 'h', help: 'h', labels: ['a', 'b'] });
    return [histogram.startTimer({ a: '1' }), histogram.labels(labels).startTimer()];
  });
  now.mockReturnValue(1250);
  for (const [partial, whole] of timers)
    expect([partial({ b: '2' }), whole()]).toEqual([0.25, 0.25]);
  expect(memory.observations('h', labels)).toMatchObject({ count: 4, sum: 1 });
});

test('a prefix adds dec() and the timer to a registerer that lacks them', () => {
  const metric = { inc: vi.fn(), observe: vi.fn(), labels: () => metric };
  const metrics = withMetricPrefix({ gauge: () => metric, histogram: () => metric }, '');
  metrics
    .gauge({ name: 'g', help: 'h', labels: ['a'] })
    .labels({ a: '1' })
    .dec(2);
  const seconds = metrics.histogram({ name: 'h', help: 'h' }).startTimer()();
  expect(metric.inc.mock.calls).toEqual([[-2]]);
  expect(metric.observe.mock.calls).toEqual([[seconds]]);
});

test('label values that concatenate alike are different series', () => {
  const memory = memoryMetrics();
  const counter = memory.counter({ name: 'c', help: 'h', labels: ['a', 'b'] });
  const values = ['', '1', ':', '1:', '1:1', '0:'];
  for (const a of values) for (const b of values) counter.labels({ a, b }).inc();
  expect(memory.series('c')).toHaveLength(36);
});

test.each([
  ['a registerer', promRegisterer],
  ['a prefix', (registry) => withMetricPrefix(registry, '')],
])('%s takes calls in the style of prom-client', async (_, registererOf) => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(1000);
  const registry = new Registry();
  const metrics = registererOf(registry);
  const spec = { help: 'h', labels: ['a'] };
  const gauge = metrics.gauge({ ...spec, name: 'g' });
  gauge.set({ a: 'x' }, 5);
  gauge.inc({ a: 'x' }, 3);
  gauge.dec({ a: 'x' });
  expect(() => gauge.inc({ unknown: 'x' })).toThrow('was used with (unknown)');
  const end = gauge.startTimer({ a: 'timed' });
  now.mockReturnValue(1250);
  end();
  const counter = metrics.counter({ ...spec, name: 'c' });
  for (const by of [Infinity, 2]) counter.inc({ a: 'x' }, by);
  const histogram = metrics.histogram({ ...spec, name: 'h' });
  histogram.observe({ a: 'x' }, 4);
  expect(histogram.startTimer()).toThrow('has the labels (a)');
  expect((await registry.metrics()).match(/^(g|c|h_sum).*/gm)).toEqual([
    'g{a="x"} 7',
    'g{a="timed"} 0.25',
    'c{a="x"} 2',
    'h_sum{a="x"} 4',
  ]);
});
