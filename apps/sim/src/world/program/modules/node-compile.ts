import { readFileSync, statSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { extname, join } from 'node:path';
import { Script } from 'node:vm';
import { errorMessage } from '@ml/runtime';
import { IMPORT_CALL, type ModuleShape, rewriteImportCalls, rewriteModule } from './esm-syntax.ts';
import { isOurs, packageOf } from './node-packages.ts';
import { rewriteCached } from './node-rewrite-cache.ts';
import { type Transpiled, transpile } from './node-typescript.ts';

/** A file, compiled once for all processes. Its script evaluates to a function. */
export interface Compiled {
  readonly path: string;
  readonly script: Script;
  /** Undefined for CommonJS. */
  readonly shape: ModuleShape | undefined;
  readonly isTypeScript: boolean;
  /** The source as it was read. */
  readonly source: string;
  readonly sourceMap: SourceMap | undefined;
  /** Changes when the file does. */
  readonly version: string;
}

const MAX_CACHED = 20_000;
const cache = new Map<string, Compiled>();

/** Tells whether a file has changed. */
export function versionOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return `${stats?.mtimeMs} ${stats?.size}`;
}

/** Compiles a JavaScript or TypeScript file. @throws {SyntaxError} */
export function compileFile(path: string): Compiled {
  const version = versionOf(path);
  const cached = cache.get(path);
  if (cached?.version === version) return cached;
  const compiled = { ...compileText(path, readFileSync(path, 'utf8')), version };
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(path, compiled);
  return compiled;
}

/** Compiles code as if it were in that file. @throws {SyntaxError} */
export function compileText(path: string, source: string): Compiled {
  const isTypeScript = /\.[cm]?tsx?$/.test(path);
  const code = source.replace(/^\uFEFF/, '').replace(/^#!/, '//');
  const formats = formatsOf(path, isTypeScript && /\bimport\.meta\b/.test(code));
  // Transpiling also covers JSX, and syntax that is newer than this version of Node.
  const attempts = (isTypeScript ? [true] : [false, true]).flatMap((transpiles) =>
    formats.map((format) => ({ format, transpiles })),
  );
  let failure: unknown;
  for (const { format, transpiles } of attempts) {
    try {
      // esbuild would also turn an ES module into CommonJS, which Node does not.
      const keepsFormat = !isTypeScript && extname(path) !== '.jsx';
      const plain: Transpiled = transpiles
        ? transpile(path, code, { format: keepsFormat ? 'esm' : format, keepsNames: !isOurs(path) })
        : { code };
      const { text, shape } = wrap(path, plain.code, format, isTypeScript);
      const script = new Script(text, { filename: path, lineOffset: -1 });
      const sourceMap = plain.map === undefined ? undefined : new SourceMap(JSON.parse(plain.map));
      return { path, script, shape, isTypeScript, source, sourceMap, version: '' };
    } catch (error) {
      failure = error;
    }
  }
  throw new SyntaxError(`${path}: ${errorMessage(failure)}`, { cause: failure });
}

/** As Node decides: by the extension, then by `package.json`, then by trying CommonJS first. */
function formatsOf(path: string, needsModule: boolean): readonly ('cjs' | 'esm')[] {
  const extension = extname(path);
  if (extension.startsWith('.c')) return ['cjs'];
  if (extension === '.js' && packageOf(path)?.type === 'commonjs') return ['cjs'];
  const isModule = needsModule || extension.startsWith('.m') || packageOf(path)?.type === 'module';
  return isModule ? ['esm'] : ['cjs', 'esm'];
}

function wrap(path: string, code: string, format: 'cjs' | 'esm', isTypeScript: boolean) {
  if (format === 'cjs') {
    const parameters = `exports, require, module, __filename, __dirname, ${IMPORT_CALL}`;
    return {
      text: `(function (${parameters}) {\n${rewriteImportCalls(code)}\n})`,
      shape: undefined,
    };
  }
  const folder = cacheFolderOf(path);
  const { text, shape } =
    folder === undefined ? rewriteModule(code) : rewriteCached(folder, path, code);
  // Bundlers let TypeScript mix both module systems.
  return { text: `(${isTypeScript ? 'require, __filename, __dirname' : ''}) => ${text}`, shape };
}

/** Only packages are cached, in their `node_modules`: whoever can write there can change their code anyway. */
function cacheFolderOf(path: string): string | undefined {
  const project =
    /^(.*?[/\\])node_modules[/\\]/.exec(path)?.[1] ??
    (isOurs(path) ? packageOf(path)?.folder : undefined);
  return project === undefined ? undefined : join(project, 'node_modules/.cache/ml-sim');
}
