/**
 * The health score of this member: 0 is best. It is the local health multiplier of Lifeguard (§IV-A). Each point makes
 * the time between probes longer by one probe interval.
 */
export class Awareness {
  readonly #enabled: boolean;
  readonly #maxScore: number;
  #score = 0;

  /** `maxMultiplier` is the largest score plus 1, so at least 1. If `enabled` is false, the score stays 0. */
  constructor(options: { readonly enabled: boolean; readonly maxMultiplier: number }) {
    this.#enabled = options.enabled;
    this.#maxScore = options.maxMultiplier - 1;
  }

  get score(): number {
    return this.#score;
  }

  /** Adds `delta` to the score, which stays between 0 and its largest value. */
  change(delta: number): void {
    if (!this.#enabled) return;
    this.#score = Math.min(this.#maxScore, Math.max(0, this.#score + delta));
  }

  /** Scales an interval by the current score. */
  scale(intervalMs: number): number {
    return intervalMs * (this.#score + 1);
  }
}
