/** Control characters, line separators and the marks that reorder a line. */
const UNPRINTABLE = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** A string from the network as one harmless line of a terminal. The escapes are those of JSON. */
export function printable(text: string): string {
  return text.replace(
    UNPRINTABLE,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Escapes text for HTML and SVG, between tags and in quoted attributes. */
export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/**
 * Rows as the lines of a table for a terminal.
 * @param isRight whether a column is aligned to the right
 */
export function tableLines(
  given: readonly (readonly string[])[],
  isRight: (column: number) => boolean = () => false,
): readonly string[] {
  const rows = given.map((row) => row.map(printable));
  const count = rows.reduce((most, row) => Math.max(most, row.length), 0);
  const columns = Array.from({ length: count }, (_, column) => ({
    width: rows.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0),
    pad: isRight(column) ? ('padStart' as const) : ('padEnd' as const),
  }));
  return rows.map((row) =>
    columns
      .map(({ width, pad }, column) => (row[column] ?? '')[pad](width))
      .join('  ')
      .trimEnd(),
  );
}
