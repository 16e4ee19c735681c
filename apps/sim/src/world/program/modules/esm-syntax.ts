import {
  type AnyNode,
  type ExportDefaultDeclaration,
  type Identifier,
  type Literal,
  type Pattern,
  type Program,
  parse,
} from 'acorn';
import { ancestor, simple } from 'acorn-walk';

/** A name that another module exports. `*` is its namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name: string;
}

/** What an ES module imports and exports. */
export interface ModuleShape {
  /** The specifiers of its dependencies, in the order in which they are evaluated. */
  readonly requests: readonly string[];
  /** Those of them that it imports `with { type: 'json' }`. */
  readonly jsonRequests: ReadonlySet<string>;
  /** In the order of the setters that its code passes to `bind`. */
  readonly imports: readonly Imported[];
  /** By exported name: the index of a getter that its code passes to `bind`, or another module's export. */
  readonly exports: ReadonlyMap<string, number | Imported>;
  /** The specifiers of `export * from`. */
  readonly stars: readonly string[];
  /** The getters of the variables that are assigned to after their declaration. */
  readonly reassigned: ReadonlySet<number>;
  /** Whether it has a top-level `await`. */
  readonly isAsync: boolean;
  /** Whether it calls a global timer, clock or source of randomness. */
  readonly callsAmbient?: boolean;
}

/** Replaces the text between two offsets. */
type Edit = readonly [start: number, end: number, text: string];

/** The variable of a default export that has no name. */
export const DEFAULT_EXPORT = '__default';
/** Stands for `import` in `import()`, and is as long, so columns stay right. */
export const IMPORT_CALL = '__load';

/** This file. Cached results are valid only for its present content. */
export const REWRITER_URL: string = import.meta.url;

const OPTIONS = { ecmaVersion: 'latest', preserveParens: true } as const;
const AMBIENT = /\b(set(Timeout|Interval|Immediate)|Date\.now|Math\.random)$/;

