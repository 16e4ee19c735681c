import type { Document } from 'yaml';

/** A YAML syntax error. */
export interface SyntaxFault {
  /** Offset in the text, from 0. */
  readonly offset: number;
  readonly message: string;
}

/**
 * The first syntax error of a YAML text, and all duplicate keys. Later errors are omitted, because the first often causes
 * them, as a tab does.
 */
export function syntaxFaults({ errors }: Pick<Document, 'errors'>): readonly SyntaxFault[] {
  return errors
    .filter(({ code }, at) => at === 0 || code === 'DUPLICATE_KEY')
    .map(({ pos: [offset], message }) => ({ offset, message: firstLine(message) }));
}

export function firstLine(text: string): string {
  return text.split('\n', 1)[0] ?? text;
}
