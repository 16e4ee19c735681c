import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

/** Writes files into a folder that has this package's dependencies, until the test ends. Returns the path of the first. */
export function programFiles(files: Readonly<Record<string, string>>): string {
  // A module knows itself by its real path, and the temporary folder of macOS is behind a symlink.
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'ml-program-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const modules = fileURLToPath(new URL('../../node_modules', import.meta.url));
  // On Windows, only a junction needs no privilege. Other systems ignore the type.
  symlinkSync(modules, join(folder, 'node_modules'), 'junction');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0] ?? '');
}

/** A program of one file that keeps running. */
export function program(source: string): string {
  return programFiles({ 'app.mjs': `${source}\nsetInterval(() => {}, 2 ** 30);` });
}

/** A service that answers with its name, and exports `get` to ask another one. It shuts down on SIGTERM. */
export const SERVICE = `
  import { createServer } from 'node:http';
  import { lookup } from 'node:dns/promises';
  const { HOSTNAME, VERSION = '' } = process.env;
  const server = createServer((request, response) => response.end(HOSTNAME + VERSION)).listen(80);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
  export const get = (host) =>
    fetch('http://' + host, { signal: AbortSignal.timeout(3000) })
      .then((response) => response.text(), (error) => error.cause?.code ?? error.name);
  export const resolve = (name) =>
    lookup(name, { all: true }).then((all) => all.map(({ address }) => address), ({ code }) => code);
  export const now = () => Date.now();
`;
