import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, extname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { errorMessage } from '@ml/runtime';
import type { Loader, OnLoadResult, Plugin } from 'esbuild';
import { SimUsageError } from '../../errors.ts';
import { isPureModule, realModule, realm } from './node-realm.ts';
import { currentOwner } from './node-scheduler.ts';
import { hasSlowFields, type Parts, splitBundle } from './shared-code.ts';
import { SCRIPT_NAME, Stacks } from './stacks.ts';

/** The globals that each process has of its own. All others are Node's. */
const OWN_GLOBALS = [
  'AbortSignal',
  'BroadcastChannel',
  'Date',
  'EventSource',
  'Intl',
  'Math',
  'Reflect',
  'WebSocket',
  'clearImmediate',
  'clearInterval',
  'clearTimeout',
  'console',
  'crypto',
  'fetch',
  'global',
  'globalThis',
  'performance',
  'process',
  'require',
  'setImmediate',
  'setInterval',
  'setTimeout',
] as const;

/** What the code around a program calls. */
export interface Hooks {
  /** Gets the exports of the program when its top level has run. */
  loaded(exports: Readonly<Record<string, unknown>>): void;
  /** Gets the options of `joinCluster()` before it runs, and its result after. */
  joining(options: unknown): void;
  joined(cluster: unknown): void;
}

/** A program with its dependencies, as one function of its globals. Each call has fresh module state. */
export interface Bundle {
  readonly path: string;
  readonly stacks: Stacks;
  /** The keys of `replace` that it imports. */
  readonly replaced: ReadonlySet<string>;
  run(
    globals: Readonly<Record<(typeof OWN_GLOBALS)[number], unknown>>,
    hooks: Hooks,
  ): Promise<void>;
}

const LOADERS: Readonly<Record<string, Loader>> = {
  '.js': 'js',
  '.mjs': 'js',
  '.cjs': 'js',
  '.ts': 'ts',
  '.mts': 'ts',
  '.cts': 'ts',
};
const CREATE_REQUIRE = /\b(?:const|let|var) require = [\w.]*createRequire\(import\.meta\.url\)/;
const KNOWS_ITS_PLACE = /import\.meta|__dirname|__filename|require\.main/;
const MAX_CACHED = 16;
const cache = new Map<string, { readonly bundle: Bundle; isFresh(): boolean }>();

/** Whether a file name is that of a JavaScript or TypeScript program. */
export function isProgramFile(name: string): boolean {
  return Object.hasOwn(LOADERS, extname(name));
}

/** The real path of a program. @throws {SimUsageError} if there is no such program */
export function programPath(file: string | URL): string {
  const text = String(file);
  const path = text.startsWith('file:') ? fileURLToPath(text) : resolve(text);
  if (!isProgramFile(path)) {
    const endings = Object.keys(LOADERS).join(', ');
    throw new SimUsageError(`${path} is not a program: name a file that ends in one of ${endings}`);
  }
  if (!existsSync(path)) {
    throw new SimUsageError(
      `there is no file ${path}; paths are relative to the working directory`,
    );
  }
  return realpathSync(path);
}

/**
 * Bundles a program. Node's modules, and those in `replace`, are left to the `require` of each process.
 * @param replace names of packages and absolute paths of files
 * @throws {SimUsageError} if it does not compile
 */
export async function bundleProgram(path: string, replace: readonly string[]): Promise<Bundle> {
  const key = JSON.stringify([path, replace]);
  const cached = cache.get(key);
  if (cached?.isFresh()) return cached.bundle;
  const replaced = new Set<string>();
  const { outputFiles, metafile } = await build(path, simulated(path, replace, replaced));
  const [map = '', code = ''] = outputFiles.map(({ text }) => text);
  const isPure = (input: string): boolean => {
    const name = /^outside:(.*)\.cjs$/.exec(input)?.[1] ?? '';
    // A process must notice that it imports async_hooks.
    return isPureModule(name) && name !== 'async_hooks' && !replace.includes(name);
  };
  const run = evaluate(splitBundle(code, metafile, isPure));
  const bundle = { path, replaced, run, stacks: new Stacks(code, map) };
  const files = Object.keys(metafile.inputs)
    .filter((file) => !file.includes('node_modules'))
    .map((file) => resolve(dirname(path), file));
  const versions = (): string =>
    files.map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs).join();
  const built = versions();
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(key, { bundle, isFresh: () => versions() === built });
  return bundle;
}

/** Evaluates the shared part, and returns the function that evaluates the other for one process. */
function evaluate({ shared, own }: Parts): Bundle['run'] {
  const ofProcess = `({ ${OWN_GLOBALS.join(', ')} }, __simulator) => (async () => {`;
  const source = `(function (globalThis, console) { 'use strict';\n${shared}; return ${ofProcess}\n${own}\n})(); })`;
  const consoles = new WeakMap<object, Console>();
  // The default logger is shared code, and writes to the console of whichever process is running.
  const console = Object.fromEntries(
    (['debug', 'info', 'log', 'warn', 'error'] as const).map((level) => [
      level,
      (...args: unknown[]) => consoles.get(currentOwner() ?? {})?.[level](...args),
    ]),
  );
  const global = Object.create(realm, { require: { value: realModule } });
  const run = runInThisContext(source, { filename: SCRIPT_NAME, lineOffset: -1 })(global, console);
  return (globals, hooks) => {
    consoles.set(currentOwner() ?? {}, Object(globals.console));
    return run(globals, hooks);
  };
}

