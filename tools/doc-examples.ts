/**
 * Checks the doc comments of the main calls: `tsx tools/doc-examples.ts`. Needs a build.
 * Each overload that is not deprecated must have an `@example`, which must compile as a module of strict TypeScript.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import ts from 'typescript';
import { entryPointsOf, ROOT } from './packaging/workspace.ts';

/** By their declaration file, which is what an editor reads. */
const MAIN_CALLS: Readonly<Record<string, readonly string[]>> = {
  'cluster/dist/wiring/node-join-cluster': ['joinCluster'],
  'gossip/dist/member/node-join-memberlist': ['joinMemberlist'],
  'kv/dist/node-join-kv': ['joinKv'],
  'kv/dist/gossip/memberlist-kv': ['values', 'counter', 'leave', 'shutdown'],
  'ring/dist/join/join-ring': ['joinRing'],
  'ring/dist/join/join-types': ['owner', 'runPerKey'],
};

const faults: string[] = [];
/** By the path of a file that exists only for the compiler. */
const examples = new Map<string, string>();
for (const [file, names] of Object.entries(MAIN_CALLS)) {
  const text = readFileSync(join(ROOT, 'packages', `${file}.d.ts`), 'utf8');
  for (const name of names) {
    const comments = commentsOf(name, text).filter((comment) => !comment.includes('@deprecated'));
    if (comments.length === 0) faults.push(`${file} does not declare ${name}()`);
    for (const [at, comment] of comments.entries()) {
      const code = /@example.*?```ts(.*?)```/s.exec(comment)?.[1]?.replace(/^\s*\* ?/gm, '');
      if (code === undefined) faults.push(`overload ${at + 1} of ${name}() has no @example`);
      else examples.set(join(ROOT, 'tools', `example-of-${name}-${at + 1}.mts`), code);
    }
  }
}
faults.push(...compilerErrors());
console.log(faults.join('\n') || `${examples.size} examples compile`);
process.exitCode = Number(faults.length > 0);

/** The doc comment of each overload, or `''` if one has none. */
function commentsOf(name: string, text: string): readonly string[] {
  const declaration = new RegExp(`^ *(?:export declare function )?${name}[<(]`, 'gm');
  return [...text.matchAll(declaration)].map(({ index }) => {
    const before = text.slice(0, index).trimEnd();
    return before.endsWith('*/') ? before.slice(before.lastIndexOf('/**')) : '';
  });
}

function compilerErrors(): readonly string[] {
  const options: ts.CompilerOptions = {
    strict: true,
    skipLibCheck: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    types: ['node'],
    paths: Object.fromEntries(
      [...entryPointsOf(ROOT, 'types')].map(([name, file]) => [name, [file]]),
    ),
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => examples.get(resolve(file)) ?? ts.sys.readFile(file);
  const program = ts.createProgram([...examples.keys()], options, host);
  return ts.getPreEmitDiagnostics(program).map((error) => ts.formatDiagnostic(error, host));
}
