/** A process of the cluster, as this one sees it at one moment. */
export interface ClusterMember {
  /** Unique for each process: a process that starts again is another member. */
  readonly id: string;
  /** A name that people recognise. Several members can have the same one. */
  readonly name: string;
  /** The IP at which the others reach it. */
  readonly host: string;
  /**
   * What the member says about itself, the port of its HTTP server for example. Not checked: it comes from another
   * process.
   */
  readonly meta: Readonly<Record<string, unknown>>;
  /** `suspect`: it does not answer, but may still do so. */
  readonly state: 'alive' | 'suspect';
}

/** What happened to another member. */
export type ClusterEvent =
  | { readonly type: 'join'; readonly member: ClusterMember }
  /**
   * The member is gone:
   *
   * - `left`: it has left gracefully.
   * - `ended`: its process has certainly ended: another member answers at its address, or its loopback port is closed.
   * - `dead`: it cannot be reached. Its process may still run, and come back with a `join`. If this member learns more
   *   later, a second `leave` says so.
   */
  | {
      readonly type: 'leave';
      readonly member: ClusterMember;
      readonly reason: 'left' | 'ended' | 'dead';
      /** With `dead`: its host refuses connections. Usually the process has crashed, but a firewall can do that too. */
      readonly refused?: true;
    }
  /** It has other `meta`. */
  | { readonly type: 'update'; readonly member: ClusterMember }
  /**
   * Something was lost, so resynchronise what depends on it.
   *
   * - With `from`: at least `count` messages of that member did not arrive; 0 if the number is unknown. Without `topic`,
   *   they can be of any topic.
   * - Without `from`: the reader was too slow and missed `count` events, which can include such reports.
   */
  | {
      readonly type: 'dropped';
      readonly count: number;
      readonly from?: ClusterMember;
      readonly topic?: string;
    };

/** What a feature needs to know of the members. The public `Cluster` documents each part. */
export interface Members {
  readonly self: ClusterMember;
  readonly members: readonly ClusterMember[];
  events(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<ClusterEvent>;
  owner(key: string): ClusterMember;
  owners(key: string, count: number): readonly ClusterMember[];
}
