/**
 * The text of a token file without its comments and surrounding space. A token can begin with `#` too, so a line without a
 * space counts as a comment only if another line does not begin with `#`.
 */
export function withoutComments(text: string): string {
  const lines = text
    .split(/[\r\n]+/)
    .map((line) => line.trim().replace(/^([^#\s]\S*)\s+#.*/, '$1'))
    .filter((line) => line !== '' && !/^#(?:#*$|.*\s)/.test(line));
  const unmarked = lines.filter((line) => !line.startsWith('#'));
  return (unmarked.length > 0 ? unmarked : lines).join('\n');
}
