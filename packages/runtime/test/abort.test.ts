import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { abortReason, onAbort, timeoutSignal, untilAborted } from '../src/abort.ts';
import { AbortedError, MlError, sleep, TimeoutError, throwIfAborted } from '../src/index.ts';
import { VirtualRuntime } from '../src/virtual/virtual-runtime.ts';

describe('abortReason', () => {
  test('is the reason of the signal, or an AbortedError if it has none', () => {
    const own = new RangeError('mine');
    expect(abortReason(AbortSignal.abort(own), 'a wait')).toBe(own);
    const error = abortReason(AbortSignal.abort(), 'a wait');
    expect(error).toBeInstanceOf(AbortedError);
    expect(error).toMatchObject({ message: 'a wait was aborted', code: 'ML_ABORTED' });
  });

  test('is thrown by throwIfAborted once the signal has fired', () => {
    expect(() => throwIfAborted(AbortSignal.abort(), 'a wait')).toThrow(AbortedError);
    expect(() => throwIfAborted(new AbortController().signal, 'a wait')).not.toThrow();
    expect(() => throwIfAborted(undefined, 'a wait')).not.toThrow();
  });
});

describe('untilAborted', () => {
  test('waits for a promise, but only until the signal fires', async () => {
    const controller = new AbortController();
    const { signal } = controller;
    expect(await untilAborted(Promise.resolve('done'), signal, 'a wait')).toBe('done');
    await expect(untilAborted(Promise.reject(new RangeError()), signal, 'a wait')).rejects.toThrow(
      RangeError,
    );
    const endless = untilAborted(new Promise(() => {}), signal, 'a wait');
    controller.abort();
    await expect(endless).rejects.toThrow('a wait was aborted');
  });
});

describe('onAbort', () => {
  test('adds only one listener to a signal', () => {
    const controller = new AbortController();
    let fired = 0;
    const links = Array.from({ length: 20 }, () =>
      onAbort(controller.signal, () => {
        fired += 1;
      }),
    );
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
    for (const link of links.slice(5)) link[Symbol.dispose]();
    controller.abort();
    expect(fired).toBe(5);
  });

  test('does not call a function that another one disposes while the signal fires', () => {
    const controller = new AbortController();
    const seen: string[] = [];
    onAbort(controller.signal, () => {
      seen.push('first');
      second[Symbol.dispose]();
    });
    const second = onAbort(controller.signal, () => seen.push('second'));
    onAbort(controller.signal, () => seen.push('third'));
    controller.abort();
    expect(seen).toEqual(['first', 'third']);
  });

  test('calls a function once, at once if the signal has fired, and never after it was disposed', () => {
    const seen: string[] = [];
    const controller = new AbortController();
    onAbort(controller.signal, () => seen.push('kept'));
    onAbort(controller.signal, () => seen.push('disposed'))[Symbol.dispose]();
    controller.abort();
    onAbort(controller.signal, () => seen.push('late'));
    onAbort(undefined, () => seen.push('never'));
    expect(seen).toEqual(['kept', 'late']);
  });
});

describe('sleep', () => {
  test('rejects at once if its signal has fired, and leaves no timer', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    await expect(sleep(runtime, 10, { signal: AbortSignal.abort() })).rejects.toThrow(AbortedError);
    expect(runtime.pendingEvents).toBe(0);
  });

  test('rejects when its signal fires, and leaves no timer', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const controller = new AbortController();
    const rejects = expect(sleep(runtime, 100, { signal: controller.signal })).rejects.toThrow('x');
    runtime.timers.after(5, () => controller.abort(new RangeError('x')));
    await runtime.runFor(5);
    await rejects;
    expect(runtime.pendingEvents).toBe(0);
  });
});

describe('timeoutSignal', () => {
  test('fires with a TimeoutError that says what took how long', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    using limit = timeoutSignal(runtime, { limitMs: 50, what: 'a job' });
    await runtime.runFor(49);
    expect(limit.signal.aborted).toBe(false);
    await runtime.runFor(1);
    expect(limit.signal.reason).toBeInstanceOf(TimeoutError);
    expect(limit.signal.reason).toMatchObject({ message: 'a job did not finish within 50 ms' });
  });

  test('does not fire after it was disposed, and leaves no timer', async () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const controller = new AbortController();
    const options = { limitMs: 50, what: 'a job', signal: controller.signal };
    const limit = timeoutSignal(runtime, options);
    limit[Symbol.dispose]();
    expect(runtime.pendingEvents).toBe(0);
    controller.abort();
    await runtime.runFor(100);
    expect(limit.signal.aborted).toBe(false);
  });

  test('fires with another signal and its reason, even if that has fired before', () => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const controller = new AbortController();
    const options = { limitMs: 50, what: 'a job', signal: controller.signal };
    using before = timeoutSignal(runtime, options);
    const reason = new RangeError('x');
    controller.abort(reason);
    expect(before.signal.reason).toBe(reason);
    expect(timeoutSignal(runtime, options).signal.reason).toBe(reason);
  });

  test('never fires with a limit of 0 or infinity', async () => {
    for (const limitMs of [0, Number.POSITIVE_INFINITY]) {
      const runtime = new VirtualRuntime({ seed: 1 });
      using limit = timeoutSignal(runtime, { limitMs, what: 'a job' });
      expect(runtime.pendingEvents).toBe(0);
      await runtime.runFor(1e6);
      expect(limit.signal.aborted).toBe(false);
    }
  });
});

describe('MlError', () => {
  test('recognises errors by their code, also from another copy of the package', () => {
    const error = new TimeoutError('x', 1, { cause: 'c' });
    expect(error.name).toBe('TimeoutError');
    expect(error.cause).toBe('c');
    expect(MlError.is(error)).toBe(true);
    expect(MlError.is(error, 'ML_TIMEOUT')).toBe(true);
    expect(MlError.is(error, 'ML_ABORTED')).toBe(false);
    expect(MlError.is(new RangeError('x'))).toBe(false);
    const copy = Object.assign(new RangeError('x'), { [Symbol.for('@ml/error')]: true, code: 'A' });
    expect(MlError.is(copy, 'A')).toBe(true);
  });
});
