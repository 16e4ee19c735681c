import type { ClusterNode } from '../base/cluster-node.ts';

/** @deprecated Use `ClusterNode`. `Cluster` is also the name of what `joinCluster()` returns. */
export type Cluster = ClusterNode;
