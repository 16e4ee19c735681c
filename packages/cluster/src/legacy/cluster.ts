export type {
  /** @deprecated Use `ClusterNode`. `Cluster` is also the name of what `joinCluster()` returns. */
  ClusterNode as Cluster,
} from '../base/cluster-node.ts';
