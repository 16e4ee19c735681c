// The classes and functions of today, which also take and return the shapes of the first release.

import type { PartialConfig } from '@ml/config';
import type * as results from '../scenario/result.ts';
import * as runs from '../scenario/run.ts';
import * as scenarios from '../scenario/scenario.ts';
import * as current from '../world/servers/cluster.ts';
import type { SimEvent, SimObserver } from '../world/servers/events.ts';
import * as members from '../world/servers/member.ts';
import type { SimWorld } from '../world/servers/world.ts';
import {
  areFirstOptions,
  type FirstEvent,
  type FirstOptions,
  firstEventOf,
  flattened,
  type NodeConfig,
  type RunningNode,
  runningNode,
  withNested,
} from './first-release.ts';

interface Configured {
  /** The configuration, as for ml-server. */
  readonly config?: PartialConfig<NodeConfig>;
}

/** Options of one node. Omitted ones come from {@link SimClusterOptions}. */
export interface SimNodeOptions extends Omit<current.SimNodeOptions, 'config'>, Configured {}

/** Options of a SimCluster. */
export interface SimClusterOptions extends Omit<current.SimClusterOptions, 'config'>, Configured {
  /** The nodes to begin with, or how many. Default 0. */
  readonly nodes?: number | readonly SimNodeOptions[];
}

/** @deprecated Use `SimNode['spec']`. */
export interface SimNodeSpec extends members.SimNodeSpec {
  readonly config: NodeConfig;
}

/** A scenario that was read and checked. */
export interface Scenario extends scenarios.Scenario {
  readonly config: NodeConfig;
}

/** Options of `runScenario`. */
export interface RunScenarioOptions extends Omit<results.RunScenarioOptions, 'onCluster'> {
  /** Called with the cluster before it starts, to observe it. A scenario with a `program` has none. */
  readonly onCluster?: (cluster: SimCluster) => void;
}

const nestedSpecs = new WeakMap<members.SimNodeSpec, SimNodeSpec>();
const runningNodes = new WeakMap<object, RunningNode>();

/** One node of a simulated cluster: a machine, and the processes that run on it one after the other. */
export class SimNode extends members.SimNode {
  override get spec(): SimNodeSpec {
    const flat = super.spec;
    const nested = nestedSpecs.get(flat) ?? { ...flat, config: withNested(flat.config) };
    nestedSpecs.set(flat, nested);
    return nested;
  }

  /** @deprecated Use {@link kv}, {@link ring} and the event `ready`. */
  get node(): RunningNode | undefined {
    const { parts } = this;
    if (parts === undefined) return undefined;
    const node = runningNodes.get(parts.joined) ?? runningNode(parts);
    runningNodes.set(parts.joined, node);
    return node;
  }

  /** Changes the node's options from its next start on. */
  override configure(change: Parameters<members.SimNode['configure']>[0] & Configured): void {
    super.configure(withFlatConfig(change));
  }
}

/** What {@link SimCluster} returns, because it makes its nodes itself. */
export interface SimCluster {
  /** All nodes ever added, in the order of their numbers. */
  get nodes(): readonly SimNode[];
  /** Nodes that are up: neither paused nor leaving. */
  get live(): readonly SimNode[];
  /** The node of that name. @throws {SimUsageError} when there is none */
  node(name: string): SimNode;
}

/**
 * Whole clusters in virtual time: production code over a simulated network and DNS. The same seed gives the same run,
 * which `trace.sha256` proves. Time passes only in {@link runFor}, {@link runUntil} and {@link settle}.
 */
// biome-ignore lint/suspicious/noUnsafeDeclarationMerging: the interface only narrows inherited members
export class SimCluster extends current.SimCluster {
  override readonly options: SimClusterOptions;

  private constructor(options: SimClusterOptions) {
    super(withFlatConfig(options));
    this.options = options;
  }

  /** @deprecated Remove `checkPlain`, and move the keys of `memberlist.kv` and `memberlist.transport` up. */
  static override create(
    options: SimClusterOptions & FirstOptions,
  ): { observe(observer: (event: FirstEvent) => void): Disposable } & SimCluster;
  /** A cluster whose nodes are not started yet. @throws {ConfigError} when the configuration is wrong */
  static override create(options: SimClusterOptions): SimCluster;
  static override create(options: SimClusterOptions): SimCluster {
    return new SimCluster(options).withFirstNodes();
  }

  /** Adds a node without starting it. @throws {ConfigError} @throws {SimUsageError} when its name is taken */
  override add(options: SimNodeOptions = {}): SimNode {
    return this.node(super.add(withFlatConfig(options)).name);
  }

  /** Changes some options of a node from its next start on. @throws {ConfigError} */
  override configure(name: string, config: PartialConfig<NodeConfig>): void {
    super.configure(name, flattened(config));
  }

  /** Calls `observer` with every event from now on. Disposing ends it. */
  override observe(observer: SimObserver): Disposable {
    if (!areFirstOptions(this.options)) return super.observe(observer);
    // With these options, `create` declares the observer to take a FirstEvent.
    return super.observe((event) => observer(firstEventOf(event) as SimEvent));
  }

  protected override newNode(
    world: SimWorld,
    spec: members.SimNodeSpec,
    number: number,
    ip: string,
  ): SimNode {
    return new SimNode(world, spec, number, ip);
  }
}

/**
 * Reads and checks a scenario file. `name` is its name in messages, and its path if it has a `program`.
 * @throws {ScenarioError} that lists everything that is wrong, with its place in the file
 * @throws {SimUsageError} when an override is not `path=value`
 */
export function readScenario(
  name: string,
  yaml: string,
  overrides: scenarios.ScenarioOverrides = {},
): Scenario {
  const scenario = scenarios.readScenario(name, yaml, overrides);
  return { ...scenario, config: withNested(scenario.config) };
}

/**
 * Runs a scenario to its end, or until the signal aborts.
 * @throws {SimUsageError} when the timeline does something impossible, for example kills a node that is down
 */
export function runScenario(
  scenario: Scenario,
  options: RunScenarioOptions = {},
): Promise<results.RunResult> {
  // `onCluster` gets the cluster that `create` has made.
  return runs.runScenario(scenario, options as results.RunScenarioOptions, SimCluster.create);
}

function withFlatConfig<Options extends Configured>(options: Options): Options {
  return options.config === undefined ? options : { ...options, config: flattened(options.config) };
}
