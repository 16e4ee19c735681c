export { ScenarioError, SimUsageError } from './errors.ts';
export {
  type RunScenarioOptions,
  readScenario,
  runScenario,
  type Scenario,
  SimCluster,
  type SimClusterOptions,
  type SimNode,
  type SimNodeOptions,
  type SimNodeSpec,
} from './legacy/cluster.ts';
export * from './legacy/index.ts';
export type { Progress, RunResult } from './scenario/result.ts';
export type { ScenarioOverrides } from './scenario/scenario.ts';
export type { SimNetworkModel, StartAllOptions } from './world/servers/cluster.ts';
export type { SimEvent, SimObserver } from './world/servers/events.ts';
export type { NodeMode, NodeState } from './world/servers/member.ts';
