import { seconds } from '../format.ts';
import type { Progress } from '../scenario/result.ts';

const BAR_WIDTH = 24;

/** The progress of a run in one line. `wallMs`: real time since its start. */
export function progressLine(progress: Progress, wallMs: number): string {
  const { nowMs, endMs, live, nodes } = progress;
  const share = endMs > 0 ? Math.min(1, nowMs / endMs) : 1;
  const ratio = wallMs > 0 ? nowMs / wallMs : 0;
  return `${progressBar(share)} ${seconds(nowMs)} of ${seconds(endMs)}, ${ratio.toFixed(0)}x real time, ${live}/${nodes} nodes up`;
}

/** A bar and a percentage, for a share from 0 to 1. */
export function progressBar(share: number): string {
  const bar = '#'.repeat(Math.round(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '.');
  return `[${bar}] ${Math.round(share * 100)}%`;
}
