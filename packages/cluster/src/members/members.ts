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
   * - `left`: it has said that it leaves.
   * - `ended`: it did not say so, but its process has ended.
   * - `dead`: it did not answer for too long. Its process may still run, and come back with a `join`. If this member finds
   *   out later that it has ended, a second `leave` says `ended`.
   */
  | {
      readonly type: 'leave';
      readonly member: ClusterMember;
      readonly reason: 'left' | 'ended' | 'dead';
    }
  /** It has other `meta`. */
  | { readonly type: 'update'; readonly member: ClusterMember }
  /** The reader was too slow and missed `count` events at this place. Read `cluster.members` again. */
  | { readonly type: 'dropped'; readonly count: number };

/** What a feature needs to know of the members. The public `Cluster` documents each part. */
export interface Members {
  readonly self: ClusterMember;
  readonly members: readonly ClusterMember[];
  events(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<ClusterEvent>;
  owner(key: string): ClusterMember;
  owners(key: string, count: number): readonly ClusterMember[];
}
