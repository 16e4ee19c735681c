// biome-ignore lint/suspicious/noTsIgnore: for the published declarations, where it is an error only without yaml
/** @ts-ignore yaml is inlined, so its types are `any` for programs that do not install it. */
import { type Document, isScalar, visit } from 'yaml';

/** A YAML syntax error. */
export interface SyntaxFault {
  /** Offset in the text, from 0. */
  readonly offset: number;
  readonly message: string;
}

/**
 * The first syntax error of a YAML text, and all duplicate keys. Later errors are omitted, because the first often causes
 * them, as a tab does. Parse with `uniqueKeys: false`: the parser's own check takes quadratic time, this one linear.
 */
export function syntaxFaults({
  errors,
  contents = null,
}: Pick<Document, 'errors'> & Partial<Pick<Document, 'contents'>>): readonly SyntaxFault[] {
  const found = new Map(
    errors
      .filter(({ code }, at) => at === 0 || code === 'DUPLICATE_KEY')
      .map(({ pos: [offset], message }) => [offset, withoutSource(firstLine(message))]),
  );
  visit(contents, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) found.set(key.range?.[0] ?? 0, 'Map keys must be unique');
        seen.add(key.value);
      }
    },
  });
  return [...found]
    .map(([offset, message]) => ({ offset, message }))
    .sort((a, b) => a.offset - b.offset);
}

/** The parser quotes the text that it stumbles on, which may be an unquoted password. */
function withoutSource(message: string): string {
  return message.replace(
    /(extra characters|block scalar header|token in YAML \w+|Not a YAML token|resolve tag): .*/,
    '$1',
  );
}

export function firstLine(text: string): string {
  return text.split('\n', 1)[0] ?? text;
}
