import type { Logger } from '@ml/runtime';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { LogLevel } from '../src/config/server-config.ts';
import { errorText } from '../src/contract/error-text.ts';
import { nodeLogger } from '../src/member/logger.ts';

function lines(level: LogLevel = 'debug'): {
  readonly written: string[];
  readonly log: Logger;
} {
  const written: string[] = [];
  const write = (line: string) => written.push(line);
  return { written, log: nodeLogger({ level, format: 'logfmt', write }) };
}

describe('a logfmt line', () => {
  beforeEach(() => {
    vi.useFakeTimers({ now: 1_704_067_200_123, toFake: ['Date'] });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  test('starts with time, level and message, then the fields', () => {
    const { written, log } = lines();
    log.warn({ member: 'a', count: 3 }, 'member is suspect');
    expect(written).toEqual([
      'ts=2024-01-01T00:00:00.123Z level=warn msg="member is suspect" member=a count=3\n',
    ]);
  });

  test('quotes values that would break the line', () => {
    const { written, log } = lines();
    log.info({ a: 'x y', b: 'x"y', c: 'x=y', d: '', e: 'x\ny', 'f g': 'é' }, 'ok');
    expect(written).toEqual([
      'ts=2024-01-01T00:00:00.123Z level=info msg=ok a="x y" b="x\\"y" c="x=y" d="" e="x\\ny" f_g=é\n',
    ]);
  });

  test('has the fields of parent loggers, leaves out undefined ones, and writes objects as JSON', () => {
    const { written, log } = lines();
    log.child({ node: 'a' }).error({ none: undefined, list: [1, 2], big: 7n }, 'no');
    expect(written).toEqual([
      'ts=2024-01-01T00:00:00.123Z level=error msg=no node=a list=[1,2] big=7\n',
    ]);
  });

  test('has long values cut', () => {
    const { written, log } = lines();
    log.info({ a: 'x'.repeat(100_000) }, 'long');
    expect(written[0]?.length).toBeLessThan(5000);
  });

  test('is not written below the level', () => {
    const { written, log } = lines('warn');
    log.debug({}, 'a');
    log.info({}, 'b');
    log.warn({}, 'c');
    expect(written).toHaveLength(1);
  });
});

describe('the text of an error', () => {
  test('adds the causes that are not in the message', () => {
    const deep = new TypeError('refused');
    const cause = new TypeError('dial failed: refused', { cause: deep });
    expect(errorText(new TypeError('cannot join', { cause }))).toBe(
      'cannot join: dial failed: refused',
    );
  });
});
