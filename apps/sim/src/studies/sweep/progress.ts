import { wallMs } from '../../node-wall-clock.ts';
import { progressBar } from '../../report/progress.ts';
import type { Cell } from './cell.ts';

/** Real milliseconds between two updates. */
const EVERY_MS = 200;

/** Shows the progress of many runs in one line of the terminal. */
export class SweepProgress {
  readonly #write: (text: string) => void;
  readonly #runs: number;
  readonly #totalMs: number;
  readonly #startedMs: number = wallMs();
  readonly #underWay = new Map<Cell, number>();
  #doneMs = 0;
  #done = 0;
  #shownAtMs = 0;

  /** `totalMs`: virtual time of all runs together. */
  constructor(write: (text: string) => void, runs: number, totalMs: number) {
    this.#write = write;
    this.#runs = runs;
    this.#totalMs = totalMs;
    this.#show(this.#startedMs);
  }

  /** A run has reached a time. */
  at(cell: Cell, nowMs: number): void {
    this.#underWay.set(cell, nowMs);
    const now = wallMs();
    if (now - this.#shownAtMs < EVERY_MS) return;
    this.#shownAtMs = now;
    this.#show(now);
  }

  /** A run is finished. */
  done(cell: Cell, endMs: number): void {
    this.#underWay.delete(cell);
    this.#doneMs += endMs;
    this.#done += 1;
    this.#show(wallMs());
  }

  /** Clears the line. */
  clear(): void {
    this.#write('\r\u001b[K');
  }

  #show(now: number): void {
    let virtualMs = this.#doneMs;
    for (const ms of this.#underWay.values()) virtualMs += ms;
    const share = Math.min(1, virtualMs / Math.max(1, this.#totalMs));
    const ratio = virtualMs / Math.max(1, now - this.#startedMs);
    this.#write(
      `\r\u001b[K${progressBar(share)} ${this.#done} of ${this.#runs} runs, ${ratio.toFixed(0)}x real time`,
    );
  }
}
