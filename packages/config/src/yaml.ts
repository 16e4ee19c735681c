import { errorMessage } from '@ml/runtime';
import { nearest } from '@ml/runtime/internal';
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type ParsedNode,
  parseDocument,
  visit,
  type YAMLMap,
} from 'yaml';
import type { ConfigFault } from './errors.ts';
import { quoteAddresses } from './quote-addresses.ts';
import type { Leaf } from './section.ts';
import { firstLine, syntaxFaults } from './syntax-faults.ts';

/** The options that a YAML text sets. */
export interface YamlSettings {
  /** As written in the text. They are not checked yet. */
  readonly values: ReadonlyMap<Leaf, YamlValue>;
  readonly faults: readonly ConfigFault[];
}

/** A value and its place in the text. */
export interface YamlValue {
  readonly value: unknown;
  readonly line: number;
  readonly column: number;
}

/** A mapping that a merge key (`<<`) adds can have merge keys too. Nested deeper than this, they form a cycle. */
const MAX_MERGE_DEPTH = 32;
/** Keys that merges may add in all. Merges of merges multiply them. */
const MAX_MERGED_KEYS = 100_000;
const IPV6 = /^(?:[\da-f]{0,4}:){2,8}[\da-f.]*$/i;

/**
 * Finds the options of a section in a YAML text. Unknown and repeated keys are faults. A key without a value keeps the
 * default. Never throws.
 */
export function readYaml(leaves: readonly Leaf[], text: string): YamlSettings {
  const lines = new LineCounter();
  const quoted = quoteAddresses(text);
  const document = parseDocument(quoted, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false,
  });
  const reader = new Reader(document, lines, leaves);
  const errors = syntaxFaults(document, quoted);
  if (errors.length > 0) {
    for (const { offset, message } of errors) reader.report(offset, message);
  } else if (document.contents !== null) {
    reader.mapping(document.contents, reader.root);
  }
  return reader;
}

interface Block {
  readonly path: readonly string[];
  readonly blocks: Map<string, Block>;
  readonly leaves: Map<string, Leaf>;
}

function treeOf(leaves: readonly Leaf[]): Block {
  const root: Block = { path: [], blocks: new Map(), leaves: new Map() };
  for (const leaf of leaves) {
    const name = leaf.yamlPath?.at(-1);
    if (leaf.yamlPath === undefined || name === undefined) continue;
    let block = root;
    for (const key of leaf.yamlPath.slice(0, -1)) {
      const next = block.blocks.get(key) ?? {
        path: [...block.path, key],
        blocks: new Map(),
        leaves: new Map(),
      };
      block.blocks.set(key, next);
      block = next;
    }
    block.leaves.set(name, leaf);
  }
  return root;
}

class Reader implements YamlSettings {
  readonly values = new Map<Leaf, YamlValue>();
  readonly faults: ConfigFault[] = [];
  readonly root: Block;
  readonly #document: Document.Parsed;
  readonly #lines: LineCounter;
  readonly #leaves: readonly Leaf[];
  readonly #targets: ReadonlyMap<Alias, Node | undefined>;
  #mergeDepth = 0;
  #mergedKeys = 0;

  constructor(document: Document.Parsed, lines: LineCounter, leaves: readonly Leaf[]) {
    this.#document = document;
    this.#lines = lines;
    this.#leaves = leaves;
    this.#targets = aliasTargets(document);
    this.root = treeOf(leaves);
  }

  mapping(unresolved: ParsedNode | Node, block: Block): void {
    const node = this.#resolve(unresolved);
    if (node === undefined || isEmpty(node)) return;
    if (!isMap(node)) {
      const where = block.path.length > 0 ? `${block.path.join('.')} is` : 'the configuration is';
      this.report(offsetOf(unresolved), `${where} not a block of keys and values`);
      return;
    }
    this.#entries(node, block);
  }

  report(offset: number, what: string, unknown?: { unknownKey: string; yamlPath: string }): void {
    const { line, column } = this.#place(offset);
    const message = `line ${line}, column ${column}: ${what}`;
    this.faults.push({ source: 'yaml', ...unknown, line, column, message });
  }

