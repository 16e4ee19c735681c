import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const BENCH = join(import.meta.dirname, '..');
const OUTPUT = join(BENCH, '.build/cluster');
/** Where `tsconfig.json` puts our program: there it finds the dependencies of the server. */
const OURS = join(BENCH, '../apps/server/node_modules/.cache/cluster-bench');

/** How to start a program with nodes of one kind. */
export type Kind = readonly string[];

/** The two sides of every pair. */
export interface Kinds {
  readonly go: Kind;
  readonly ours: Kind;
}

/** Builds both programs: Go's from its pinned modules, ours on top of the packages' production builds. */
export async function buildKinds(): Promise<Kinds> {
  await mkdir(OUTPUT, { recursive: true });
  const goDirectory = join(BENCH, 'go');
  const nodes = join(OUTPUT, 'go-nodes');
  await run('go', ['build', '-trimpath', '-o', nodes, './cluster'], { cwd: goDirectory });
  const compiler = join(BENCH, 'node_modules/typescript/bin/tsc');
  await run(process.execPath, [compiler, '-p', import.meta.dirname]);
  await writeFile(join(OURS, 'package.json'), '{ "type": "module" }\n');
  return { go: [nodes], ours: [process.execPath, join(OURS, 'bench/cluster/node-program.js')] };
}

/** What was compared: machine, runtimes and versions. */
export async function describeVersions(): Promise<{
  readonly go: string;
  readonly dskit: string;
  readonly memberlist: string;
}> {
  const cwd = join(BENCH, 'go');
  const line = async (command: string, args: readonly string[]): Promise<string> =>
    (await run(command, args, { cwd })).stdout.trim();
  const module = (path: string): Promise<string> =>
    line('go', [
      'list',
      '-m',
      '-f',
      '{{with .Replace}}{{.Path}} {{.Version}}{{else}}{{.Path}} {{.Version}}{{end}}',
      path,
    ]);
  return {
    go: await line('go', ['env', 'GOVERSION']),
    dskit: await module('github.com/grafana/dskit'),
    memberlist: await module('github.com/hashicorp/memberlist'),
  };
}
