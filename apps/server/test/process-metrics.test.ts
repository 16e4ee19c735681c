import perfHooks from 'node:perf_hooks';
import { Registry } from 'prom-client';
import { expect, test, vi } from 'vitest';
import { registerProcessMetrics } from '../src/member/node-process-metrics.ts';

test('the event-loop lag does not include the sampling interval', async () => {
  using _monitor = vi
    .spyOn(perfHooks, 'monitorEventLoopDelay')
    .mockImplementation(({ resolution }) => {
      const histogram = perfHooks.createHistogram();
      histogram.record((resolution + 30) * 1e6);
      return Object.assign(histogram, { enable: () => true });
    });
  const registry = new Registry();
  registerProcessMetrics(registry);
  const [, p99] = /^nodejs_eventloop_lag_p99_seconds (.*)/m.exec(await registry.metrics());
  expect(Number(p99)).toBeCloseTo(0.03, 3);
});