  #entries(map: YAMLMap, block: Block): void {
    // Merged mappings come first, so that the keys beside them win.
    for (const { key, value } of map.items) {
      if (keyText(key) === '<<' && isNode(value)) this.#merge(value, block);
    }
    for (const { key, value } of map.items) {
      const name = keyText(key);
      if (name === '<<' && isNode(value)) continue;
      const nested = block.blocks.get(name);
      const leaf = block.leaves.get(name);
      if (nested !== undefined) {
        if (isNode(value)) this.mapping(value, nested);
      } else if (leaf !== undefined) {
        if (isNode(value)) this.#value(value, leaf);
      } else {
        this.#unknown(isNode(key) ? offsetOf(key) : 0, name, block);
      }
    }
  }

  #merge(value: Node, block: Block): void {
    if (this.#mergedKeys > MAX_MERGED_KEYS) return;
    const target = this.#resolve(value);
    if (target === undefined) return;
    if (!isMap(target)) {
      this.report(offsetOf(value), 'a merge key (<<) takes a mapping');
      return;
    }
    this.#mergedKeys +=
      this.#mergeDepth < MAX_MERGE_DEPTH ? target.items.length : Number.POSITIVE_INFINITY;
    if (this.#mergedKeys > MAX_MERGED_KEYS) {
      this.report(offsetOf(value), 'merge keys (<<) form a cycle, or there are too many');
      return;
    }
    this.#mergeDepth++;
    this.#entries(target, block);
    this.#mergeDepth--;
  }

  #value(unresolved: Node, leaf: Leaf): void {
    const node = this.#resolve(unresolved);
    if (node === undefined || isEmpty(node)) return;
    try {
      this.values.set(leaf, {
        value: this.#read(node, leaf),
        ...this.#place(offsetOf(unresolved)),
      });
    } catch (error) {
      // A list with an alias that has no anchor, or that contains itself.
      this.report(offsetOf(unresolved), firstLine(errorMessage(error)));
    }
  }

  /** An option that takes strings reads `2026.10` as it is written, also in a list. */
  #read(node: Node, { option }: Leaf): unknown {
    const { type } = option.value;
    const isList = type === 'list of strings';
    if (isList && isSeq(node)) {
      const items = node.items.map((item) => (isAlias(item) ? this.#targets.get(item) : item));
      const values = items.map(
        (item) => sourceOf(item) ?? (isScalar(item) ? item.value : undefined),
      );
      if (!values.includes(undefined)) return values;
    }
    return (isList || type === 'string' ? sourceOf(node) : undefined) ?? node.toJS(this.#document);
  }

  #unknown(offset: number, name: string, block: Block): void {
    const inOtherBlocks = this.#leaves.flatMap(({ yamlPath }) =>
      yamlPath?.at(-1) === name ? [yamlPath.join('.')] : [],
    );
    const meant =
      inOtherBlocks.length > 0
        ? inOtherBlocks
        : nearest(name, [...block.leaves.keys(), ...block.blocks.keys()]);
    const where = block.path.length > 0 ? ` in ${block.path.join('.')}` : '';
    const hint = meant.length > 0 ? `; did you mean ${meant.join(' or ')}?` : '';
    this.report(offset, `unknown key "${name}"${where}${hint}`, {
      unknownKey: name,
      yamlPath: [...block.path, name].join('.'),
    });
  }

  /** The node that an alias stands for. Undefined if there is none, which is a fault. */
  #resolve(node: ParsedNode | Node): Node | undefined {
    if (!isAlias(node)) return node;
    const target = this.#targets.get(node);
    if (target === undefined) {
      const what = `there is no anchor &${node.source} before *${node.source}; a string needs quotes`;
      this.report(offsetOf(node), what);
    }
    return target;
  }

  #place(offset: number): { readonly line: number; readonly column: number } {
    const { line, col } = this.#lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  }
}

/** The node of each alias, found in one pass. `Alias.resolve` walks the whole document for each. */
function aliasTargets(document: Document): ReadonlyMap<Alias, Node | undefined> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node | undefined>();
  visit(document, (_, node) => {
    if (isAlias(node)) targets.set(node, anchors.get(node.source));
    else if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, node);
  });
  return targets;
}

/** A number, a word such as `true`, or an address such as `[fd00::1]` as it is written. Undefined for all other nodes. */
function sourceOf(node: unknown): string | undefined {
  if (isSeq(node) && node.flow && node.items.length === 1) {
    const [item] = node.items;
    return isScalar(item) && IPV6.test(String(item.value)) ? `[${item.value}]` : undefined;
  }
  return isScalar(node) && typeof node.value !== 'string' && node.value !== null
    ? node.source
    : undefined;
}

function isEmpty(node: Node): boolean {
  return isScalar(node) && node.value === null;
}

function keyText(key: unknown): string {
  if (!isScalar(key)) return String(key);
  return typeof key.value === 'string' ? key.value : String(key.source ?? key.value);
}

function offsetOf(node: Node): number {
  return node.range?.[0] ?? 0;
}
