/** A `joinCluster` cluster as `ml-server attach` sees it: the body of `GET /api/v1/service`. */
export interface ServiceView {
  /** When the members were asked, in Unix milliseconds. */
  readonly at: number;
  readonly label: string;
  /** The most severe first. Empty if all is well. */
  readonly findings: readonly ServiceFinding[];
  readonly members: readonly ServiceMember[];
  /** Former members that did not leave gracefully, and have not returned, been replaced or been dismissed. */
  readonly missing: readonly {
    readonly id: string;
    readonly address: string;
    readonly lastSeenUnixMs: number;
  }[];
  readonly brokenLinks: readonly {
    readonly from: string;
    readonly to: string;
    readonly via: string | undefined;
  }[];
  /** The newest run of each job. */
  readonly jobs: readonly ServiceRun[];
  /** The jobs of `every()` without a known run. */
  readonly pendingJobs: readonly { readonly job: string; readonly intervalMs: number }[];
  readonly maps: readonly ServiceMap[];
  /** Rate limits and caches are among them. The sizes are sums over the members, and so include backups. */
  readonly shardedMaps: readonly {
    readonly name: string;
    readonly items: number;
    readonly bytes: number;
    /** How many members have reported it. */
    readonly members: number;
  }[];
}

export interface ServiceFinding {
  readonly type: string;
  readonly tone: 'bad' | 'warn';
  readonly cause: string;
  readonly fix: string;
}

export interface ServiceMember {
  readonly id: string;
  readonly address: string;
  /** `unknown`: others list it, but it gave no report. */
  readonly state: 'ready' | 'not ready' | 'unknown';
  /** How many members it sees, itself included. */
  readonly sees: number | undefined;
}

export interface ServiceRun {
  readonly job: string;
  readonly member: string;
  readonly outcome: string;
  readonly dueUnixMs: number;
  readonly durationMs: number | undefined;
}

/** The largest copy of a map. `fewestItems` is lower while a member lags. */
export interface ServiceMap {
  readonly name: string;
  readonly items: number;
  readonly fewestItems: number;
  readonly bytes: number;
}
