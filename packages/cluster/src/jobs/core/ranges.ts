/** Both ends belong to it. */
export type Range = readonly [from: number, to: number];

/** Shorter gaps are closed at once. No claim is old enough to fall into one. */
const MIN_GAP_MS = 120_000;
const MAX_RANGES = 8;

/**
 * The due times of pruned runs, as a few sorted ranges that cover them all. One upper bound would do if clocks were always
 * right. But after a clock has been ahead, the present lies in the gap below the runs of that time.
 */
export function withRange(ranges: readonly Range[], added: Range): readonly Range[] {
  const merged: Range[] = [];
  for (const range of [...ranges, added].sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last === undefined || range[0] - last[1] > MIN_GAP_MS) merged.push(range);
    else merged[merged.length - 1] = [last[0], Math.max(last[1], range[1])];
  }
  if (merged.length <= MAX_RANGES) return merged;
  // Closes the gap that is smallest for its distance from the end. That of a wrong clock is most of that distance.
  const end = endOf(merged);
  const shares = merged.slice(1).map(([from], at) => {
    const begin = merged[at]?.[1] ?? from;
    return (from - begin) / (end - begin);
  });
  const at = shares.indexOf(Math.min(...shares));
  return merged.toSpliced(at, 2, [merged[at]?.[0] ?? 0, merged[at + 1]?.[1] ?? end]);
}

export function covers(ranges: readonly Range[], at: number): boolean {
  return ranges.some(([from, to]) => from <= at && at <= to);
}

/** 0 if there is none. */
export function endOf(ranges: readonly Range[]): number {
  return ranges.at(-1)?.[1] ?? 0;
}
