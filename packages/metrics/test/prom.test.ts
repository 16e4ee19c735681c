import * as successor from '@prometheus-io/client';
import * as promClient from 'prom-client';
import { describe, expect, test } from 'vitest';
import { MetricError, registererOf, withMetricPrefix } from '../src/index.ts';
import { exposition, promRegisterer } from '../src/prom.ts';

async function linesOf(registry): Promise<readonly string[]> {
  const { body } = await exposition(registry);
  return body.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

describe.each([
  ['prom-client', promClient],
  ['@prometheus-io/client', successor],
])('with %s', (_, { AggregatorRegistry, Gauge, Histogram, Counter: PromCounter, Registry }) => {
  describe('promRegisterer', () => {
    test('writes counters, gauges and histograms in the text format', async () => {
      const registry = new Registry();
      const metrics = promRegisterer(registry);
      metrics
        .counter({ name: 'sent_total', help: 'Sent.', labels: ['to'] })
        .labels({ to: 'a' })
        .inc(2);
      metrics.gauge({ name: 'members', help: 'Members.' }).set(3);
      metrics.histogram({ name: 'took_seconds', help: 'Took.', buckets: [1, 2] }).observe(1.5);
      const page = await exposition(registry);
      expect(page.contentType).toContain('text/plain');
      expect(page.body).toContain('# HELP sent_total Sent.\n# TYPE sent_total counter\n');
      expect(await linesOf(registry)).toEqual([
        'sent_total{to="a"} 2',
        'members 3',
        'took_seconds_bucket{le="1"} 0',
        'took_seconds_bucket{le="2"} 1',
        'took_seconds_bucket{le="+Inf"} 1',
        'took_seconds_sum 1.5',
        'took_seconds_count 1',
      ]);
    });

    test('two registerers of one registry share the metrics that both register', async () => {
      const registry = new Registry();
      for (const name of ['a', 'b']) {
        const metrics = withMetricPrefix(promRegisterer(registry), 'ring_', { name });
        metrics.counter({ name: 'changes_total', help: 'h' }).inc();
        metrics.gauge({
          name: 'members',
          help: 'h',
          labels: ['state'],
          collect: (gauge) => gauge.labels({ state: 'ACTIVE' }).set(name === 'a' ? 3 : 4),
        });
      }
      expect(await linesOf(registry)).toEqual([
        'ring_changes_total{name="a"} 1',
        'ring_changes_total{name="b"} 1',
        'ring_members{name="a",state="ACTIVE"} 3',
        'ring_members{name="b",state="ACTIVE"} 4',
      ]);
    });

    test('reset through constant labels does not touch the series of others', async () => {
      const registry = new Registry();
      const [a, b] = ['a', 'b'].map((name) =>
        withMetricPrefix(promRegisterer(registry), '', { name }).gauge({
          name: 'members',
          help: 'h',
        }),
      );
      a?.set(1);
      b?.set(2);
      a?.reset();
      expect(await linesOf(registry)).toEqual(['members{name="b"} 2']);
    });

    test('collect is not called after its signal has fired', async () => {
      const registry = new Registry();
      const closing = new AbortController();
      let asked = 0;
      const gauge = promRegisterer(registry).gauge({
        name: 'members',
        help: 'h',
        collect: () => asked++,
        signal: closing.signal,
      });
      await exposition(registry);
      closing.abort();
      await exposition(registry);
      expect(asked).toBe(1);
      gauge.inc(2);
      gauge.inc();
      expect(await linesOf(registry)).toEqual(['members 3']);
    });

    test('a removed series of a gauge is gone', async () => {
      const registry = new Registry();
      const gauge = promRegisterer(registry).gauge({ name: 'queue', help: 'h', labels: ['kind'] });
      gauge.labels({ kind: 'x' }).set(1);
      gauge.labels({ kind: 'y' }).set(1);
      gauge.remove({ kind: 'x' });
      expect(await linesOf(registry)).toEqual(['queue{kind="y"} 1']);
    });

    test('refuses another type, other labels, other buckets, and names of metrics that prom-client made', () => {
      const registry = new Registry();
      const metrics = promRegisterer(registry);
      metrics.counter({ name: 'x_total', help: 'h', labels: ['a'] });
      metrics.histogram({ name: 'y_seconds', help: 'h', buckets: [1] });
      const foreign = new PromCounter({ name: 'z_total', help: 'h', registers: [registry] });
      expect(foreign).toBeDefined();
      expect(() => metrics.gauge({ name: 'x_total', help: 'h', labels: ['a'] })).toThrow(
        MetricError,
      );
      expect(() => metrics.counter({ name: 'x_total', help: 'h' })).toThrow(MetricError);
      expect(() => metrics.histogram({ name: 'y_seconds', help: 'h', buckets: [2] })).toThrow(
        /buckets/,
      );
      expect(() => metrics.counter({ name: 'z_total', help: 'h' })).toThrow(
        /with prom-client directly/,
      );
      expect(() => metrics.counter({ name: 'bad name', help: 'h' })).toThrow(MetricError);
      expect(() => metrics.counter({ name: 'w_total', help: 'h', labels: ['__x'] })).toThrow(
        MetricError,
      );
    });

    test('refuses wrong labels and counters that shrink', () => {
      const counter = promRegisterer(new Registry()).counter({
        name: 'x',
        help: 'h',
        labels: ['a'],
      });
      const wrong: { readonly a: string } = JSON.parse('{"b": "1"}');
      expect(() => counter.labels(wrong)).toThrow(/has the labels \(a\) but was used with \(b\)/);
      expect(() => counter.labels({ a: '1' }).inc(-1)).toThrow(MetricError);
      expect(() => counter.labels({ a: '1' }).inc(Number.NaN)).toThrow(MetricError);
    });
  });

  describe('a registry', () => {
    const members = { name: 'members', help: 'h' };

    test.each([Registry.PROMETHEUS_CONTENT_TYPE, Registry.OPENMETRICS_CONTENT_TYPE])(
      "prints our metrics as it prints prom-client's own, as %s",
      async (contentType) => {
        const [ours, theirs] = [new Registry(), new Registry()];
        for (const registry of [ours, theirs]) {
          registry.setContentType(contentType);
          registry.setDefaultLabels({ app: 'shop' });
        }
        const sent = { name: 'sent_total', help: 'Sent.' };
        const took = { name: 'took_seconds', help: 'Took.' };
        const to = { to: 'a"b' };
        const metrics = registererOf(ours);
        metrics
          .counter({ ...sent, labels: ['to'] })
          .labels(to)
          .inc(2);
        metrics.gauge(members);
        const registers = [theirs];
        new PromCounter({ ...sent, labelNames: ['to'], registers }).labels(to).inc(2);
        new Gauge({ ...members, registers }).reset();
        for (const histogram of [metrics.histogram(took), new Histogram({ ...took, registers })]) {
          for (const value of [0.005, 0.3, 99]) histogram.observe(value);
        }
        const merged = async (registry) =>
          await AggregatorRegistry.aggregate([await registry.getMetricsAsJSON()]).metrics();
        expect(await ours.metrics()).toBe(await theirs.metrics());
        expect(await merged(ours)).toBe(await merged(theirs));
      },
    );

    test('tells clusters apart once two share it', async () => {
      const registry = new Registry();
      registererOf(registry, 'shop').gauge(members).set(3);
      expect(await linesOf(registry)).toEqual(['members 3']);
      registererOf(promRegisterer(registry), 'mail').gauge(members).set(1);
      expect(await linesOf(registry)).toEqual([
        'members{cluster_label="shop"} 3',
        'members{cluster_label="mail"} 1',
      ]);
    });

    test('takes the same metrics again after clear()', async () => {
      const registry = new Registry();
      const metrics = promRegisterer(registry);
      metrics.gauge(members).set(3);
      registry.clear();
      metrics.gauge(members).set(4);
      expect(await linesOf(registry)).toEqual(['members 4']);
    });

    test.each(['true', 'null', '{}'])('cannot be %s', (text) => {
      expect(() => registererOf(JSON.parse(text))).toThrow('takes a prom-client Registry');
    });
  });

  test('resetMetrics() resets counters, and leaves gauges as they are', async () => {
    const registry = new Registry();
    const metrics = promRegisterer(registry);
    metrics.counter({ name: 'sent_total', help: 'Sent.' }).inc(2);
    metrics.gauge({ name: 'limit', help: 'Limit.' }).set(3);
    metrics
      .gauge({ name: 'info', help: 'Info.', labels: ['name'] })
      .labels({ name: 'a' })
      .set(1);
    registry.resetMetrics();
    expect(await linesOf(registry)).toEqual(['sent_total 0', 'limit 3', 'info{name="a"} 1']);
  });

  test("a metric's label that clashes with a constant one gets the prefix exported_", async () => {
    const registry = new Registry();
    const metrics = withMetricPrefix(registry, '', { member: 'a', name: 'shop' });
    const spec = (name) => ({ name, help: 'A test.', labels: ['member'] });
    metrics.counter(spec('c')).labels({ member: 'b' }).inc();
    metrics.histogram(spec('h')).labels({ member: 'b' }).observe(1);
    metrics.gauge({ ...spec('g'), collect: (gauge) => gauge.labels({ member: 'b' }).set(1) });
    withMetricPrefix(metrics, '', { name: 'ring' }).counter({ name: 'n', help: 'A test.' }).inc();
    const text = await registry.metrics();
    for (const name of ['c', 'h_count', 'g'])
      expect(text).toContain(`${name}{member="a",name="shop",exported_member="b"} 1`);
    expect(text).toContain('n{member="a",name="shop",exported_name="ring"} 1');
  });

  test('a metric that would spoil the scrape is refused', async () => {
    const registry = new Registry();
    const metrics = promRegisterer(registry);
    expect(() => metrics.counter({ name: 'sent_total' })).toThrow('needs a help text');
    expect(() => metrics.histogram({ name: 'h', help: 'H.', labels: ['le'] })).toThrow('"le"');
    expect(await linesOf(registry)).toEqual([]);
  });
});
