import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { bodyOf, FRAME, messageFrame, partsOf } from '../src/connections/frames.ts';
import { Receiver } from '../src/connections/receiver.ts';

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

test('a routine message is acknowledged only together with a later frame', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const written = [];
  const received = [];
  using receiver = new Receiver({
    stream: { write: async (bytes) => void written.push(bytes.at(-1)) },
    runtime,
    self: 'self',
    receipt: { session: undefined, count: 0 },
    isNumbered: true,
    onChosen() {},
    onFrame: ({ body }) => received.push(partsOf(body)[1]),
  });
  for (const isRoutine of [true, true, false]) {
    expect(written).toEqual([]);
    receiver.take({ type: FRAME.message, body: bodyOf(messageFrame('news', 7, isRoutine)) });
    await runtime.runFor(5000);
  }
  expect([received, written]).toEqual([[7, 7, 7], [3]]);
});
