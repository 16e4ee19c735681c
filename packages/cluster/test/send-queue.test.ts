import { expect, test } from 'vitest';
import { bytesFrame, FRAME, messageFrame } from '../src/connections/frames.ts';
import { SendQueue } from '../src/connections/send-queue.ts';

/** Sixteen of them fit into 16 MiB. */
const frame = bytesFrame(FRAME.message, new Uint8Array(1_048_000));

function fill(queue: SendQueue): number {
  let count = 0;
  while (queue.push(frame)) count += 1;
  return count;
}

function write(queue: SendQueue): number {
  const written: Uint8Array[] = [];
  for (let before = -1; before < written.length; queue.take(written)) before = written.length;
  return written.length;
}

test('frames in flight take no room from unsent ones', () => {
  const queue = new SendQueue();
  expect(fill(queue)).toBe(16);
  expect(write(queue)).toBe(16);
  expect(fill(queue)).toBe(16);
});

test('writing pauses for a receiver that reads and does not acknowledge', () => {
  const queue = new SendQueue();
  fill(queue);
  write(queue);
  fill(queue);
  expect(write(queue)).toBe(1);
  queue.acknowledge(4);
  expect(write(queue)).toBe(4);
});

test('an answer is due for written frames, but not for routine messages behind them', () => {
  const queue = new SendQueue();
  for (const isRoutine of [true, false, true]) queue.push(messageFrame('news', 7, isRoutine));
  expect(queue.isAnswerDue).toBe(false);
  write(queue);
  queue.acknowledge(1);
  expect(queue.isAnswerDue).toBe(true);
  queue.acknowledge(2);
  expect(queue.isAnswerDue).toBe(false);
});
