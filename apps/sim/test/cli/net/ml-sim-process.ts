import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

const MAIN = fileURLToPath(new URL('../../../src/main.ts', import.meta.url));
const ROOT = fileURLToPath(new URL('../../../../../package.json', import.meta.url));

/** The program as a process of its own, from its sources. */
export function start(argv: readonly string[]): ChildProcessWithoutNullStreams {
  const loader = pathToFileURL(createRequire(ROOT).resolve('tsx')).href;
  return spawn(process.execPath, ['--conditions=@ml/source', '--import', loader, MAIN, ...argv]);
}
