import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { errorMessage, isRecord } from '@ml/runtime';
import { printable } from '../../contract/printable.ts';
import type { JsonValue } from '../../contract/schema/values.ts';
import { parseExactJson } from '../../http/api/value-input.ts';
import { ApiError } from './api-client.ts';
import { json, lines } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

export const kvExport: Verb = {
  name: 'kv export',
  args: '[prefix]',
  summary: 'Print the JSON values as one object',
  details: ['ml-server kv export flags/ > flags.json'],
  run: async ({ api, terminal, args: [prefix] }) => {
    const values = await api.get<readonly JsonValue[]>('/kv', { prefix });
    terminal.write(json(Object.fromEntries(values.map(({ key, value }) => [key, value]))));
    return exitCodes.done;
  },
};

export const kvImport: Verb = {
  name: 'kv import',
  args: '<file>',
  summary: 'Set the values in a JSON object',
  details: [
    'The file is an object of keys and values, as kv export prints it.',
    'With - it is standard input. Keys that it lacks stay as they are.',
  ],
  run: async ({ api, terminal, args: [path = ''], options }) => {
    const entries = await entriesIn(path);
    for (const [done, [key, value]] of entries.entries()) {
      try {
        await api.put(`/kv/${encodeURIComponent(key)}`, JSON.stringify(value));
      } catch (error) {
        const stopped = `The import stopped at ${JSON.stringify(key)}, after ${done} of ${entries.length} values. It can be repeated.`;
        throw new ApiError(`${errorMessage(error)}\n${printable(stopped)}`, { cause: error });
      }
    }
    const written = entries.length;
    terminal.write(
      options.json ? json({ written }) : lines([`Values written here, spreading: ${written}`]),
    );
    return exitCodes.done;
  },
};

/** @throws {ApiError} */
async function entriesIn(path: string): Promise<readonly [string, unknown][]> {
  let text = '';
  try {
    const bytes = await (path === '-' ? buffer(process.stdin) : readFile(path));
    // Windows PowerShell redirects output as UTF-16, with a byte order mark.
    const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (text.trim() === '') throw new TypeError('it is empty');
    const values = parseExactJson(text);
    if (isRecord(values) && !Array.isArray(values)) return Object.entries(values);
    throw new TypeError('it is not an object');
  } catch (cause) {
    const reason = errorMessage(cause).replace(
      /at position (\d+).*$/,
      (_, position) => `in line ${text.slice(0, Number(position)).split('\n').length}`,
    );
    const fault = printable(`${path} cannot be imported: ${reason}`);
    throw new ApiError(`${fault}\nUse JSON in UTF-8, such as {"flags/dark-mode": true}.`, {
      cause,
    });
  }
}
