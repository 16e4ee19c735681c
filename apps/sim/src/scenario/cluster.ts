import type { AnyMergeable, Codec } from '@ml/kv';
import type { AddedNode } from '../faults/actions.ts';
import { Faults } from '../faults/faults.ts';
import { linkFaults } from '../faults/link-text.ts';
import { SimCluster } from '../world/servers/cluster.ts';
import { overlaid } from '../world/servers/config.ts';
import type { SimNode } from '../world/servers/member.ts';
import { type ConfigTree, configOf, memberlistBlock } from './config-tree.ts';
import { gossipSettings } from './gossip-block.ts';
import type { Scenario } from './scenario.ts';
import type { NodeGroup } from './schema.ts';

/** How a {@link ScenarioCluster} is made. */
export interface ScenarioClusterOptions {
  /** Codecs of values that nodes store besides the ring. */
  readonly codecs: readonly Codec<AnyMergeable>[];
}

/** The nodes of a scenario, and the faults of its timeline. */
export class ScenarioCluster implements AsyncDisposable {
  readonly cluster: SimCluster;
  readonly faults: Faults;
  readonly #scenario: Scenario;
  readonly #configs = new Map<SimNode, ConfigTree>();
  /** Nodes that the timeline starts. */
  readonly #waiting = new Set<SimNode>();

  constructor(scenario: Scenario, options: ScenarioClusterOptions) {
    this.#scenario = scenario;
    this.cluster = clusterOf(scenario, options);
    this.faults = new Faults({
      cluster: this.cluster,
      configure: (node, change) => this.#configure(node, change),
      add: (node) => this.#add(node),
    });
    for (const group of scenario.text.nodes) this.#addGroup(group);
  }

  /** Starts the timeline and the nodes. What happens at 0 has happened when the first node starts. */
  start(): void {
    const { timeline, start } = this.#scenario.text;
    this.faults.schedule(timeline);
    this.cluster.start({ spreadMs: start.spread, except: this.#waiting });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }

  #addGroup(group: NodeGroup): void {
    for (let n = 0; n < group.count; n++) {
      const name =
        group.name === undefined || group.count === 1 ? group.name : `${group.name}-${n}`;
      const node = this.#add({ ...group, name });
      if (!group.started) this.#waiting.add(node);
    }
  }

  #add({
    name,
    ip,
    zone,
    cluster,
    listed,
    config,
    gossip,
  }: AddedNode & Partial<NodeGroup>): SimNode {
    const { text } = this.#scenario;
    const tree = overlaid(text.config, config ?? {});
    const node = this.cluster.add({
      ...(name !== undefined && { name }),
      ...(ip !== undefined && { ip }),
      ...(zone !== undefined && { zone }),
      ...(cluster !== undefined && { cluster }),
      ...(listed !== undefined && { listed }),
      ...(config !== undefined && { config: configOf(tree) }),
      ...((gossip !== undefined || config !== undefined) && {
        gossip: gossipSettings({ ...text.gossip, ...gossip }, memberlistBlock(tree)),
      }),
    });
    this.#configs.set(node, tree);
    return node;
  }

  #configure(node: SimNode, change: ConfigTree): void {
    const tree = overlaid(this.#configs.get(node) ?? {}, change);
    this.#configs.set(node, tree);
    this.cluster.configure(node.name, configOf(tree));
  }
}

function clusterOf({ text, config }: Scenario, options: ScenarioClusterOptions): SimCluster {
  const { mode, max_packet_bytes: maxPacketBytes, zones, ...link } = text.network;
  const normal = { latencyMs: [0.2, 1] as const, ...linkFaults(link) };
  const cluster = SimCluster.create({
    seed: text.seed,
    mode: text.mode,
    config,
    gossip: gossipSettings(text.gossip, memberlistBlock(text.config)),
    codecs: options.codecs,
    network: {
      link: normal,
      ...(mode !== undefined && { mode }),
      ...(maxPacketBytes !== undefined && { maxPacketBytes }),
    },
  });
  for (const { from, to, one_way: oneWay, ...rest } of zones) {
    const between = { ...normal, ...linkFaults(rest) };
    cluster.links.setZones(from, to, between);
    if (!oneWay) cluster.links.setZones(to, from, between);
  }
  return cluster;
}
