import { recordingLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { Cluster } from './cluster.ts';

test('a cluster whose members stall for up to 2.5 s refutes suspicions without a warning', async () => {
  const log = recordingLogger();
  await using cluster = new Cluster({ log });
  const nodes = await cluster.grow(5);
  for (let round = 0; round < 40; round++) {
    const pause = cluster.pause(nodes[round % nodes.length]);
    await cluster.runFor(500 + 50 * round);
    pause[Symbol.dispose]();
    await cluster.runFor(2000);
  }
  expect(log.lines.some(({ fields }) => fields.event === 'accused')).toBe(true);
  expect(log.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});
