import { expect, test } from 'vitest';
import type { LogFormat } from '../src/config/server-config.ts';
import { nodeLogger } from '../src/member/logger.ts';

function written(format: LogFormat): readonly string[] {
  const lines: string[] = [];
  const log = nodeLogger({ level: 'info', format, write: (line) => lines.push(line) });
  const err = new TypeError('no answer', { cause: new TypeError('refused') });
  log.debug({}, 'hidden');
  log.child({ node: 'a' }).warn({ err, count: 2 }, 'join failed');
  return lines;
}

test('JSON lines have level, time, fields and message, and errors as text', () => {
  const [line = '', ...more] = written('json');
  expect(more).toEqual([]);
  const { ts, ...rest } = JSON.parse(line);
  expect(ts).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);
  expect(rest).toEqual({
    level: 'warn',
    node: 'a',
    err: 'no answer: refused',
    count: 2,
    msg: 'join failed',
  });
});

test.each<LogFormat>(['json', 'logfmt'])(
  'a new level of %s counts for child loggers too',
  (format) => {
    const lines: string[] = [];
    const log = nodeLogger({ level: 'warn', format, write: (line) => lines.push(line) });
    const child = log.child({ node: 'a' });
    child.info({}, 'before');
    log.setLevel('debug');
    child.debug({}, 'after');
    log.setLevel('error');
    child.warn({}, 'later');
    expect(lines).toEqual([expect.stringContaining('after')]);
  },
);

test('logfmt lines have the same', () => {
  expect(written('logfmt')).toEqual([
    expect.stringMatching(
      /^ts=\S+Z level=warn msg="join failed" node=a err="no answer: refused" count=2\n$/,
    ),
  ]);
});
