/**
 * Deletes every `legacy/` folder in a copy of the sources, and lists the files that break: `tsx tools/without-legacy.ts`.
 * Fails unless they are export files, the wiring, or the simulator's classes with deprecated members.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import process from 'node:process';
import { packagesOf, ROOT } from './packaging/workspace.ts';

/** Each has one import: the bridges to older wire versions, and the reader of the first replay plans. */
const WIRING = ['packages/cluster/src/wiring/open-cluster.ts', 'apps/sim/src/swarm/replay.ts'];
/**
 * Their public types have members of the first release, from `first-release.ts`. Subclasses cannot serve those: programs also
 * reach the base classes through callbacks and options, and would no longer compile.
 */
const WITH_DEPRECATED_MEMBERS = [
  'scenario/scenario',
  ...['cluster', 'member', 'options', 'process', 'specs', 'world'].map(
    (name) => `world/servers/${name}`,
  ),
].map((name) => `apps/sim/src/${name}.ts`);
const DECLARATION = /^export (?:async |abstract )?(?:function|class|const|interface|type) (\w+)/gm;
const IMPORT_OR_EXPORT = /^(?:import|export) (?:type )?(\{[^}]*\}|[\w* ]+) from '([^']+)';/gm;
const COMMENT = /\/\*.*?\*\/|^\s*\/\/[^\n]*/gms;

function sourcesIn(folder: string): readonly string[] {
  const files = existsSync(folder)
    ? readdirSync(folder, { recursive: true, encoding: 'utf8' })
    : [];
  return files.filter((file) => /\.tsx?$/.test(file)).map((file) => join(folder, file));
}

function namesIn(folder: string): ReadonlySet<string> {
  const texts = sourcesIn(folder).map((file) => readFileSync(file, 'utf8'));
  return new Set(
    texts.flatMap((text) => [...text.matchAll(DECLARATION)].map(([, name = '']) => name)),
  );
}

/** The files and the names of other packages that a file needs, and that are gone. */
function missingIn(file: string, code: string): readonly string[] {
  return [...code.matchAll(IMPORT_OR_EXPORT)].flatMap(([, bindings = '', from = '']) => {
    if (from.startsWith('.')) return existsSync(join(dirname(file), from)) ? [] : from;
    const gone = deletedNames.get(from.split('/', 2).join('/'));
    return bindings.split(/\W+/).filter((name) => gone?.has(name));
  });
}

function kindOf(path: string, code: string, missing: readonly string[]): string {
  if (code.replace(IMPORT_OR_EXPORT, '').trim() === '') return 'exports';
  if (missing.length > 1) return 'BROKEN';
  if (WIRING.includes(path)) return 'wiring';
  return WITH_DEPRECATED_MEMBERS.includes(path) ? 'members' : 'BROKEN';
}

const copy = mkdtempSync(join(tmpdir(), 'without-legacy-'));
/** By package. */
const deletedNames = new Map<string, ReadonlySet<string>>();
for (const { folder, manifest } of packagesOf(ROOT)) {
  const src = join(copy, relative(ROOT, folder), 'src');
  cpSync(join(folder, 'src'), src, { recursive: true });
  const names = namesIn(join(src, 'legacy'));
  rmSync(join(src, 'legacy'), { recursive: true, force: true });
  const kept = namesIn(src);
  deletedNames.set(manifest.name, new Set([...names].filter((name) => !kept.has(name))));
}
for (const file of sourcesIn(copy)) {
  const code = readFileSync(file, 'utf8').replace(COMMENT, '');
  const missing = missingIn(file, code);
  if (missing.length === 0) continue;
  const path = relative(copy, file);
  const kind = kindOf(path, code, missing);
  if (kind === 'BROKEN') process.exitCode = 1;
  console.log(`${kind.padEnd(8)}${path}: ${[...new Set(missing)].join(', ')}`);
}
rmSync(copy, { recursive: true });
