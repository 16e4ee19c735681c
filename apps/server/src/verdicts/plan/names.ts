const byName = new Intl.Collator('en', { numeric: true }).compare;

/** Names with numbers in them in the order that people expect: 2 before 10. */
export function compareNames(a: string, b: string): number {
  return byName(a, b);
}

/** The name after the last one: `ingester-9` is followed by `ingester-10`, `zone-c` by `zone-d`. */
export function nextName(names: readonly string[]): string {
  const last = names.toSorted(compareNames).at(-1) ?? 'new-0';
  const [, start = last, number] = /^(.*?)(\d+)$/.exec(last) ?? [];
  if (number !== undefined) return `${start}${Number(number) + 1}`;
  const letter = last.at(-1) ?? '';
  return /[a-y]/.test(letter)
    ? last.slice(0, -1) + String.fromCharCode(letter.charCodeAt(0) + 1)
    : `${last}-2`;
}
