export { type Cluster, type ClusterOptions, prepareCluster, startCluster } from './base/cluster-node.ts';
export { type OpenClusterOptions, openCluster } from './open-cluster.ts';
export type { JoinReadiness, JoinStage } from './base/readiness.ts';
