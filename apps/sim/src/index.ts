export {
  SimCluster,
  type SimClusterOptions,
  type SimNetworkModel,
  type SimNodeOptions,
  type StartAllOptions,
} from './cluster/cluster.ts';
export type { SimEvent, SimObserver } from './cluster/events.ts';
export type { NodeMode, NodeState, SimNode } from './cluster/member.ts';
export { ScenarioError, SimUsageError } from './errors.ts';
export * from './legacy/index.ts';
export {
  type Progress,
  type RunResult,
  type RunScenarioOptions,
  runScenario,
} from './scenario/run.ts';
export { readScenario, type Scenario, type ScenarioOverrides } from './scenario/scenario.ts';
