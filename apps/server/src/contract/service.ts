/** A `joinCluster` cluster as `ml-server attach` sees it: the body of `GET /api/v1/service`. */
export interface ServiceView {
  /** When the members were asked, in Unix milliseconds. */
  readonly at: number;
  readonly label: string;
  /** The most severe first. Empty if all is well. */
  readonly findings: readonly ServiceFinding[];
  readonly members: readonly ServiceMember[];
  readonly brokenLinks: readonly {
    readonly from: string;
    readonly to: string;
    readonly via: string | undefined;
  }[];
  /** The newest run of each job. */
  readonly jobs: readonly ServiceRun[];
  readonly maps: readonly ServiceMap[];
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
