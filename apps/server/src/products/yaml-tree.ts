import { isRecord } from '@ml/runtime/internal';
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type YAMLMap } from 'yaml';

/** Values of a document with its aliases expanded. A file at the size limit has about half as many without any. */
const MAX_VALUES = 1_000_000;

interface Converted {
  readonly value: unknown;
  /** The number of values in it, with aliases expanded. */
  readonly size: number;
}

/** Does not name the alias, which may be an unquoted password. */
export class UnresolvedAliasError extends RangeError {
  readonly offset: number;

  constructor(offset: number) {
    super('this alias has no complete anchor before it; a string that begins with * needs quotes');
    this.offset = offset;
  }
}

/**
 * A document as objects, arrays and strings, in linear time. Each scalar is kept as written, as Go reads it into a
 * string: `2026.10` does not become 2026.1.
 * @throws {UnresolvedAliasError} @throws {RangeError} for aliases that expand beyond the limit
 */
export function treeOf(document: Document): unknown {
  const anchors = new Map<string, Converted>();
  const convert = (node: unknown): Converted => {
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target !== undefined) return target;
      throw new UnresolvedAliasError(node.range?.[0] ?? 0);
    }
    const converted = contentOf(node, convert);
    if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, converted);
    return converted;
  };
  return convert(document.contents).value;
}

function contentOf(node: unknown, convert: (node: unknown) => Converted): Converted {
  if (isMap(node)) return mappingOf(node, convert);
  if (isSeq(node)) {
    const items = node.items.map(convert);
    const size = limited(items.reduce((sum, item) => sum + item.size, 1));
    return { value: items.map(({ value }) => value), size };
  }
  if (!isScalar(node) || node.value === null) return { value: null, size: 1 };
  return { value: typeof node.value === 'string' ? node.value : node.source, size: 1 };
}

/** A mapping's own keys win over merged ones, and earlier merges over later ones. */
function mappingOf({ items }: YAMLMap, convert: (node: unknown) => Converted): Converted {
  const entries = new Map<string, unknown>();
  let size = 1;
  for (const item of items) {
    const { value: key } = convert(item.key);
    const { value, size: added } = convert(item.value);
    size = limited(size + added);
    if (key !== '<<') {
      if (typeof key === 'string') entries.set(key, value);
      continue;
    }
    for (const merged of [value].flat()) {
      if (!isRecord(merged)) throw new RangeError('a merge key (<<) takes a mapping');
      for (const [name, inner] of Object.entries(merged)) {
        if (!entries.has(name)) entries.set(name, inner);
      }
    }
  }
  return { value: Object.fromEntries(entries), size };
}

function limited(size: number): number {
  if (size <= MAX_VALUES) return size;
  throw new RangeError(`its aliases expand to more than ${MAX_VALUES} values`);
}
