/** The lifetime of one process of a replica. Times are virtual milliseconds since the start of the run. */
export interface Life {
  readonly replica: string;
  readonly address: string;
  /** The file name of its program. */
  readonly program: string;
  readonly startMs: number;
  readyMs?: number;
  /** When it got SIGTERM. */
  stoppingMs?: number;
  endMs?: number;
  /** `exit 0`, `SIGTERM`, `SIGKILL`, `machine lost` or `uncaught exception`. */
  end?: string;
}

/** A deploy, a fault or another step of a schedule. */
export interface Fault {
  readonly label: string;
  /** Empty if it concerns the whole cluster. */
  readonly replicas: readonly string[];
  /** The fake that it breaks, or `postgres`. */
  readonly dependency?: string;
  readonly startMs: number;
  /** Absent while it lasts. */
  endMs?: number;
}

/** A line that a replica wrote. */
export interface LogLine {
  readonly atMs: number;
  readonly replica: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** A call that the simulation could not carry out, whether or not the program caught the error. */
export interface Refusal {
  readonly text: string;
  /** A `warning` is for what programs often try and can do without: a native addon, or a file outside the project. */
  readonly severity: 'error' | 'warning';
  /** Marks a warning that the simulation has gone on, but cannot tell what would really have happened. */
  readonly undecided?: true;
  /** Where and when it first happened. */
  readonly replica: string;
  readonly atMs: number;
  count: number;
}

/** A request that failed or was slow. */
export interface RequestProblem {
  readonly type: 'failed' | 'slow';
  /** When it was sent. */
  readonly atMs: number;
  readonly tookMs: number;
  /** Empty if no replica was ready. */
  readonly replica: string;
  readonly text: string;
  /** A possible reason; empty if there is none to give. */
  readonly cause: string;
  /** Whether a fault can have caused it. Deploys and scaling excuse nothing. */
  readonly excused: boolean;
  /** The label of that fault. */
  readonly excusedBy?: string;
  /** Of the first three problems of each kind that are not excused. */
  readonly evidence?: Evidence;
}

/** What was seen of a request that failed or was slow. */
export interface Evidence {
  /** Its method, its path and the start of its body. */
  readonly request: string;
  /** The start of the response's body. Absent if there was no response. */
  readonly body?: string;
  /** What the replica logged meanwhile. */
  readonly log: readonly string[];
  /** The replica's calls to fakes and to PostgreSQL meanwhile. */
  readonly calls: readonly string[];
  /** The labels of the faults and deploys in force. */
  readonly faults: readonly string[];
}

/** What the clients of the load balancer saw. */
export interface TrafficRecord {
  /** Such as `GET /orders`. */
  readonly requests: readonly string[];
  /** Whether the user chose the requests. */
  readonly named: boolean;
  /** Absent if an open port counted as ready. */
  readonly readinessProbe?: string;
  readonly slowMs: number;
  readonly sent: number;
  /** Without the excused ones, as `slow` is. */
  readonly failed: number;
  readonly slow: number;
  readonly excused: number;
  /** How many of those each fault has excused, by its label. */
  readonly excusedBy?: Readonly<Record<string, number>>;
  /** The address of a server that listens only on loopback, which no load balancer could reach. */
  readonly loopback?: string;
  /** The first 5,000 that are excused, and as many that are not. */
  readonly problems: readonly RequestProblem[];
  /** The replicas that had closed their port, and still served a keep-alive connection 10 s after SIGTERM. */
  readonly heldOpen: readonly string[];
}

/** Everything that happened in a run. The same program, seed and steps give the same record. */
export interface ProgramRecord {
  readonly program: string;
  readonly seed: number;
  readonly startUnixMs: number;
  readonly endMs: number;
  /** A hash over process lifetimes, faults, log lines and the amount of traffic, each with its time. */
  readonly traceSha256: string;
  readonly lives: readonly Readonly<Life>[];
  readonly faults: readonly Readonly<Fault>[];
  readonly logs: readonly LogLine[];
  /** The number of lines before the first of `logs`. */
  readonly droppedLogs: number;
  /** Absent in reports that earlier releases stored. */
  readonly refusals?: readonly Refusal[];
  /** Absent without the option `postgres`. */
  readonly postgres?: { readonly transactions: number };
  /** Absent if no traffic was sent. */
  readonly traffic?: TrafficRecord;
}
