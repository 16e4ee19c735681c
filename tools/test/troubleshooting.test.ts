import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../packaging/workspace.ts';

/** The code spans in the first column of each table whose first heading ends in "says". */
function quotedMessages(page: string): readonly string[] {
  const tables = page.replaceAll('\r\n', '\n').match(/^\| [\w, ]+ says \|.*\n(\|.*\n)+/gm) ?? [];
  return tables
    .flatMap((table) => table.trim().split('\n').slice(2))
    .flatMap((row) => {
      const spans = row.split('|')[1]?.match(/`[^`]+`/g);
      if (!spans) throw new TypeError(`this row quotes no message: ${row}`);
      return spans.map((span) => span.slice(1, -1));
    });
}

/** Without comments, in which a message could outlive its code. */
function stringsIn(source: string): readonly string[] {
  const tokens = source.match(/\/\*.*?\*\/|\/\/[^\n]*|(['"`])(?:\\.|(?!\1)[^\\\n])*\1/gs) ?? [];
  return tokens.filter((token) => !token.startsWith('/'));
}

/** An ellipsis in `message` stands for an interpolated value. */
function isAmong(strings: readonly string[], message: string): boolean {
  return strings.some((text) => text.replace(/\$\{.*?\}/g, '…').includes(message));
}

const STRINGS = ['cluster', 'dns-discovery', 'gossip', 'kv', 'ring', 'runtime', 'transport']
  .map((name) => join(ROOT, 'packages', name, 'src'))
  .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
  .filter((path) => path.endsWith('.ts'))
  .flatMap((path) => stringsIn(readFileSync(path, 'utf8')));

test.for([
  ['docs/guides/troubleshooting.md', 'cannot look up', 'the store is half full'],
  ['docs/cluster/production.md', 'locks are delayed', 'no member has a port'],
])('each message that %s quotes is in the source', ([path = '', ...samples]) => {
  const messages = quotedMessages(readFileSync(join(ROOT, path), 'utf8'));
  expect(messages).toEqual(expect.arrayContaining(samples));
  expect(messages.filter((message) => !isAmong(STRINGS, message))).toEqual([]);
});

test('a message counts only inside a string', () => {
  const strings = stringsIn("// 'the pot is cold'\n/** 'no milk' */ log.warn({}, 'no tea');");
  const found = ['the pot is cold', 'no milk', 'no tea'].filter((one) => isAmong(strings, one));
  expect(found).toEqual(['no tea']);
});
