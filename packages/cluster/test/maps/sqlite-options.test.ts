import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { recordingLogger } from '@ml/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withoutPreloads } from '../../src/databases/node-sqlite.ts';
import { sqlitePathOf } from '../../src/databases/node-sqlite-path.ts';

const isWindows = process.platform === 'win32';
/** On Windows, an absolute `file:` URL needs a drive. */
const DATA = isWindows ? '/C:/data' : '/data';
const inData = (name: string) => `${isWindows ? 'C:' : ''}/data/${name}`;

test.each([
  ['data/x.db', 'data/x.db'],
  ['data/10.0.0.1:7946.db', 'data/10.0.0.1:7946.db'],
  ['web-1:7946 100%.db', 'web-1:7946 100%.db'],
  [`file:${DATA}/x.db`, inData('x.db')],
  [`file://${DATA}/a%20b.db`, inData('a b.db')],
  [`FILE://localhost${DATA}/x.db`, inData('x.db')],
  ['file:./x.db', 'x.db'],
  ['file:data/x.db#main', 'data/x.db'],
  [new URL(`file://${DATA}/ü.db`), inData('ü.db')],
])('%s is the file %s', (given, path) => {
  const log = recordingLogger();
  expect([sqlitePathOf(given, log), log.lines]).toEqual([resolve(path), []]);
});

test.each([
  '~/x.db',
  '"/data/x.db"',
  "'file:/data/x.db'",
  ' /data/x.db',
  '$DATA/x.db',
  '/data/x.db\r',
])('%j, which a shell would have changed, is refused', (given) => {
  expect(() => sqlitePathOf(given, recordingLogger())).toThrow('which no shell has expanded');
});

test.each([
  '',
  ':memory:',
  'file:',
  'file::memory:',
  'file:x?mode=memory',
  'file:x.db?mode=ro',
  'file:x.db?connection_limit=1',
  'file:/data/',
  // Windows takes a host for a network share.
  ...(isWindows ? [] : ['file://data/x.db']),
  'file:/data/100%.db',
  'postgres://shop:hunter2@db/shop',
  ' postgresql+psycopg://shop:hunter2@db/shop',
  'jdbc:postgresql://db/shop',
  'sqlite:x.db',
  'host=db password=hunter2',
  '"postgres://shop:hunter2@db/shop"',
  new URL('postgres://shop:hunter2@db/shop'),
])('"%s" is refused with advice, and without its password', (given) => {
  const refuse = () => sqlitePathOf(given, recordingLogger());
  expect(refuse).toThrow('postgresStore(pool)');
  expect(refuse).not.toThrow('hunter2');
});

// Windows allows no colon in a name, so no such file exists there.
test.skipIf(isWindows).each([
  ['file:/data/x.db', 1],
  ['sqlite:/data/x.db', 1],
  ['~/x.db', 0],
])('an existing file at the literal path %s stays in use', (given, warnings) => {
  const folder = mkdtempSync(join(tmpdir(), 'ml-'));
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder);
  onTestFinished(() => {
    cwd.mockRestore();
    rmSync(folder, { recursive: true });
  });
  mkdirSync(join(folder, given, '..'), { recursive: true });
  writeFileSync(join(folder, given), '');
  const log = recordingLogger();
  expect(existsSync(sqlitePathOf(given, log))).toBe(true);
  expect(log.lines).toHaveLength(warnings);
});

test.each([
  ['--require ./a.cjs --no-warnings -r b', '--no-warnings'],
  [
    '--import=tsx --experimental-loader "/a b/c.mjs" --experimental-sqlite',
    '--experimental-sqlite',
  ],
  ['--require "/my app/.pnp.cjs" --require="a \\" b"', ''],
])("SQLite's thread gets no preload of NODE_OPTIONS=%s", (given, kept) => {
  expect(withoutPreloads(given).trim()).toBe(kept);
});
