import { parseDocument, visit } from 'yaml';

/** `[fd00::1]:7946`, which YAML takes for a list, and `fd00::`, which it takes for a key. */
const AMBIGUOUS =
  /\[[\da-f]{0,4}:[\da-f:.]{1,45}(?:%[\w.-]{1,32})?\]:(?=\d)|(?<![\w:])[\da-f:]{0,37}::(?=[\s,\]}]|$)/gi;

/**
 * Quotes the values of a YAML text whose IPv6 address would be misread. A variable can put one where the author of the file
 * saw no need for quotes. Comments, keys and quoted values stay as they are.
 */
export function quoteAddresses(text: string): string {
  // With letters in place of the addresses, the parser finds where each value begins and ends.
  const masked = text.replace(AMBIGUOUS, (address) => 'x'.repeat(address.length));
  if (masked === text) return text;
  let quoted = '';
  let copied = 0;
  visit(parseDocument(masked, { prettyErrors: false, uniqueKeys: false }), {
    Scalar: (role, { type, range }) => {
      if (role === 'key' || type !== 'PLAIN' || !range) return;
      const [start, end] = range;
      const value = text.slice(start, end);
      if (value === masked.slice(start, end)) return;
      quoted += `${text.slice(copied, start)}'${value.replaceAll("'", "''")}'`;
      copied = end;
    },
  });
  return quoted + text.slice(copied);
}
