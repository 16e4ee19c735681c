import type { StoreEntry, StoreValue } from '../../contract/schema/store.ts';
import { byteSize, relative } from '../../contract/time.ts';
import { json, lines, table } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

/** How often `kv watch` polls for a new version. */
const WATCH_MS = 1000;

export const kvList: Verb = {
  name: 'kv list',
  args: '[prefix]',
  summary: 'List the keys of the store',
  run: async ({ api, terminal, args, options }) => {
    const [prefix = ''] = args;
    const keys = await api.get<readonly StoreEntry[]>('/store');
    const found = keys.filter(({ key }) => key.startsWith(prefix));
    const rows = found.map(({ key, codec, version, bytes, changed, deleted }) => [
      key,
      deleted ? 'deleted' : codec,
      String(version),
      byteSize(bytes),
      changed === undefined ? '' : relative(changed, Date.now()),
    ]);
    const header = ['KEY', 'CODEC', 'VERSION', 'SIZE', 'CHANGED'];
    terminal.write(options.json ? json(found) : table([header, ...rows]));
    return exitCodes.done;
  },
};

export const kvGet: Verb = {
  name: 'kv get',
  args: '<key>',
  summary: 'Print a value as JSON',
  run: async ({ api, terminal, args, options }) => {
    const found = await api.get<StoreValue>(pathOf(args));
    terminal.write(json(options.json ? found : shownOf(found)));
    return exitCodes.done;
  },
};

export const kvWatch: Verb = {
  name: 'kv watch',
  args: '<key>',
  summary: 'Print a value after each change',
  run: async ({ api, terminal, args, options }) => {
    let version = 0;
    do {
      const found = await api.get<StoreValue>(pathOf(args));
      if (found.version === version) continue;
      version = found.version;
      terminal.write(lines([JSON.stringify(options.json ? found : shownOf(found))]));
    } while (await terminal.wait(WATCH_MS));
    return exitCodes.done;
  },
};

export const kvDelete: Verb = {
  name: 'kv delete',
  args: '<key>',
  summary: 'Delete a key for all members',
  options: ['force'],
  run: async ({ api, terminal, args, options }) => {
    const [key = ''] = args;
    const query = options.force ? `?confirm=${encodeURIComponent(key)}` : '';
    const deleted = await api.delete<StoreEntry>(pathOf(args) + query);
    terminal.write(
      options.json ? json(deleted) : lines([`Deleted here, spreading: ${deleted.key}`]),
    );
    return exitCodes.done;
  },
};

function pathOf([key = '']: readonly string[]): string {
  return `/store/${encodeURIComponent(key)}`;
}

/** What there is to print of a value that the node cannot decode: where to get its bytes. */
function shownOf({ value, download }: StoreValue): unknown {
  return value ?? { download };
}
