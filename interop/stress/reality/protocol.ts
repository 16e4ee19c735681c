import type { ClusterConfig, RingFlags } from '@ml/server/internal/flags';

/** Starts a member in the process, in which none runs. Answers when it is up. */
export interface StartRequest {
  readonly name: string;
  readonly bindAddress: string;
  readonly join: readonly string[];
  readonly config: ClusterConfig & { readonly ring: RingFlags };
}

/** Tells a member when to write. */
export interface WritesRequest {
  readonly writes: readonly PlannedWrite[];
}

/** One CAS. Later writes have larger sequence numbers. */
export interface PlannedWrite {
  readonly sequence: number;
  /** In milliseconds of the monotonic clock. */
  readonly atMs: number;
}

/** What the member sees. */
export interface NodeView {
  readonly members: number;
  /** Number of ACTIVE instances in its ring. */
  readonly instances: number;
}

/** What the member has recorded since its start. Times are in milliseconds of the monotonic clock. */
export interface Recording {
  readonly writes: readonly {
    readonly sequence: number;
    readonly calledAtMs: number;
    readonly returnedAtMs: number;
  }[];
  readonly seen: readonly {
    readonly writer: string;
    readonly sequence: number;
    readonly atMs: number;
  }[];
}
