import { expect, onTestFinished, test } from 'vitest';
import { TimeoutError } from '../src/index.ts';
import { nodeRuntime } from '../src/node.ts';
import { untilReady } from '../src/until-ready.ts';

test('a wait keeps its reason when a minifier has renamed the classes', async () => {
  const rename = (value: string) => void Object.defineProperty(TimeoutError, 'name', { value });
  rename('e');
  onTestFinished(() => rename('TimeoutError'));
  await expect(untilReady(nodeRuntime(), () => 'a peer', { timeoutMs: 1 })).rejects.toThrow(
    'a peer',
  );
});
