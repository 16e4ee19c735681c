import { Writable } from 'node:stream';
import { format } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { loggerOf } from '@ml/runtime';
import { ConsoleLogger } from '@nestjs/common';
import bunyan from 'bunyan';
import { createConsola } from 'consola';
import { describe, expect, test } from 'vitest';
import winston from 'winston';

const streamTo = (keep) =>
  new Writable({
    write(line, _encoding, done) {
      keep(String(line));
      done();
    },
  });

/** Each logger passes its entries to `keep` as text. */
const LOGGERS = {
  winston: (keep) =>
    winston.createLogger({ transports: new winston.transports.Stream({ stream: streamTo(keep) }) }),
  'a child of winston': (keep) => LOGGERS.winston(keep).child({ service: 'shop' }),
  bunyan: (keep) => bunyan.createLogger({ name: 'shop', stream: streamTo(keep) }),
  consola: (keep) =>
    createConsola({ level: 3, reporters: [{ log: ({ args }) => keep(format(...args)) }] }),
  NestJS: (keep) =>
    Object.assign(new ConsoleLogger('shop'), {
      printMessages: (messages) => messages.forEach(keep),
    }),
};

describe.each(Object.entries(LOGGERS))('%s', (_, create) => {
  test('gets the text, the fields and the stack in one entry', () => {
    const entries = [];
    const log = loggerOf(create((entry) => entries.push(entry))).child({ ring: 'workers' });
    log.info({}, 'joined');
    log.error({ key: 'orders', err: new Error('no database') }, 'a task failed');
    expect(entries).toEqual([expect.stringContaining('joined'), expect.any(String)]);
    for (const part of ['a task failed', 'workers', 'orders', 'no database', 'loggers.interop.ts'])
      expect(entries[1]).toContain(part);
  });

  test('is accepted by joinCluster()', async () => {
    const entries = [];
    const log = create((entry) => entries.push(entry));
    await using cluster = await joinCluster({ host: '127.0.0.1', port: 0, join: [], log });
    cluster.kv.runtime.log.warn({}, 'a warning');
    expect(entries.at(-1)).toContain('a warning');
  });
});
