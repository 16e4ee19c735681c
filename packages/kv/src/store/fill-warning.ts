import type { Logger } from '@ml/runtime';
import type { Budgets } from './budgets.ts';

const WARN_AT = 0.5;
/**
 * The warning can come again once the store is below this ratio. It is lower than `WARN_AT`, so that a store which
 * stays near the threshold warns only once.
 */
const RESET_BELOW = 0.4;

/** Warns when a store has become half full, long before it refuses writes. */
export class FillWarning {
  readonly #budgets: Budgets;
  readonly #log: Logger;
  #hasWarned: boolean = false;

  constructor(budgets: Budgets, log: Logger) {
    this.#budgets = budgets;
    this.#log = log;
  }

  /** Call it after each change. */
  check(): void {
    const budgets = this.#budgets;
    if (budgets.maxFillRatio < RESET_BELOW) this.#hasWarned = false;
    if (this.#hasWarned || budgets.maxFillRatio < WARN_AT || budgets.fillRatio() < WARN_AT) return;
    this.#hasWarned = true;
    this.#log.warn(budgets.usage, 'the store is half full: delete unused keys and counters');
  }
}
