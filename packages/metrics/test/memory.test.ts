import { describe, expect, test } from 'vitest';
import { MetricError, memoryMetrics, noMetrics, withMetricPrefix } from '../src/index.ts';

describe('memoryMetrics', () => {
  test('counts by label values', () => {
    const metrics = memoryMetrics();
    const counter = metrics.counter({ name: 'sent_total', help: 'h', labels: ['to'] });
    counter.labels({ to: 'a' }).inc();
    counter.labels({ to: 'a' }).inc(2);
    counter.labels({ to: 'b' }).inc();
    expect(metrics.value('sent_total', { to: 'a' })).toBe(3);
    expect(metrics.sum('sent_total')).toBe(4);
    expect(metrics.value('sent_total', { to: 'c' })).toBeUndefined();
    expect(metrics.value('unknown')).toBeUndefined();
  });

  test('a metric without labels reads 0 from the start', () => {
    const metrics = memoryMetrics();
    metrics.counter({ name: 'x_total', help: 'h' });
    expect(metrics.value('x_total')).toBe(0);
  });

  test('refuses another type, other labels, bad names and counters that shrink', () => {
    const metrics = memoryMetrics();
    metrics.counter({ name: 'x_total', help: 'h' });
    expect(() => metrics.gauge({ name: 'x_total', help: 'h' })).toThrow(MetricError);
    expect(() => metrics.counter({ name: 'x_total', help: 'h', labels: ['a'] })).toThrow(
      MetricError,
    );
    expect(() => metrics.counter({ name: 'x-total', help: 'h' })).toThrow(/not a metric name/);
    expect(() => metrics.counter({ name: 'y_total', help: 'h' }).inc(-1)).toThrow(MetricError);
  });

  test('collect is called whenever values are read, until its signal fires', () => {
    const metrics = memoryMetrics();
    const closing = new AbortController();
    let members = 1;
    metrics.gauge({
      name: 'members',
      help: 'h',
      collect: (gauge) => gauge.set(members),
      signal: closing.signal,
    });
    members = 5;
    expect(metrics.value('members')).toBe(5);
    closing.abort();
    members = 7;
    expect(metrics.value('members')).toBe(5);
  });

  test('a histogram keeps count, sum and values', () => {
    const metrics = memoryMetrics();
    const histogram = metrics.histogram({ name: 'took_seconds', help: 'h' });
    histogram.observe(1);
    histogram.observe(2.5);
    expect(metrics.observations('took_seconds')).toEqual({ count: 2, sum: 3.5, values: [1, 2.5] });
  });
});

describe('withMetricPrefix', () => {
  test('rings with different values of a constant label share a metric', () => {
    const metrics = memoryMetrics();
    for (const name of ['a', 'b']) {
      const registerer = withMetricPrefix(metrics, 'ring_', { name });
      const gauge = registerer.gauge({ name: 'members', help: 'h', labels: ['state'] });
      gauge.labels({ state: 'ACTIVE' }).set(name === 'a' ? 3 : 4);
    }
    expect(metrics.series('ring_members')).toEqual([
      { labels: { name: 'a', state: 'ACTIVE' }, value: 3 },
      { labels: { name: 'b', state: 'ACTIVE' }, value: 4 },
    ]);
  });

  test('constant labels may differ between registerers of one metric, but its own labels may not', () => {
    const metrics = memoryMetrics();
    const spec = { name: 'members', help: 'h', labels: ['state'] };
    const named = withMetricPrefix(metrics, '', { name: 'a' });
    const zoned = withMetricPrefix(named, '', { zone: 'z' });
    for (const [at, registerer] of [named, metrics, zoned].entries())
      registerer.gauge(spec).labels({ state: 'up' }).set(at);
    expect(metrics.series('members')).toEqual([
      { labels: { name: 'a', state: 'up' }, value: 0 },
      { labels: { state: 'up' }, value: 1 },
      { labels: { name: 'a', zone: 'z', state: 'up' }, value: 2 },
    ]);
    expect(() => named.gauge({ ...spec, labels: [] })).toThrow(MetricError);
    expect(() => named.counter(spec)).toThrow(MetricError);
  });

  test('reset deletes only the series with its own constant labels', () => {
    const metrics = memoryMetrics();
    const [a, b] = ['a', 'b'].map((name) =>
      withMetricPrefix(metrics, '', { name }).gauge({ name: 'members', help: 'h' }),
    );
    a?.set(1);
    b?.set(2);
    a?.reset();
    expect(metrics.series('members')).toEqual([{ labels: { name: 'b' }, value: 2 }]);
  });

  test('collect of both is called at each read', () => {
    const metrics = memoryMetrics();
    for (const name of ['a', 'b']) {
      withMetricPrefix(metrics, 'x_', { name }).gauge({
        name: 'size',
        help: 'h',
        collect: (gauge) => gauge.set(name === 'a' ? 1 : 2),
      });
    }
    expect(metrics.sum('x_size')).toBe(3);
  });

  test('prefixes and constant labels add up from the outside in', () => {
    const metrics = memoryMetrics();
    const inner = withMetricPrefix(withMetricPrefix(metrics, 'app_', { zone: 'z' }), 'kv_', {
      kv: 'k',
    });
    inner
      .counter({ name: 'cas_total', help: 'h', labels: ['op'] })
      .labels({ op: 'x' })
      .inc();
    inner.histogram({ name: 'took_seconds', help: 'h' }).observe(1);
    expect(metrics.value('app_kv_cas_total', { zone: 'z', kv: 'k', op: 'x' })).toBe(1);
    expect(metrics.observations('app_kv_took_seconds', { zone: 'z', kv: 'k' })?.count).toBe(1);
  });
});

test('noMetrics accepts everything and keeps nothing', () => {
  const counter = noMetrics.counter({ name: 'x', help: 'h', labels: ['a'] });
  expect(() => counter.labels({ a: '1' }).inc()).not.toThrow();
  expect(() => noMetrics.gauge({ name: 'g', help: 'h' }).reset()).not.toThrow();
  expect(() => noMetrics.histogram({ name: 'h', help: 'h' }).observe(1)).not.toThrow();
});

test('a label value is the same as a number and as text', () => {
  const metrics = memoryMetrics();
  const counter = metrics.counter({ name: 'bytes_total', help: 'Bytes.', labels: ['code'] });
  counter.labels({ code: 200 }).inc(2);
  counter.labels({ code: '200' }).inc(2);
  expect(metrics.value('bytes_total', { code: '200' })).toBe(4);
});

test('a value that is no number throws, and changes no series', () => {
  const metrics = memoryMetrics();
  const gauge = metrics.gauge({ name: 'up', help: 'Up.' });
  const histogram = metrics.histogram({ name: 'seconds', help: 'Time.' });
  gauge.set(1);
  histogram.observe(2);
  for (const call of [gauge.set, gauge.inc, gauge.dec, histogram.observe]) {
    expect(() => call('2')).toThrow('got a string; pass a number');
    expect(() => call(null)).toThrow('got null; pass a number');
    expect(() => call({ code: '200' }, 1)).toThrow('was used with (code)');
  }
  expect([metrics.value('up'), metrics.value('seconds')]).toEqual([1, 1]);
});