/** CommonJS code whose `import()` calls go to the loader. */
export function rewriteImportCalls(code: string): string {
  if (!/\bimport\s*\(/.test(code)) return code;
  const edits: Edit[] = [];
  simple(parse(code, { ...OPTIONS, allowReturnOutsideFunction: true }), {
    ImportExpression: ({ start }) => edits.push([start, start + IMPORT_CALL.length, IMPORT_CALL]),
  });
  return edited(code, edits);
}

/**
 * Rewrites an ES module as a generator function, which can be evaluated once in each realm. Node's `vm.SourceTextModule`
 * would need a command-line flag. As in SystemJS, an import is a local variable that the exporter updates. The first step
 * of the generator only hoists the functions. The function has one line before the first of `code`.
 * @throws {SyntaxError}
 */
export function rewriteModule(code: string): { text: string; shape: ModuleShape } {
  const program = parse(code, { ...OPTIONS, sourceType: 'module' });
  const declared = new Declarations(code, program);
  const { edits, locals, imports } = declared;
  const reassigned = new Set<number>();
  let isAsync = false;
  let callsAmbient = false;
  const awaits = (parents: readonly AnyNode[]): void => {
    isAsync ||= !parents.some(({ type }) => type.includes('Function'));
  };
  // A variable that shadows an export causes a needless update, which is harmless.
  const assigns = ({ start, end }: AnyNode, target: AnyNode): void => {
    for (const index of declared.exportedAmong(namesIn(target))) {
      reassigned.add(index);
      edits.push([start, start, ` __module.changed(${index}, `], [end, end, ')']);
    }
  };
  ancestor(program, {
    AssignmentExpression: (node) => assigns(node, node.left),
    UpdateExpression: (node) => assigns(node, node.argument),
    AwaitExpression: (_node, _state, parents) => awaits(parents),
    ForOfStatement: (node, _state, parents) => node.await && awaits(parents),
    VariableDeclaration: ({ kind }, _state, parents) => kind === 'await using' && awaits(parents),
    CallExpression: ({ callee }) => {
      callsAmbient ||= AMBIENT.test(code.slice(callee.start, callee.end));
    },
    ImportExpression: ({ start }) => edits.push([start, start + IMPORT_CALL.length, IMPORT_CALL]),
    MetaProperty: ({ meta, start, end }) =>
      meta.name === 'import' && edits.push([start, end, '__meta']),
  });
  declared.endStatements();
  const variables = [...imports.keys()];
  const head = [
    `${isAsync ? 'async ' : ''}function* (__module, __meta, ${IMPORT_CALL}) { 'use strict';`,
    ...variables.map((name) => `var ${name};`),
    `__module.bind([${locals.map((name) => `() => ${name}`)}],`,
    `[${variables.map((name) => `(__value) => { ${name} = __value; }`)}]); yield;`,
  ];
  const { exports, stars, requests, jsonRequests } = declared;
  return {
    text: `${head.join(' ')}\n${edited(code, edits)}\n}`,
    shape: {
      ...{ exports, stars, jsonRequests, reassigned, isAsync, callsAmbient },
      requests: [...requests],
      imports: [...imports.values()],
    },
  };
}

/** The `import` and `export` declarations of a module, and the edits that remove them. */
class Declarations {
  readonly edits: Edit[] = [];
  readonly requests = new Set<string>();
  readonly jsonRequests = new Set<string>();
  /** By local name. */
  readonly imports = new Map<string, Imported>();
  readonly exports = new Map<string, number | Imported>();
  readonly stars: string[] = [];
  /** The exported variables. */
  readonly locals: string[] = [];
  readonly #code: string;
  readonly #program: Program;

  constructor(code: string, program: Program) {
    this.#code = code;
    this.#program = program;
    for (const node of program.body) this.#readImport(node);
    for (const node of program.body) this.#readExport(node);
  }

  exportedAmong(names: readonly string[]): readonly number[] {
    return names.map((name) => this.locals.indexOf(name)).filter((index) => index >= 0);
  }

  /** Publishes each export as soon as it is initialised, because a cycle can read it before the module has ended. */
  endStatements(): void {
    for (const node of this.#program.body) {
      const isExport = 'declaration' in node && node.declaration;
      const names = declaredBy(isExport || node);
      const isAnonymous = node.type === 'ExportDefaultDeclaration' && names.length === 0;
      if (isAnonymous && node.declaration.type !== 'FunctionDeclaration') {
        this.edits.push([node.declaration.end, node.declaration.end, ' }.default']);
      }
      for (const index of this.exportedAmong(isAnonymous ? [DEFAULT_EXPORT] : names)) {
        this.edits.push([node.end, node.end, `;__module.changed(${index});`]);
      }
    }
  }

  #readImport(node: AnyNode): void {
    if (!('source' in node) || node.source?.type !== 'Literal') return;
    const specifier = String(node.source.value);
    this.requests.add(specifier);
    const attributes = 'attributes' in node ? node.attributes : [];
    if (attributes.some(({ value }) => value.value === 'json')) this.jsonRequests.add(specifier);
    this.edits.push([node.start, node.end, ';']);
    if (node.type === 'ExportAllDeclaration') {
      if (node.exported) this.exports.set(nameOf(node.exported), { specifier, name: '*' });
      else this.stars.push(specifier);
    }
    for (const each of 'specifiers' in node ? node.specifiers : []) {
      if (each.type === 'ExportSpecifier') {
        this.exports.set(nameOf(each.exported), { specifier, name: nameOf(each.local) });
        continue;
      }
      const whole = each.type === 'ImportDefaultSpecifier' ? 'default' : '*';
      const name = each.type === 'ImportSpecifier' ? nameOf(each.imported) : whole;
      this.imports.set(each.local.name, { specifier, name });
    }
  }

  #readExport(node: AnyNode): void {
    if (node.type === 'ExportDefaultDeclaration') this.#readDefault(node);
    if (node.type !== 'ExportNamedDeclaration' || node.source) return;
    this.edits.push([node.start, node.declaration?.start ?? node.end, ';']);
    for (const name of node.declaration ? declaredBy(node.declaration) : []) {
      this.#export(name, name);
    }
    for (const { exported, local } of node.specifiers) {
      this.#export(nameOf(exported), nameOf(local));
    }
  }

  #readDefault({ start, declaration }: ExportDefaultDeclaration): void {
    const [name] = declaredBy(declaration);
    this.#export('default', name ?? DEFAULT_EXPORT);
    const isFunction = declaration.type === 'FunctionDeclaration';
    // As a property, an anonymous class or function gets the name "default".
    const before = name !== undefined || isFunction ? ';' : `const ${DEFAULT_EXPORT} = { default: `;
    this.edits.push([start, declaration.start, before]);
    if (name !== undefined || !isFunction) return;
    const parameters = this.#code.indexOf('(', declaration.start);
    this.edits.push([parameters, parameters, ` ${DEFAULT_EXPORT}`]);
  }

  #export(name: string, local: string): void {
    const imported = this.imports.get(local);
    if (imported === undefined && !this.locals.includes(local)) this.locals.push(local);
    this.exports.set(name, imported ?? this.locals.indexOf(local));
  }
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

function declaredBy(node: AnyNode): readonly string[] {
  if (node.type === 'VariableDeclaration')
    return node.declarations.flatMap(({ id }) => namesIn(id));
  const isNamed = node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration';
  return isNamed && node.id ? [node.id.name] : [];
}

/** The variables that a pattern binds or assigns to. */
function namesIn(node: AnyNode | Pattern | null): readonly string[] {
  if (node?.type === 'Identifier') return [node.name];
  if (node?.type === 'ArrayPattern') return node.elements.flatMap(namesIn);
  if (node?.type === 'ObjectPattern') return node.properties.flatMap(namesIn);
  if (node?.type === 'Property') return namesIn(node.value);
  if (node?.type === 'RestElement') return namesIn(node.argument);
  return node?.type === 'AssignmentPattern' ? namesIn(node.left) : [];
}

/** Applies edits. What they replace becomes blank, so lines keep their numbers, and most columns too. */
function edited(code: string, edits: readonly Edit[]): string {
  let text = '';
  let at = 0;
  for (const [start, end, put] of edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    const blank = code.slice(start, end).replace(/[^\n]/g, ' ');
    text += code.slice(at, start) + put + blank.replace(new RegExp(`^ {0,${put.length}}`), '');
    at = end;
  }
  return text + code.slice(at);
}
