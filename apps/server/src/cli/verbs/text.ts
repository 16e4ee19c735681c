import { printable, tableLines } from '@ml/runtime/internal';

/** Lines with columns. The first row is the header. */
export function table(rows: readonly (readonly string[])[]): string {
  return lines(tableLines(rows));
}

/** What `--json` prints. */
export function json(answer: unknown): string {
  return lines(JSON.stringify(answer, undefined, 2).split('\n'));
}

/** Each string as exactly one line, whatever the names in it hold. */
export function lines(texts: readonly string[]): string {
  return texts.map((text) => `${printable(text)}\n`).join('');
}
