import { format } from 'node:util';
import { expect, test, vi } from 'vitest';
import { loggerOf, recordingLogger, silentLogger, stampedLogger } from '../src/log.ts';

test('a recording logger keeps the lines of its children too, with their fields', () => {
  const log = recordingLogger();
  log.child({ node: 'a' }).child({ part: 'kv' }).info({ key: 'ring' }, 'stored');
  log.debug({}, 'ticked');
  expect(log.lines).toEqual([
    { level: 'info', fields: { node: 'a', part: 'kv', key: 'ring' }, message: 'stored' },
    { level: 'debug', fields: {}, message: 'ticked' },
  ]);
});

test('a console shows the stack of an error only at level error', () => {
  const said: unknown[][] = [];
  const say = (...data: unknown[]): void => void said.push(data);
  const log = loggerOf({ info: say, warn: say, error: say });
  const err = new Error('connection refused');
  log.warn({ member: 'a', err }, 'no connection');
  log.error({ err }, 'failed');
  expect(said).toEqual([
    ['no connection', { member: 'a', err: 'connection refused' }],
    ['failed', { err }],
  ]);
});

test('without a log, warnings and errors go to the console; with `false`, nothing does', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const info = vi.spyOn(console, 'info').mockImplementation(() => {});
  try {
    const log = loggerOf();
    log.info({}, 'joined');
    log.warn({ reached: 0 }, 'starting alone');
    loggerOf(false).warn({}, 'starting alone');
    expect(info).not.toHaveBeenCalled();
    expect(warn.mock.calls).toEqual([['starting alone', { reached: 0 }]]);
  } finally {
    vi.restoreAllMocks();
  }
});

test('a recording logger forgets its oldest lines', () => {
  const log = recordingLogger(2);
  for (const n of [1, 2, 3]) log.error({ n }, 'failed');
  expect(log.lines.map(({ fields }) => fields)).toEqual([{ n: 2 }, { n: 3 }]);
});

test('a stamped logger adds new fields to each line, which the line can replace', () => {
  const log = recordingLogger();
  let tick = 0;
  const stamped = stampedLogger(log, () => ({ tick: ++tick, part: 'stamp' }));
  stamped.info({}, 'one');
  stamped.child({ node: 'a' }).warn({ part: 'own' }, 'two');
  expect(log.lines.map(({ fields }) => fields)).toEqual([
    { tick: 1, part: 'stamp' },
    { node: 'a', tick: 2, part: 'own' },
  ]);
});

test('the silent logger accepts all lines', () => {
  expect(() => silentLogger.child({ a: 1 }).error({}, 'unheard')).not.toThrow();
});

test('the console prints an entry on one line, whatever its fields hold', () => {
  const said: string[] = [];
  const say = (...data: unknown[]): void => void said.push(format(...data));
  const log = loggerOf({ info: say, warn: say, error: say }).child({ component: 'memberlist' });
  log.warn(
    { from: '[::1]:7946', key: 'a\nb\u001b\u009b', at: { port: 1n }, none: undefined },
    'refused',
  );
  log.error({ err: new Error('outer', { cause: new Error('inner') }) }, 'failed');
  expect(said[0]).toBe(
    String.raw`refused component=memberlist from=[::1]:7946 key="a\nb\u001b\u009b" at="{\"port\":\"1\"}"`,
  );
  expect(said[1]).toMatch(/^failed .*Error: outer.*log\.test\.ts.*caused by Error: inner.*$/);
});
