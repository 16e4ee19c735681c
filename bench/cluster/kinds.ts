import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildGo } from '../lib/go-peer.ts';

const run = promisify(execFile);
const BENCH = join(import.meta.dirname, '..');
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
  const nodes = buildGo('cluster');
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
