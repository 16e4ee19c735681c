/** A range of Unix times in milliseconds, including both ends. */
export type Range = readonly [from: number, to: number];

/**
 * Ranges that are closer than this are merged. That blocks no run, because no member claims a run that was due so long
 * ago.
 */
const MIN_GAP_MS = 120_000;
const MAX_RANGES = 8;

/**
 * Adds a range to a sorted list of at most `MAX_RANGES`. The list covers the due times of the runs whose records were
 * pruned, and a run that is due in one of its ranges never starts.
 *
 * One upper bound would do if clocks were always right. But if a clock was ahead and is then corrected, the pruned runs
 * lie in the future, and that bound would block all runs until then. With ranges, the present lies in a gap.
 */
export function withRange(ranges: readonly Range[], added: Range): readonly Range[] {
  const merged: Range[] = [];
  for (const range of [...ranges, added].sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last === undefined || range[0] - last[1] > MIN_GAP_MS) merged.push(range);
    else merged[merged.length - 1] = [last[0], Math.max(last[1], range[1])];
  }
  if (merged.length <= MAX_RANGES) return merged;
  // There is one range too many, so two neighbours are merged. Each gap is measured relative to the time from its start
  // to the end of the last range, and the smallest is closed. The gap that a wrong clock has left is large by that
  // measure, and stays.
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

/** The end of the last range, or 0 if there is no range. */
export function endOf(ranges: readonly Range[]): number {
  return ranges.at(-1)?.[1] ?? 0;
}
