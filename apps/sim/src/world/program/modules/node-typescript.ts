import { extname } from 'node:path';
import type * as Esbuild from 'esbuild';
import type * as Tsconfig from 'get-tsconfig';
import type * as Oxc from 'oxc-transform';
import { realRequire as require } from '../node-realm.ts';
import { dependencyOf } from './node-packages.ts';

/** JavaScript, and its source map as JSON. */
export interface Transpiled {
  readonly code: string;
  readonly map?: string;
}

type CompilerOptions = Tsconfig.TsConfigJson.CompilerOptions;

/** The functions that decorated code calls, with the semantics of TypeScript's `experimentalDecorators`. One line. */
const DECORATOR_HELPERS = `const babelHelpers = {
  decorateMetadata: (key, value) => Reflect.metadata?.(key, value),
  decorateParam: (index, decorator) => (target, key) => void decorator(target, key, index),
  decorate(decorators, target, key, descriptor) {
    const isClass = key === undefined;
    let result = isClass ? target : descriptor === null ? Object.getOwnPropertyDescriptor(target, key) : descriptor;
    for (const each of decorators.toReversed()) result = (isClass ? each?.(result) : each?.(target, key, result)) || result;
    if (!isClass && result) Object.defineProperty(target, key, result);
    return result;
  },
};`.replaceAll(/\n */g, ' ');

const tsconfigs = new Map<string, unknown>();

/** Forgets what was read, because a test may have written another project since. */
export function forgetTsconfigs(): void {
  tsconfigs.clear();
}

/** The files that the `paths` and `baseUrl` of a file's `tsconfig.json` offer for a specifier. */
export function aliasesOf(specifier: string, importer: string): readonly string[] {
  const tsconfig = tsconfigOf(importer);
  if (tsconfig === null) return [];
  const { createPathsMatcher }: typeof Tsconfig = require('get-tsconfig');
  return createPathsMatcher(tsconfig)?.(specifier) ?? [];
}

/** Compiles a file to JavaScript for Node 26, with the options of its `tsconfig.json`. */
export function transpile(
  path: string,
  source: string,
  { format, keepsNames }: { readonly format: 'cjs' | 'esm'; readonly keepsNames: boolean },
): Transpiled {
  const { transformSync }: typeof Esbuild = require('esbuild');
  const options = tsconfigOf(path)?.config.compilerOptions ?? {};
  const language = /\.[cm]?(tsx?)$/.exec(path)?.[1] ?? (extname(path) === '.jsx' ? 'jsx' : 'js');
  const hasMetadata =
    options.experimentalDecorators &&
    options.emitDecoratorMetadata &&
    language.startsWith('ts') &&
    source.includes('@');
  const { code, map } = transformSync(hasMetadata ? withMetadata(path, source, options) : source, {
    loader: language as Esbuild.Loader, // one of the four above
    sourcefile: path,
    sourcemap: 'external',
    sourcesContent: false,
    target: 'node26',
    platform: 'node',
    keepNames: keepsNames,
    tsconfigRaw: JSON.stringify({ compilerOptions: options }),
    ...(format === 'cjs' && { format }),
    ...(hasMetadata && { banner: DECORATOR_HELPERS }),
    logLevel: 'silent',
  });
  return { code, map };
}

/** esbuild cannot emit the types of decorated members, by which NestJS and TypeORM inject. Oxc can. */
function withMetadata(path: string, source: string, options: CompilerOptions): string {
  const { transformSync }: typeof Oxc = require('oxc-transform');
  const isModern = /^es(202[2-9]|20[3-9]\d|next)$/i.test(options.target ?? '');
  const assignsFields = !(options.useDefineForClassFields ?? isModern);
  const { code, map, errors } = transformSync(path, source, {
    sourcemap: true,
    jsx: 'preserve',
    helpers: { mode: 'External' as Oxc.HelperMode }, // a const enum
    decorator: { legacy: true, emitDecoratorMetadata: true },
    assumptions: { setPublicClassFields: assignsFields },
    typescript: {
      onlyRemoveTypeImports: options.verbatimModuleSyntax ?? false,
      removeClassFieldsWithoutInitializer: assignsFields,
    },
  });
  const error = errors.find(({ severity }) => String(severity) === 'Error');
  if (error !== undefined) throw new SyntaxError(error.codeframe ?? error.message);
  const inline = Buffer.from(JSON.stringify(map)).toString('base64');
  return `${code}\n//# ${'sourceMappingURL'}=data:application/json;base64,${inline}`;
}

function tsconfigOf(path: string): Tsconfig.TsConfigResult | null {
  if (dependencyOf(path) !== undefined) return null;
  const { getTsconfig }: typeof Tsconfig = require('get-tsconfig');
  return getTsconfig(path, 'tsconfig.json', tsconfigs);
}
