import { expect, test } from 'vitest';
import { parseFlags, rejoinFlags } from '../src/flags.ts';
import { loadConfig, option, section, string } from '../src/index.ts';

const text = (flag: string) => option(string(), { flag, default: '', help: 'Text.' });
const options = section({ log: text('log'), level: text('log.level'), join: text('a.b.join') });

test.each([
  ['-a .b.join=10.0.0.1:1,x', { join: '10.0.0.1:1,x' }],
  ['-a .b.join .x', { join: '.x' }],
  ['-log .level=warn', { log: '', level: 'warn' }],
  ['-log=out .txt', { log: 'out.txt' }],
  ['-log= ./out', { log: './out' }],
  ['-log .hidden', { log: '.hidden' }],
])('%s is read as it was typed', (passed, config) => {
  expect(loadConfig(options, { argv: passed.split(' ') })).toMatchObject(config);
});

test('a mistyped flag is named whole', () => {
  expect(() => loadConfig(options, { argv: ['-a', '.b.jion=x'] })).toThrow(
    /-a\.b\.jion\n.*-a\.b\.join/,
  );
});

test('positional arguments stay as they are', () => {
  expect(parseFlags(options, ['-log=x', '.env', '-a', '.b']).positional).toEqual([
    '.env',
    '-a',
    '.b',
  ]);
});

test('only what PowerShell would split is joined', () => {
  const whole = ['--a', '.b', '-a.b', '.c', '-a=h:1', '.b', '-a', './b'];
  expect(rejoinFlags([...whole, '-a', '.b=1'])).toEqual([...whole, '-a.b=1']);
});

test.each(['./src', '../src', '.', '.env'])(
  'the positional argument %s extends no value',
  (path) => {
    const argv = ['-log', '.level=warn', '-log=dist', path];
    expect(loadConfig(options, { argv, allowPositional: true })).toMatchObject({
      level: 'warn',
      log: 'dist',
    });
  },
);
