import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { FRAME } from '../src/messages/frames.ts';
import { Receiver } from '../src/messages/receiver.ts';

test('a burst that arrives while an acknowledgement is written is acknowledged without delay', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const written = [];
  using receiver = new Receiver({
    stream: { write: async (bytes) => void written.push(bytes) },
    runtime,
    self: 'self',
    receipt: { session: undefined, count: 0 },
    isNumbered: true,
    onChosen() {},
    onFrame() {},
  });
  for (let at = 0; at < 10; at += 1)
    receiver.take({ type: FRAME.message, body: new Uint8Array(300_000) });
  await runtime.runFor(1);
  // The count is the last byte.
  expect(written.map((bytes) => bytes.at(-1))).toEqual([1, 10]);
});
