import { expect, test } from 'vitest';
import { recordingLogger } from '../src/index.ts';
import { LimitedLog } from '../src/limited-log.ts';

function limitedLog(): {
  readonly limited: LimitedLog;
  readonly clock: { at: number; now(): number; unixMs(): number };
  readonly logged: () => readonly string[];
} {
  const log = recordingLogger();
  const clock = { at: 0, now: () => clock.at, unixMs: () => clock.at };
  const limited = new LimitedLog({ clock, log }, { intervalMs: 100 });
  const logged = () =>
    log.lines.map(({ fields, message }) => `${message} ${JSON.stringify(fields)}`);
  return { limited, clock, logged };
}

test('a message is logged once per interval, with the number of lines that were left out', () => {
  const { limited, clock, logged } = limitedLog();
  for (const at of [0, 50, 99, 100, 199, 200]) {
    clock.at = at;
    limited.warn({ at }, 'odd packet');
  }
  expect(logged()).toEqual([
    'odd packet {"at":0}',
    'odd packet {"at":100,"suppressed":2}',
    'odd packet {"at":200,"suppressed":1}',
  ]);
});

test('each message and each topic has its own interval', () => {
  const { limited, logged } = limitedLog();
  limited.warn({}, 'odd packet', 'a');
  limited.warn({}, 'odd packet', 'a');
  limited.warn({}, 'odd packet', 'b');
  limited.error({}, 'odd stream', 'a');
  expect(logged()).toEqual(['odd packet {}', 'odd packet {}', 'odd stream {}']);
});

test('the number of topics is limited, and the oldest one is deleted first', () => {
  const { limited, logged } = limitedLog();
  for (let topic = 0; topic < 1025; topic++) limited.warn({}, 'odd packet', `${topic}`);
  limited.warn({}, 'odd packet', '1024');
  expect(logged()).toHaveLength(1025);
  limited.warn({}, 'odd packet', '0');
  expect(logged()).toHaveLength(1026);
});
