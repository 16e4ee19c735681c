import type { TotalQuantity } from './quantities.ts';

/** A line that a program wrote. */
export interface OutputLine {
  readonly atMs: number;
  readonly text: string;
}

/** A quantity of a program's output. It remembers what it has seen, so each run needs its own. */
export interface LogQuantity extends TotalQuantity {
  readonly see: (line: OutputLine) => void;
  /** The moment that explains the value. */
  readonly atMs: () => number | undefined;
}

/** What can be asserted of the lines that match a pattern. */
export const LOG_MEASURES = ['lines', 'duplicates', 'gap'] as const;

/** Measures the lines that match. Duplicates and gaps are NaN if none does, because the pattern is then probably wrong. */
export function logQuantity(measure: (typeof LOG_MEASURES)[number], pattern: RegExp): LogQuantity {
  const tally = { lines: lineCount, duplicates: duplicateCount, gap: longestGap }[measure]();
  let matches = 0;
  return {
    source: 'output',
    unit: measure === 'gap' ? 'duration' : 'count',
    see: ({ atMs, text }) => {
      const [found] = pattern.exec(text) ?? [];
      if (found === undefined) return;
      matches += 1;
      tally.add(atMs, found);
    },
    value: ({ endMs }) => (matches === 0 && measure !== 'lines' ? Number.NaN : tally.value(endMs)),
    remark: () => (matches === 0 ? 'no line matches' : undefined),
    atMs: tally.atMs,
  };
}

interface Tally {
  readonly add: (atMs: number, match: string) => void;
  readonly value: (endMs: number) => number;
  readonly atMs: () => number | undefined;
}

function lineCount(): Tally {
  let count = 0;
  let firstMs: number | undefined;
  return {
    add: (atMs) => {
      count += 1;
      firstMs ??= atMs;
    },
    value: () => count,
    atMs: () => firstMs,
  };
}

function duplicateCount(): Tally {
  const seen = new Set<string>();
  const repeated = lineCount();
  return {
    ...repeated,
    add: (atMs, match) => (seen.has(match) ? repeated.add(atMs, match) : void seen.add(match)),
  };
}

/** The start and the end of the run count too, so a job that stops for good shows. */
function longestGap(): Tally {
  let lastMs = 0;
  let longest = { ms: 0, endMs: 0 };
  const reach = (endMs: number): number => {
    if (endMs - lastMs > longest.ms) longest = { ms: endMs - lastMs, endMs };
    lastMs = endMs;
    return longest.ms;
  };
  return { add: reach, value: reach, atMs: () => longest.endMs };
}