async function build(path: string, plugin: Plugin) {
  const esbuild = await import('esbuild');
  const entry = JSON.stringify(`./${basename(path)}`);
  try {
    return await esbuild.build({
      stdin: {
        contents: `import * as program from ${entry}; __simulator.loaded(program);`,
        resolveDir: dirname(path),
      },
      absWorkingDir: dirname(path),
      outfile: 'bundle.js',
      bundle: true,
      write: false,
      metafile: true,
      sourcemap: 'external',
      sourcesContent: false,
      // Only this format allows top-level await.
      format: 'esm',
      platform: 'node',
      target: 'node20.19',
      supported: { 'dynamic-import': false },
      // A simulator that runs from its sources is in the repository, where the packages may not be built.
      conditions: ['module-sync', ...(import.meta.url.endsWith('.ts') ? ['@ml/source'] : [])],
      logLevel: 'silent',
      plugins: [plugin],
    });
  } catch (cause) {
    throw new SimUsageError(`${path} does not compile: ${errorMessage(cause)}`, { cause });
  }
}

function simulated(entry: string, replace: readonly string[], replaced: Set<string>): Plugin {
  const outside = (name: string): OnLoadResult => ({
    contents: `module.exports = (0, globalThis.require)(${JSON.stringify(name)});`,
  });
  // esbuild would take all of module.exports for the default export.
  const replacement = (name: string): OnLoadResult => {
    const text = JSON.stringify(`outside:${name}`);
    return {
      contents: `export * from ${text}; import all from ${text}; export default all.default ?? all;`,
    };
  };
  return {
    name: 'simulated',
    setup(build) {
      build.onResolve({ filter: /^[^./]/ }, ({ path, kind, namespace, resolveDir }) => {
        const name = path.replace(/^(node|outside):/, '');
        const isStub = path.startsWith('outside:');
        const isFake = replace.includes(name);
        if (isFake) replaced.add(name);
        if (isFake && !isStub && kind !== 'require-call')
          return { path: name, namespace: 'replacement' };
        // The ending makes the stub CommonJS, whatever the name ends in.
        if (isFake || isBuiltin(path))
          return { path: `${name}.cjs`, namespace: 'outside', pluginData: name };
        if (path !== '@ml/cluster' || namespace === 'observed') return undefined;
        return { path, namespace: 'observed', pluginData: resolveDir, suffix: `?${resolveDir}` };
      });
      // Packages such as Nest load optional peers on demand. As in Node, a missing one fails only when it is loaded.
      build.onResolve({ filter: /^[^./]/ }, async ({ path, kind, importer, resolveDir }) => {
        const isLazy = kind === 'dynamic-import' || kind === 'require-call';
        if (!isLazy || !importer.includes('node_modules')) return undefined;
        // Without an importer, so that this callback lets the lookup pass.
        const { errors } = await build.resolve(path, { kind, resolveDir });
        return errors.length > 0 ? { path, external: true } : undefined;
      });
      build.onLoad({ filter: /^/, namespace: 'outside' }, ({ pluginData }) => outside(pluginData));
      build.onLoad({ filter: /^/, namespace: 'replacement' }, ({ path }) => replacement(path));
      build.onLoad({ filter: /^/, namespace: 'observed' }, ({ pluginData }) => ({
        contents: OBSERVED_CLUSTER,
        resolveDir: pluginData,
      }));
      build.onLoad({ filter: /\.node$/, namespace: 'file' }, ({ path }) => outside(path));
      build.onLoad({ filter: /\.[cm]?[jt]s$/, namespace: 'file' }, async ({ path }) => {
        if (replace.includes(path)) return replacement(path);
        const source = readFileSync(path, 'utf8');
        const lowersFields = hasSlowFields(path, source);
        if (!lowersFields && !KNOWS_ITS_PLACE.test(source)) return undefined;
        const { code } = await build.esbuild.transform(source.replace(CREATE_REQUIRE, ''), {
          loader: LOADERS[extname(path)] ?? 'js',
          sourcefile: basename(path),
          sourcemap: 'inline',
          supported: { 'class-field': !lowersFields },
          define: placeOf(path, path === entry),
        });
        return { contents: code };
      });
    },
  };
}

/** The program's own `@ml/cluster`, of whatever release. The simulator only watches it join. */
const OBSERVED_CLUSTER = `
export * from '@ml/cluster';
import { joinCluster as join } from '@ml/cluster';
export async function joinCluster(...args) {
  __simulator.joining(args[0]);
  const cluster = await join(...args);
  __simulator.joined(cluster);
  return cluster;
}`;

/** What a module knows about its own file, which bundling would lose. */
function placeOf(path: string, isMain: boolean): Record<string, string> {
  const [filename, folder] = [JSON.stringify(path), JSON.stringify(dirname(path))];
  const url = pathToFileURL(path).href;
  return {
    'import.meta': JSON.stringify({ url, filename: path, dirname: dirname(path), main: isMain }),
    __filename: filename,
    __dirname: folder,
    'require.main': isMain ? 'module' : 'undefined',
  };
}
