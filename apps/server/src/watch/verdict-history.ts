import type { JournalEntry } from '@ml/kv/internal';
import { outageStart } from '../contract/outage.ts';
import type { VerdictPeriod } from '../contract/schema/history.ts';

const MAX_PERIODS = 1000;

/** The verdicts on one path since this node started, as periods with the same state and the same failing parts. */
export class VerdictHistory {
  readonly #periods: VerdictPeriod[] = [];
  readonly #entries: JournalEntry[] = [];

  /** What the journal was told, oldest first. */
  get entries(): readonly JournalEntry[] {
    return this.#entries;
  }

  /** Oldest first. The last one has no end. */
  get periods(): readonly VerdictPeriod[] {
    return this.#periods;
  }

  /** The period with which the present state began, whatever its causes were since. Undefined before the first verdict. */
  get onset(): VerdictPeriod | undefined {
    const state = this.#periods.at(-1)?.state;
    return this.#periods[this.#periods.findLastIndex((one) => one.state !== state) + 1];
  }

  /** The period with which the present outage began. Undefined unless requests fail now. */
  get outage(): VerdictPeriod | undefined {
    const { onset } = this;
    return onset?.state === 'fail'
      ? outageStart(this.#periods, this.#periods.indexOf(onset))
      : undefined;
  }

  /** Whether requests have worked for a while within the present outage. */
  get hasRelapsed(): boolean {
    return this.onset?.state === 'fail' && this.outage !== this.onset;
  }

  /** Ends the present period, and begins another. */
  add(period: VerdictPeriod, entry: JournalEntry | undefined): void {
    if (entry !== undefined) this.#entries.push(entry);
    if (this.#entries.length > MAX_PERIODS) this.#entries.shift();
    const last = this.#periods.pop();
    if (last !== undefined) this.#periods.push({ ...last, to: period.from });
    this.#periods.push(period);
    if (this.#periods.length > MAX_PERIODS)
      this.#periods.splice(this.#periods[0] === this.onset ? 1 : 0, 1);
  }

  at(unixMs: number): VerdictPeriod | undefined {
    return this.#periods.findLast(({ from }) => from <= unixMs);
  }
}
