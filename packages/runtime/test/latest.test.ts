import { describe, expect, test } from 'vitest';
import { sleep } from '../src/index.ts';
import { Latest } from '../src/latest.ts';
import { VirtualRuntime } from '../src/virtual/virtual-runtime.ts';

describe('Latest', () => {
  test('gives a slow reader the newest value', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const latest = new Latest<number>();
    const seen: string[] = [];
    const read = async (name: string, pauseMs: number): Promise<void> => {
      for await (const value of latest) {
        seen.push(`${name}${value}@${runtime.now}`);
        await sleep(runtime, pauseMs);
      }
      seen.push(`${name} ended`);
    };
    const readers = [read('fast', 1), read('slow', 25)];
    for (let i = 1; i <= 4; i++) runtime.timers.after(10 * i, () => latest.set(i));
    runtime.timers.after(50, () => latest.close());
    await runtime.runFor(200);
    await Promise.all(readers);
    expect(seen.filter((line) => line.startsWith('fast'))).toEqual([
      'fast1@10',
      'fast2@20',
      'fast3@30',
      'fast4@40',
      'fast ended',
    ]);
    expect(seen.filter((line) => line.startsWith('slow'))).toEqual([
      'slow1@10',
      'slow3@35',
      'slow4@60',
      'slow ended',
    ]);
  });

  test('gives a new reader the current value, also if that is undefined', async () => {
    const latest = new Latest<string | undefined>();
    latest.set('a');
    latest.set(undefined);
    const reader = latest.values();
    expect(await reader.next()).toEqual({ done: false, value: undefined });
  });

  test('gives readers the last value after it was closed, and accepts no others', async () => {
    const latest = new Latest<number>();
    latest.set(1);
    latest.close();
    latest.set(2);
    const reader = latest.values();
    expect(await reader.next()).toEqual({ done: false, value: 1 });
    expect((await reader.next()).done).toBe(true);
    expect((await reader.next()).done).toBe(true);
  });

  test('ends the pending read and all later ones when the signal fires', async () => {
    const latest = new Latest<number>();
    const controller = new AbortController();
    const reader = latest.values({ signal: controller.signal });
    const pending = reader.next();
    controller.abort(new RangeError('stop'));
    await expect(pending).rejects.toThrow('stop');
    latest.set(1);
    await expect(reader.next()).rejects.toThrow('stop');
  });

  test('ends a pending read when its reader returns', async () => {
    const latest = new Latest<number>();
    const reader = latest.values();
    const pending = reader.next();
    await reader.return?.();
    expect((await pending).done).toBe(true);
    latest.set(1);
    expect((await reader.next()).done).toBe(true);
  });

  test('gives different values to two reads of one reader', async () => {
    const latest = new Latest<number>();
    const reader = latest.values();
    const both = [reader.next(), reader.next()];
    latest.set(1);
    await both[0];
    latest.set(2);
    expect((await Promise.all(both)).map(({ value }) => value)).toEqual([1, 2]);
  });
});
