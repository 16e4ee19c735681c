import { describe } from 'vitest';
import { sized } from '../../../bench/lib/quick.ts';
import { bench } from '../../../tools/microbench.ts';
import { seededRandom, sleep } from '../src/index.ts';
import { VirtualRuntime } from '../src/virtual/virtual-runtime.ts';

const EVENTS = sized(100_000, 1000);

describe('100 000 events of 1000 nodes', () => {
  bench('timers', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    let left = EVENTS;
    for (let i = 0; i < 1000; i++) {
      const { timers } = runtime.node(`node-${i}`);
      const again = (): void => {
        if (left-- > 0) timers.after(1 + (left % 97), again);
      };
      timers.after(i % 100, again);
    }
    await runtime.runUntil(() => left <= 0, { limitMs: 1e9, checkEveryMs: 100 });
  });

  bench('sleeps', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const sleeper = async (): Promise<void> => {
      for (let i = 0; i < EVENTS / 1000; i++) await sleep(runtime, 1 + (i % 97));
    };
    for (let i = 0; i < 1000; i++) void sleeper();
    await runtime.runFor(100_000);
  });
});

describe('random', () => {
  const random = seededRandom(1);
  bench('100 000 floats', () => {
    for (let i = 0; i < EVENTS; i++) random.float();
  });
  bench('100 000 ints', () => {
    for (let i = 0; i < EVENTS; i++) random.int(1000);
  });
});
