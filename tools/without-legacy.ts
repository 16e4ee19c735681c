/**
 * Deletes every `legacy/` folder in a copy of the sources, and lists the files that break: `tsx tools/without-legacy.ts`.
 * Fails unless they are export files or listed below, and if `legacy/` defines a public name that is not deprecated.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import process from 'node:process';
import { entryPointsOf, packagesOf, ROOT } from './packaging/workspace.ts';

/** Each has one import: the bridges to older wire versions, and the reader of the first replay plans. */
const WIRING = ['packages/cluster/src/wiring/open-cluster.ts', 'apps/sim/src/swarm/replay.ts'];
/** Each defines a current API, and has one import that translates its deprecated arguments or adds its deprecated members. */
const ENTRY_POINTS = [
  'gossip/src/settings/config',
  'gossip/src/member/member-pool',
  'gossip/src/member/create-memberlist',
  'kv/src/create-kv',
  'ring/src/join/join-ring',
  'ring/src/reader/ring',
  'transport/src/sim/sim-network',
  'transport/src/tcp/node-tcp-transport',
].map((name) => `packages/${name}.ts`);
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
const RE_EXPORT = /^export (?:type )?(\{[^}]*\}|\*) from '(\.[^']+)';/gm;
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
  if (ENTRY_POINTS.includes(path)) return 'entry';
  if (WIRING.includes(path)) return 'wiring';
  return WITH_DEPRECATED_MEMBERS.includes(path) ? 'members' : 'BROKEN';
}

/** The names that a file declares and does not deprecate. One current overload makes a function current. */
function currentNamesIn(text: string): readonly string[] {
  const seen = new Set<string>();
  return [...text.matchAll(DECLARATION)].flatMap(({ 1: name = '', index }) => {
    const before = text.slice(0, index).trimEnd();
    const comment = before.endsWith('*/') ? before.slice(before.lastIndexOf('/**')) : '';
    const isImplementation = seen.has(name) && comment === '';
    seen.add(name);
    return isImplementation || comment.includes('@deprecated') ? [] : name;
  });
}

/** The current names that a file exports, and that are defined in `legacy/`. */
function misplacedIn(file: string): readonly string[] {
  const text = readFileSync(file, 'utf8');
  const forwarded = [...text.replace(COMMENT, '').matchAll(RE_EXPORT)].flatMap(
    ([, bindings = '', from = '']) =>
      misplacedIn(join(dirname(file), from)).filter(
        (name) => bindings === '*' || bindings.split(/\W+/).includes(name),
      ),
  );
  const isLegacy = relative(ROOT, file).split(sep).includes('legacy');
  return isLegacy ? [...currentNamesIn(text), ...forwarded] : forwarded;
}

for (const [specifier, file] of entryPointsOf(ROOT, '@ml/source')) {
  for (const name of misplacedIn(file)) {
    process.exitCode = 1;
    console.log(`BROKEN  ${specifier}: legacy/ defines ${name}; move it out, or deprecate it`);
  }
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
  const path = relative(copy, file).replaceAll(sep, '/');
  const kind = kindOf(path, code, missing);
  if (kind === 'BROKEN') process.exitCode = 1;
  console.log(`${kind.padEnd(8)}${path}: ${[...new Set(missing)].join(', ')}`);
}
rmSync(copy, { recursive: true });
