import type { AnyMergeable, Codec } from '@ml/kv';
import type { AddedNode } from '../faults/actions.ts';
import { Faults } from '../faults/faults.ts';
import { linkFaults } from '../faults/link-text.ts';
import { SimCluster } from '../world/servers/cluster.ts';
import { overlaid } from '../world/servers/config.ts';
import type { SimNode } from '../world/servers/member.ts';
import { type ConfigTree, configOf, memberlistBlock } from './config-tree.ts';
import { type GossipBlock, gossipSettings } from './gossip-block.ts';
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
  readonly #configs = new Map<
    SimNode,
    { readonly tree: ConfigTree; readonly gossip: GossipBlock }
  >();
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
    });
    this.#applyGossip(node, tree, { ...text.gossip, ...gossip });
    return node;
  }

  #configure(node: SimNode, change: ConfigTree): void {
    const { tree: before = {}, gossip = this.#scenario.text.gossip } =
      this.#configs.get(node) ?? {};
    const tree = overlaid(before, change);
    this.#applyGossip(node, tree, gossip);
    this.cluster.configure(node.name, configOf(tree));
  }

  /** Replaces the cluster's settings, whose preset would otherwise win over the node's own options. */
  #applyGossip(node: SimNode, tree: ConfigTree, gossip: GossipBlock): void {
    this.#configs.set(node, { tree, gossip });
    node.configure({ gossip: gossipSettings(gossip, memberlistBlock(tree)) });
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
