import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

const METRICS = new URL('../../../../packages/metrics/src/index.ts', import.meta.url);

test("a histogram's timer measures virtual time", async () => {
  const sim = await simulate({
    program: program(`import { memoryMetrics } from ${JSON.stringify(METRICS)};
      export async function timed() {
        const end = memoryMetrics().histogram({ name: 'h', help: 'h' }).startTimer();
        await new Promise((resolve) => setTimeout(resolve, 3000));
        return end();
      }`),
    replicas: 1,
  });
  expect(await sim.replicas[0].call('timed')).toBeCloseTo(3, 1);
});

test('a program serves its default metrics and ours from @prometheus-io/client', async () => {
  const sim = await simulate({
    program: program(`import { collectDefaultMetrics, register } from '@prometheus-io/client';
      import { registererOf } from ${JSON.stringify(METRICS)};
      collectDefaultMetrics();
      registererOf(register).counter({ name: 'orders_total', help: 'h' }).inc();
      export const page = () => register.metrics();`),
    replicas: 1,
  });
  await sim.advance('15s');
  expect(await sim.replicas[0].call('page')).toMatch(/process_cpu_seconds_total.*orders_total 1/s);
  expect(sim.record().refusals).toEqual([]);
});

test('a message to a BroadcastChannel is refused, since nobody could receive it', async () => {
  const sim = await simulate({
    program: program(`export const send = () => new BroadcastChannel('a').postMessage(1);`),
    replicas: 1,
  });
  await expect(sim.replicas[0].call('send')).rejects.toThrow('needs worker threads');
});
