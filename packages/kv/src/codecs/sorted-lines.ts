/** A canonical form of items that are each one line of JSON. */
export function sortedLines(lines: readonly string[]): Uint8Array {
  return new TextEncoder().encode(lines.toSorted((a, b) => (a < b ? -1 : 1)).join('\n'));
}
