import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, RELEASES } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { apiBreaks } from './api-breaks.ts';
import { apiReportsOf, undocumentedNames } from './new-names.ts';
import { breaksSince, isAccepted, publicEntryPoints } from './released-api.ts';

/** Up to 0.9.0, the bundler let one chunk of this package reach the internals of another under such names. They had no types. */
const MINIFIED = /^@ml\/config \w:/;

/** What plain Node finds in a build, as lines such as `@ml/ring joinRing: function`. */
async function exportedValues(checkout: string) {
  const urls = [...publicEntryPoints(checkout, 'default')].map(([name, file]) => [
    name,
    pathToFileURL(file),
  ]);
  const script = `for (const [specifier, url] of ${JSON.stringify(urls)})
    for (const [name, value] of Object.entries(await import(url)))
      console.log(specifier, name + ':', typeof value);`;
  const output = await runCommand(
    [process.execPath, '--input-type=module', '--eval', script],
    checkout,
  );
  return output.trim().split('\n');
}

describe.each(RELEASES)('release %s', (commit) => {
  test('its subpaths, exports and types remain', async () => {
    expect((await breaksSince(commit)).filter((line) => !isAccepted(commit, line))).toEqual([]);
  });

  test('its exported values load from the build', async () => {
    const released = await exportedValues(await builtRelease(commit));
    const current = new Set(await exportedValues(REPOSITORY_DIR));
    expect(released).toContain('@ml/ring joinRing: function');
    expect(released.filter((line) => !current.has(line) && !MINIFIED.test(line))).toEqual([]);
  });
});

test('the manual names each new public name; plumbing belongs in the subpath internal', async () => {
  const release = await builtRelease(RELEASES.at(-1));
  const pages = await runCommand(
    ['git', 'ls-files', 'README.md', 'docs/*.md', 'packages/*/README.md', 'apps/*/README.md'],
    REPOSITORY_DIR,
  );
  const manual = pages
    .trim()
    .split('\n')
    .map((page) => readFileSync(join(REPOSITORY_DIR, page), 'utf8'))
    .join('\n');
  // The apps have no reports, so their exported values stand in.
  const surfaceOf = async (checkout) =>
    [
      apiReportsOf(checkout),
      ...(await exportedValues(checkout)).map((line) => line.replace(/^\S+/, 'export const')),
    ].join('\n');
  const [released, current] = await Promise.all([release, REPOSITORY_DIR].map(surfaceOf));
  expect(undocumentedNames(released, current, manual)).toEqual([]);
  const planted = `${current}\nexport class MemberlistKv {\n    get pipework(): void;\n}\nexport function plumb(): void;`;
  expect(undocumentedNames(released, planted, `${manual} plumb`)).toEqual([
    'MemberlistKv.pipework',
    'plumb',
  ]);
});

test('the comparison reports breaking changes, and only those', () => {
  const source = `
    export interface Options { port?: number; tls?: { ca?: string }; mode: 'a' | 'b' }
    export type Event = { type: 'up'; name: string } | { type: 'down' };
    export interface Handle { events(): AsyncIterable<Event>; size: number }
    export interface Transport { send(): void }
    export type Loose<T> = { [K in keyof T]?: T[K] };
    export declare function tune(limits: Loose<{ max: number }>): void;
    export declare class Pool<T> { #private; take(count?: number): T[] }
    export declare function open(options: Options): Promise<Handle>;
    export declare function wrap(transport: Transport): Transport;
    declare class View { #private; rows: number }
    declare class Shape { sides: number }
    export declare function draw(view: View, shape: Shape): void;
    export declare function close(handle: Handle): void;`;
  const changes = [
    ['function close', 'function end', 'close: export removed'],
    ['port?', 'bindPort?', 'Options.port: removed'],
    ['ca?', 'caPath?', 'Options.tls.ca: removed'],
    ['port?', 'port', 'Options.port: lost undefined'],
    ['mode:', 'id: string; mode:', 'Options.id: newly required'],
    [" | 'b'", '', 'Options.mode: lost "b"'],
    ["'down'", "'died'", 'Event: lost { type: "down"; }'],
    ['name: string', 'name: number', 'Event.name: was string, is number'],
    ['size:', 'size?:', 'Handle.size: may now be undefined'],
    ['send()', 'flush(): void; send()', 'Transport.flush: newly required'],
    ['count?: number', '', 'Pool.take(count): removed'],
    ['handle: Handle', 'handle: Handle, why: string', 'close: new required parameter why'],
    ['Promise<Handle>', 'Handle', 'open(): was Promise<Handle>, is Handle'],
    ['max:', 'most:', 'tune(limits).max: removed'],
    ['sides:', 'area: number; sides:', 'draw(shape).area: newly required'],
    ['rows:', 'columns: number; rows:'],
    ['max:', 'min: number; max:'],
    ['mode:', 'id?: string; mode:'],
    ["'b'", "'b' | 'c'"],
    ['size:', 'name: string; size:'],
    ["{ type: 'down' }", "{ type: 'down' } | { type: 'moved' }"],
    ['handle: Handle', 'handle: Handle, why?: string'],
  ];
  const apiOf = (modules: readonly string[]) => {
    const root = scratchFolder();
    const entryPoints = new Map<string, string>();
    for (const [index, text] of modules.entries()) {
      const file = join(root, `${index}.ts`);
      writeFileSync(file, text);
      entryPoints.set(`m${index}`, file);
    }
    return { root, entryPoints };
  };
  const breaks = apiBreaks(
    apiOf(changes.map(() => source)),
    apiOf(changes.map(([from = '', to = '']) => source.replace(from, to))),
  );
  const expected = changes.flatMap(([, , line], index) => (line ? [`m${index} ${line}`] : []));
  expect(new Set(breaks)).toEqual(new Set(expected));
});
