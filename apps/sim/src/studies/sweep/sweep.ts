import { wallMs } from '../../node-wall-clock.ts';
import { progressBar } from '../../report/progress.ts';
import type { Cell } from './cell.ts';
import { type CellResult, runCells } from './node-cell-pool.ts';

/** Options of {@link sweep}. */
export interface SweepOptions {
  readonly workers: number;
  readonly signal: AbortSignal;
  /** Virtual milliseconds of one run, for the progress bar. */
  readonly runMs: number;
  /** The status line of the terminal. Default: no progress is shown. */
  readonly progress?: { status(text: string): void; clear(): void } | undefined;
}

/**
 * Makes all runs. Returns those of each row, in the order of the seeds. A row is left out if some of its runs were
 * interrupted.
 */
export async function sweep(
  cells: readonly Cell[],
  { workers, signal, runMs, progress }: SweepOptions,
): Promise<ReadonlyMap<number, readonly CellResult[]>> {
  const startedMs = wallMs();
  const results: CellResult[] = [];
  const reachedMs = new Map<Cell, number>();
  let virtualMs = 0;
  const onProgress = (cell: Cell, nowMs: number): void => {
    virtualMs += nowMs - (reachedMs.get(cell) ?? 0);
    reachedMs.set(cell, nowMs);
    const bar = progressBar(Math.min(1, virtualMs / Math.max(1, cells.length * runMs)));
    const speed = (virtualMs / Math.max(1, wallMs() - startedMs)).toFixed(0);
    progress?.status(`${bar} ${results.length} of ${cells.length} runs, ${speed}x real time`);
  };
  try {
    for await (const result of runCells(cells, { workers, signal, onProgress })) {
      results.push(result);
      // A cleared line is drawn again at once.
      progress?.clear();
      onProgress(result.cell, result.outcome.endMs);
    }
  } finally {
    progress?.clear();
  }
  results.sort((a, b) => a.cell.row - b.cell.row || a.cell.seed - b.cell.seed);
  const wanted = Map.groupBy(cells, ({ row }) => row);
  const rows = [...Map.groupBy(results, ({ cell }) => cell.row)];
  return new Map(rows.filter(([row, found]) => found.length === wanted.get(row)?.length));
}
