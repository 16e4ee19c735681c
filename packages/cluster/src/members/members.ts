/** A process of the cluster, as this one sees it. */
export interface ClusterMember {
  /** Unique to each process: a restarted process is a new member. */
  readonly id: string;
  /** A human-readable name. Several members can have the same one. */
  readonly name: string;
  /** The IP at which the others reach it. */
  readonly host: string;
  /** The member's own metadata, such as its HTTP port. Not validated: it comes from another process. */
  readonly meta: Readonly<Record<string, unknown>>;
  /** `suspect`: it has missed a probe, but has not been declared dead. */
  readonly state: 'alive' | 'suspect';
}

/** A membership change, or a loss of messages. */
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
   * Other members have gone on without this one, as after a hang, and had its keys meanwhile. Discard what this process holds in
   * memory for them. `member` is this member. One absence can be reported several times.
   */
  | { readonly type: 'excluded'; readonly member: ClusterMember }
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
