// biome-ignore lint/suspicious/noTsIgnore: for the published declarations, where it is an error only without yaml
/** @ts-ignore yaml is inlined, so its types are `any` for programs that do not install it. */
import { type Document, isScalar, visit } from 'yaml';

/** A no-break space beside YAML's punctuation, or at an end of an unquoted value. Text that is copied from a web page has them. */
const MISPLACED_SPACE = /(?<=^ *|^ *[-?]|:)[\u00a0\u202f]|[\u00a0\u202f](?=$|#)/m;
const NO_BREAK_SPACE = /[\u00a0\u202f]/;
const WRONG_SPACE =
  'this is a no-break space, where YAML needs a plain one; replace it, and save it as UTF-8';
/** The parser's own message advises another of its functions. */
const SECOND_DOCUMENT = 'a second YAML document begins here; keep only the one with the settings';

/** A YAML syntax error. */
export interface SyntaxFault {
  /** Offset in the text, from 0. */
  readonly offset: number;
  readonly message: string;
}

/**
 * The first syntax error of a YAML text, and all duplicate keys. Later errors are omitted, because the first often causes
 * them, as a tab does. Parse with `uniqueKeys: false`: the parser's own check takes quadratic time, this one linear.
 * @param text what was parsed, in which to look for no-break spaces
 */
export function syntaxFaults(
  { errors, contents = null }: Pick<Document, 'errors'> & Partial<Pick<Document, 'contents'>>,
  text: string,
): readonly SyntaxFault[] {
  const space = misplacedSpace({ errors, contents }, text);
  if (space !== undefined) return [{ offset: space, message: WRONG_SPACE }];
  const found = new Map(
    errors
      .filter(({ code }, at) => at === 0 || code === 'DUPLICATE_KEY')
      .map(({ pos: [offset], code, message }) => [
        offset,
        code === 'MULTIPLE_DOCS' ? SECOND_DOCUMENT : withoutSource(firstLine(message)),
      ]),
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

/** YAML takes a no-break space for a letter, so it can change a key or a value without any error. */
function misplacedSpace(
  { errors, contents }: Pick<Document, 'errors' | 'contents'>,
  text: string,
): number | undefined {
  if (!NO_BREAK_SPACE.test(text)) return undefined;
  let offset: number | undefined;
  visit(contents, {
    Scalar: (_, { type, range }) => {
      const at =
        type === 'PLAIN' && range ? text.slice(range[0], range[1]).search(MISPLACED_SPACE) : -1;
      if (range && at >= 0) offset ??= range[0] + at;
    },
  });
  const start = errors[0]?.pos[0];
  return (
    offset ?? (start !== undefined && NO_BREAK_SPACE.test(text.charAt(start)) ? start : undefined)
  );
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
