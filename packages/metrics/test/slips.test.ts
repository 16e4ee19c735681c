import { Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { catalog } from '../src/catalog.ts';
import { memoryMetrics, withMetricPrefix } from '../src/index.ts';
import { asRegisterer } from '../src/registry.ts';

const spec = { name: 'g', help: 'h', labels: ['code'] };

test('a label object can be changed and used again', async () => {
  const [registry, memory] = [new Registry(), memoryMetrics()];
  for (const metrics of [asRegisterer(registry), memory]) {
    const gauge = metrics.gauge(spec);
    const labels = { code: '' };
    const series = ['200', '500'].map((code) => gauge.labels(Object.assign(labels, { code })));
    gauge.reset();
    for (const each of series) each.inc();
  }
  expect(await registry.metrics()).toContain('g{code="200"} 1\ng{code="500"} 1');
  expect(memory.series('g').map(({ labels }) => labels.code)).toEqual(['200', '500']);
});

test('wrappers take a registry, and copy their constant labels', async () => {
  const registry = new Registry();
  const labels = { name: 'a' };
  const counter = withMetricPrefix(registry, 'p_', labels).counter({ name: 'c', help: 'h' });
  labels.name = 'b';
  counter.inc();
  catalog(registry).counter({ name: 'd', help: 'h' }).inc();
  expect(await registry.metrics()).toMatch(/p_c\{name="a"\} 1\n.*\nd 1/s);
});

test('a collect that rejects fails a read, and not the process', async () => {
  const [registry, memory] = [new Registry(), memoryMetrics()];
  const collect = () => Promise.reject(new RangeError('no database'));
  for (const metrics of [registry, memory])
    withMetricPrefix(metrics, '').gauge({ ...spec, collect });
  memory.series('g');
  await expect(registry.metrics()).rejects.toThrow('no database');
  expect(() => memory.series('g')).toThrow('no database');
});
