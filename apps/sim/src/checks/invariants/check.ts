import type { MemberState } from '@ml/gossip';

/** A member as one node sees it. */
export interface SeenMember {
  readonly name: string;
  readonly state: MemberState;
  readonly incarnation: number;
}

/** The replicas of a key in the ring of one node; undefined when the ring finds none. */
export interface SeenLookup {
  readonly key: number;
  readonly instances: readonly { readonly id: string; readonly zone: string }[] | undefined;
}

/** The ring of one node, without tombstones. */
export interface SeenRing {
  readonly instances: readonly {
    readonly id: string;
    readonly state: string;
    readonly zone: string;
  }[];
  readonly lookups: readonly SeenLookup[];
  readonly replicationFactor: number;
  readonly zoneAware: boolean;
}

/** One live node. */
export interface SeenNode {
  readonly name: string;
  /** Its present name in the cluster. */
  readonly memberName: string;
  readonly cluster: string;
  readonly lives: number;
  /** All members that it remembers, including those that died or left. */
  readonly members: readonly SeenMember[];
  readonly queuedBroadcasts: number;
  readonly queuedChanges: number;
  /** Undefined in mode `membership`, and before it has joined the ring. */
  readonly ring: SeenRing | undefined;
}

/** All live nodes at one moment. */
export interface Snapshot {
  readonly atMs: number;
  readonly nodes: readonly SeenNode[];
  readonly pendingEvents: number;
}

/** Something that must hold. Each run has a check of its own, which can remember earlier snapshots. */
export interface Check {
  readonly name: string;
  /** What is wrong now; undefined when nothing is. Called regularly, also during faults. */
  during?(snapshot: Snapshot): string | undefined;
  /** What is still wrong after the faults; undefined when nothing is. Called until then, or until time is up. */
  atEnd?(snapshot: Snapshot): string | undefined;
}

/** The nodes of each cluster. */
export function byCluster(nodes: readonly SeenNode[]): ReadonlyMap<string, readonly SeenNode[]> {
  return Map.groupBy(nodes, ({ cluster }) => cluster);
}
