import { expect, test } from 'vitest';
import { loggerOf, seededRandom, sleep, untilReady } from '../src/index.ts';
import { nodeRuntime } from '../src/node.ts';
import { VirtualRuntime } from '../src/virtual.ts';

test('a number as text counts as that number', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const waiting = untilReady(runtime, () => 'a peer', { timeoutMs: '250' });
  await expect(runtime.settle(waiting)).rejects.toThrow('a peer');
  expect(runtime.now).toBe(250);
  using timer = nodeRuntime().timers.after('100', () => {});
  expect(timer.deadline).toBeTypeOf('number');
  expect(seededRandom('7').int(1000)).toBe(seededRandom(7).int(1000));
});

test('other text is refused, and does not mean no wait or no limit', async () => {
  const runtime = nodeRuntime();
  expect(() => sleep(runtime, '1s')).toThrow('is the string "1s"; pass a number');
  await expect(untilReady(runtime, () => 'x', { timeoutMs: '5s' })).rejects.toThrow('"5s"');
  expect(() => loggerOf('debug')).toThrow('the option log takes console');
});
