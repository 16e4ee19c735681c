import type * as Lexer from 'cjs-module-lexer';
import { realRequire as require } from '../node-realm.ts';

/** How to get from one file to the next. */
export interface Files {
  read(path: string): string;
  /** Undefined for anything but a file of code. */
  resolve(specifier: string, importer: string): string | undefined;
}

const MAX_CACHED = 1000;
/** By source. */
const cache = new Map<string, Lexer.Exports>();

/** The names that an ES module can import from a CommonJS file. Node finds them with this lexer, without running the file. */
export function exportedNames(path: string, files: Files): ReadonlySet<string> {
  const names = new Set<string>();
  const reached = new Set([path]);
  for (const file of reached) {
    const { exports, reexports } = lexed(files.read(file));
    for (const name of exports) names.add(name);
    for (const next of reexports.flatMap((specifier) => files.resolve(specifier, file) ?? []))
      reached.add(next);
  }
  return names;
}

function lexed(source: string): Lexer.Exports {
  const { parse }: typeof Lexer = require('cjs-module-lexer');
  let found = cache.get(source);
  try {
    found ??= parse(source);
  } catch {
    // As in Node, a file that the lexer cannot read has no names.
    found = { exports: [], reexports: [] };
  }
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(source, found);
  return found;
}
