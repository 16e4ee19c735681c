import type { Census } from './census.ts';
import type { Context } from './context.ts';
import { isProven, type Roll } from './document.ts';
import {
  type Claim,
  interrupted,
  isActive,
  isComplete,
  keyOf,
  type Refusal,
  type Report,
  type Run,
  reported,
  supersedes,
} from './run.ts';
import type { RunTable, TableChange } from './run-table.ts';

/** A runner aborts its job when its lease ends. The leader waits this much longer before it lets another one start. */
const LEASE_MARGIN_MS = 1500;
/** An interrupted run that nobody claims for this long is lost. */
export const UNCLAIMED_MS = 60_000;

/** The leader's decisions about runs. They go into the table at once, and {@link take} returns them for replication. */
export class Grants {
  readonly #context: Context;
  readonly #table: RunTable;
  #written: Run[] = [];
  /** When each runner was last heard. A new leader starts every lease again. */
  #renewedAt = new Map<string, number>();
  /** Since when each interrupted run has had no claim. */
  #unclaimedAt = new Map<string, number>();

  constructor(context: Context, table: RunTable) {
    this.#context = context;
    this.#table = table;
  }

  /** The records that were written since the last call. */
  take(): readonly Run[] {
    const written = this.#written;
    this.#written = [];
    return written;
  }

  renew(runner: string): void {
    if (this.#renewedAt.has(runner)) this.#renewedAt.set(runner, this.#context.time.now);
  }

  /** Grants a claim, refuses it, or leaves it unanswered, in which case the member repeats it. */
  claim(runner: string, claim: Claim, roll: Roll): Refusal | undefined {
    const { job, at, atMostOnce, maxAttempts, leaseMs } = claim;
    const { unixMs } = this.#context.time;
    const known = this.#table.get(claim);
    if (known !== undefined) {
      if (known.state !== 'interrupted' || atMostOnce) return undefined;
      this.#unclaimedAt.delete(keyOf(claim));
      if (this.#overlaps(claim)) return undefined;
      const attempt = known.attempt + 1;
      this.#write({ ...known, state: 'running', runner, attempt, leaseMs, startedAt: unixMs });
      return undefined;
    }
    const refusal = this.#table.refusal(claim);
    if (refusal !== undefined) return refusal;
    if (atMostOnce && !isProven(roll, at)) return roll.stage === 'proven' ? 'unproven' : undefined;
    if (this.#table.isFull) return undefined;
    const start = this.#overlaps(claim)
      ? ({ state: 'skipped', attempt: 0, endedAt: unixMs } as const)
      : ({ state: 'running', attempt: 1, endedAt: 0 } as const);
    this.#write({ job, at, runner, atMostOnce, maxAttempts, leaseMs, startedAt: unixMs, ...start });
    return undefined;
  }

  report(from: string, report: Report): void {
    const run = this.#table.get(report);
    const next = run && reported(run, from, report, this.#context.time.unixMs);
    if (next !== undefined) this.#write(next);
  }

  /** Takes runs from runners that are gone, and gives up those that nobody wants. */
  expire(census: Census): void {
    const { now, unixMs } = this.#context.time;
    const renewedAt = new Map<string, number>();
    const unclaimedAt = new Map<string, number>();
    for (const run of [...this.#table.open]) {
      if (isActive(run)) {
        const since = this.#renewedAt.get(run.runner) ?? now;
        renewedAt.set(run.runner, since);
        const hasExpired = now - since > run.leaseMs + LEASE_MARGIN_MS;
        // An `atMostOnce` run is not restarted, so nothing is gained by guessing early.
        const isGone = run.atMostOnce
          ? census.isDead(run.runner)
          : census.isProbablyDead(run.runner);
        if (hasExpired || isGone) this.#write(interrupted(run, unixMs));
      } else {
        const since = this.#unclaimedAt.get(keyOf(run)) ?? now;
        unclaimedAt.set(keyOf(run), since);
        if (now - since > UNCLAIMED_MS) this.#write({ ...run, state: 'lost', endedAt: unixMs });
      }
    }
    this.#renewedAt = renewedAt;
    this.#unclaimedAt = unclaimedAt;
  }

  /** Adds the records that a new member brings from another group. Returns the floors to adopt. */
  merge(past: TableChange): TableChange {
    for (const theirs of past.runs) {
      const ours = this.#table.get(theirs);
      if (ours?.attempt === theirs.attempt && isDoubled(ours, theirs)) {
        this.#context.emit({ type: 'doubled', run: ours, other: theirs.runner });
      }
      const isNews = ours ? supersedes(theirs, ours) : this.#table.refusal(theirs) === undefined;
      if (!isNews || this.#table.isFull) continue;
      this.#table.put(theirs);
      this.#written.push(theirs);
    }
    const pruned = past.pruned.filter((id) => this.#table.get(id) === undefined);
    return { runs: [], pruned, floor: past.floor };
  }

  #overlaps({ job, noOverlap }: Claim): boolean {
    return noOverlap && this.#table.list(job).some(({ state }) => state === 'running');
  }

  #write(run: Run): void {
    this.#table.put(run);
    this.#written.push(run);
    if (run.state === 'lost' || run.state === 'skipped') {
      this.#context.emit({ type: 'dropped', run });
    }
  }
}

/** A grant that is still open in the other group may never have been committed there, so only an ended run is certain. */
function isDoubled(ours: Run, theirs: Run): boolean {
  return ours.runner !== theirs.runner && isComplete(theirs);
}
