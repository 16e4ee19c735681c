import { expect, onTestFinished, test, vi } from 'vitest';
import { recordingLogger, refuseUnknownOptions, warnUnknownOptions } from '../src/index.ts';

const known = { port: true, label: true };

test('each unknown option gets a warning, with the nearest name or else all names', () => {
  const log = recordingLogger();
  warnUnknownOptions<object>('open', { label: 'a', prot: 1, constructor: 2 }, known, log);
  expect(log.lines.map(({ message }) => message)).toEqual([
    'open: unknown option "prot", did you mean "port"?',
    'open: unknown option "constructor", use port, label',
  ]);
});

test('without a log, the warning goes to the console once', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  warnUnknownOptions<object>('open', { lable: 'a' }, known);
  warnUnknownOptions<object>('open', { lable: 'a' }, known);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"label"?'), { option: 'lable' }]]);
});

test('refusing throws for unknown options only', () => {
  expect(() => refuseUnknownOptions<object>('open', { prot: 1 }, known)).toThrow('"port"?');
  expect(() => refuseUnknownOptions<object>('open', { port: 1 }, known)).not.toThrow();
});
