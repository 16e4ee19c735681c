import { tableLines } from '@ml/runtime/internal';

/** A table for a terminal; the first row is the heading. Columns of numbers are aligned to the right. */
export function textTable(rows: readonly (readonly string[])[]): string {
  const isNumeric = (column: number): boolean =>
    rows.slice(1).every((row) => /^([\d.].*|–|)$/.test(row[column] ?? ''));
  return tableLines(rows, isNumeric).join('\n');
}

/** A Markdown table; the first row is the heading. `align` is for all columns but the first. */
export function markdownTable(
  rows: readonly (readonly string[])[],
  align: 'left' | 'right' = 'right',
): string {
  const [head = [], ...body] = rows.map((row) => row.map((cell) => cell.replaceAll('|', '\\|')));
  const line = (row: readonly string[]): string => `| ${row.join(' | ')} |`;
  return [
    line(head),
    line(head.map((_, column) => (column === 0 || align === 'left' ? '---' : '---:'))),
    ...body.map(line),
  ].join('\n');
}
