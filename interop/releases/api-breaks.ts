import { sep } from 'node:path';

import ts from '@typescript/typescript6';

import { INTEROP_DIR } from '../harness/paths.ts';
import { type Findings, type Flow, TypeComparison } from './type-comparison.ts';

/** One version of the packages. */
export interface Api {
  /** The folder that holds all its files. */
  readonly root: string;
  /** A source or declaration file for each specifier that programs import. */
  readonly entryPoints: ReadonlyMap<string, string>;
}

/** A name that both versions export from the same subpath. */
interface Export {
  readonly path: string;
  readonly old: ts.Symbol;
  readonly now: ts.Symbol;
}

/**
 * A type that the packages return may gain required members, because programs only pass such values along. These are
 * the exceptions: programs implement them.
 */
const EXTENSION_POINTS = /^(Codec|KvClient|Logger|Registerer|Resolver|Runtime|Transport)$/;

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  target: ts.ScriptTarget.ESNext,
  lib: ['lib.esnext.d.ts'],
  module: ts.ModuleKind.NodeNext,
  types: ['node'],
  typeRoots: [`${INTEROP_DIR}/node_modules/@types`],
};

/** Lists the changes that can break a program written against `released`, one line each. */
export function apiBreaks(released: Api, current: Api): readonly string[] {
  const program = load(released, current);
  const breaks: string[] = [];
  const kept: Export[] = [];
  for (const [specifier, oldFile] of released.entryPoints) {
    const file = current.entryPoints.get(specifier);
    if (file === undefined) {
      breaks.push(`${specifier}: subpath removed`);
      continue;
    }
    const exported = exportsOf(program, file);
    for (const [name, old] of exportsOf(program, oldFile)) {
      const path = `${specifier} ${name}`;
      const now = exported.get(name);
      if (now === undefined) breaks.push(`${path}: export removed`);
      else if (isValue(old) && !isValue(now)) breaks.push(`${path}: no longer a value`);
      else if (isType(old) && !isType(now)) breaks.push(`${path}: no longer a type`);
      else kept.push({ path, old, now });
    }
  }
  return [...new Set([...breaks, ...typeBreaks(program.getTypeChecker(), kept)])];
}

/** Compares the values, then each exported type in the directions in which those values use it. */
function typeBreaks(checker: ts.TypeChecker, kept: readonly Export[]): readonly string[] {
  const types = kept.filter(({ old }) => isType(old));
  const comparison = new TypeComparison(checker, new Map(types.map(({ old, now }) => [old, now])));
  const used = { in: new Set<ts.Symbol>(), out: new Set<ts.Symbol>() };
  const found: { readonly owner: ts.Symbol; readonly findings: Findings }[] = [];

  function record(owner: ts.Symbol, findings: Findings): void {
    found.push({ owner, findings });
    for (const finding of findings) if (finding.type === 'use') use(finding.symbol, finding.flow);
  }
  function use(symbol: ts.Symbol, flow: Flow): void {
    if (used[flow].has(symbol)) return;
    used[flow].add(symbol);
    for (const { path, old, now } of types.filter(({ old }) => old === symbol)) {
      record(old, comparison.declarations(old, now, { path, flow }));
    }
  }

  for (const { path, old, now } of kept) {
    if (isValue(old)) record(old, comparison.values(old, now, { path, flow: 'out' }));
  }
  for (const { old } of types) if (!used.in.has(old)) use(old, 'out');

  return found.flatMap(({ owner, findings }) => {
    const mayGrow = !isValue(owner) && used.out.has(owner) && !EXTENSION_POINTS.test(owner.name);
    return findings.flatMap((finding) =>
      finding.type === 'use' || (finding.type === 'growth' && mayGrow) ? [] : [finding.text],
    );
  });
}

/** Loads both versions. Default resolution merges packages that have the same name and version. */
function load(released: Api, current: Api): ts.Program {
  const host = ts.createCompilerHost(OPTIONS);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const cache = ts.createModuleResolutionCache(current.root, (name) => name, OPTIONS);
  host.resolveModuleNameLiterals = (literals, importer) =>
    literals.map(({ text }) => {
      const { entryPoints } = importer.startsWith(released.root + sep) ? released : current;
      const file = entryPoints.get(text);
      return file === undefined
        ? ts.resolveModuleName(text, importer, OPTIONS, host, cache)
        : { resolvedModule: { resolvedFileName: file, extension: ts.Extension.Ts } };
    });
  const files = [...released.entryPoints.values(), ...current.entryPoints.values()];
  return ts.createProgram(files, OPTIONS, host);
}

function exportsOf(program: ts.Program, file: string): ReadonlyMap<string, ts.Symbol> {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new TypeError(`${file} is missing or exports nothing`);
  return new Map(
    checker
      .getExportsOfModule(module)
      .map((symbol) => [
        symbol.name,
        symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
      ]),
  );
}

const isValue = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Value) !== 0;
const isType = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Type) !== 0;
