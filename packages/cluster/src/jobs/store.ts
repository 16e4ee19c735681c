import type { Claim, Report, Run } from './core/run.ts';

/** The cluster and the member on whose behalf the store is called. */
export interface Scope {
  /** The label of the cluster. */
  readonly label: string;
  /** The id of this member. */
  readonly runner: string;
}

/**
 * A database for the option `store` of `Cluster.once`. Get one from `postgresStore`; its methods are internal to this
 * package. Each is safe to repeat after a failure.
 */
export interface JobStore {
  /** Why the database cannot hold this job name. */
  checkName(job: string): string | undefined;
  /**
   * @internal Returns the records of the claimed runs, as far as there are any. `isWritten` marks those that this call has granted,
   * with a new lease, or skipped.
   */
  claim(
    scope: Scope,
    claims: readonly Claim[],
  ): Promise<readonly (Run & { readonly isWritten: boolean })[]>;
  /** @internal Extends the leases of runs, and returns the tokens that are still current. */
  renew(scope: Scope, runs: readonly Run[]): Promise<readonly number[]>;
  /** @internal Returns the records that have changed. */
  report(scope: Scope, reports: readonly Report[]): Promise<readonly Run[]>;
  /** @internal Ends expired leases. Returns the open runs, and those that this call has given up as lost. */
  sweep(scope: Scope): Promise<readonly Run[]>;
  /** @internal */
  history(scope: Scope, job: string | undefined): Promise<readonly Run[]>;
  /** @internal Deletes old records. */
  prune(scope: Scope): Promise<void>;
  /** Ends its connection. A later call opens another. */
  close?(): Promise<void>;
}
