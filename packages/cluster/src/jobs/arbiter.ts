import type { BlockedReason } from './blocked-reason.ts';
import type { Claim, Outcome, Run, RunId } from './core/run.ts';

/** Decides who starts each run: a quorum of the processes, or a store. It answers with `RunEvent`s. */
export interface Arbiter {
  /** Asks for a run until it is granted, recorded or refused. */
  claim(claim: Claim): void;
  withdraw(run: RunId): void;
  /** Records the outcome of a run that was granted. */
  report(run: RunId, outcome: Outcome): void;
  /** Undefined if no reason is known why runs should not start. */
  blockedReason(atMostOnce: boolean): BlockedReason | undefined;
  /** This process's cached records of runs. With a store, they can be a minute old. */
  recent(): readonly Run[];
  history(job: string | undefined): Promise<readonly Run[]>;
  forget(name: string): void;
  /** Delivers the last reports and hands over this process's duties. Never rejects. */
  leave(): Promise<void>;
}
