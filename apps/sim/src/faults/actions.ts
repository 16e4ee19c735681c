import { ringCodec } from '@ml/ring';
import { ringKeyOf } from '@ml/ring/config';
import { forgetInstance } from '@ml/ring/lifecycle';
import { MlError, type Random } from '@ml/runtime';
import type { SimCluster } from '../world/cluster.ts';
import type { SimNode } from '../world/member.ts';
import { linkFaults } from './link-text.ts';
import { NodeSetting } from './node-setting.ts';
import { selectNodes } from './select.ts';
import type { Action, Selector } from './timeline.ts';

type Block = Readonly<Record<string, unknown>>;

/** A node that the timeline adds. What is left out is as for the cluster's other nodes. */
export interface AddedNode {
  readonly name?: string | undefined;
  readonly cluster?: string | undefined;
  readonly zone?: string | undefined;
  readonly ip?: string | undefined;
  readonly config?: Block | undefined;
}

/** What faults are done to. */
export interface FaultContext {
  readonly cluster: SimCluster;
  /** Changes the configuration that a node has from its next start on. */
  readonly configure: (node: SimNode, change: Block) => void;
  /** Adds a node without starting it. */
  readonly add: (node: AddedNode) => SimNode;
}

/** Is told of work that takes virtual time, and of faults that go on changing the cluster. */
export interface Progress {
  readonly later: (work: Promise<void>) => void;
  readonly changed: () => void;
  /** There is no node that the action can be done to, for this reason. */
  readonly impossible: (reason: string) => void;
}

/** Ends what an action has begun; undefined when there is nothing to end. */
type Undo = (() => void) | undefined;

/** Begins actions on a cluster. */
export class Actions {
  readonly #context: FaultContext;
  readonly #random: Random;
  readonly #progress: Progress;
  readonly #turnMs = new NodeSetting((node, ms) => node.setTurnMs(ms));
  readonly #clockSkewMs = new NodeSetting((node, ms) => node.setClockSkewMs(ms));

  constructor(context: FaultContext, random: Random, progress: Progress) {
    this.#context = context;
    this.#random = random;
    this.#progress = progress;
  }

  /** Begins an action. `index` is its number in the timeline. */
  begin(index: number, action: Action): Undo {
    return this.#onNodes(action) ?? this.#onNetwork(action) ?? this.#onCluster(index, action);
  }

  #onNodes(action: Action): Undo {
    const { kill, stop, start, pause, resume } = action;
    if (kill !== undefined) return this.#each(kill, isRunning, killed);
    if (stop !== undefined) return this.#each(stop, isUp, (node) => this.#stop(node));
    if (start !== undefined) return this.#each(start, isDown, started);
    if (pause !== undefined) return this.#each(pause, isUp, paused);
    if (resume !== undefined) return this.#each(resume, isPaused, resumed);
    const { restart, slow_cpu: slow, clock_skew: skew } = action;
    if (restart !== undefined) {
      return this.#each(restart.nodes, isRunning, (node) => this.#restart(node, restart));
    }
    if (slow !== undefined) {
      return this.#each(slow.nodes, isAny, (node) => this.#turnMs.change(node, slow.turn));
    }
    if (skew === undefined) return undefined;
    return this.#each(skew.nodes, isAny, (node) => this.#clockSkewMs.change(node, skew.by));
  }

  #onNetwork(action: Action): Undo {
    const { cluster } = this.#context;
    const { partition, block, link, dns } = action;
    if (partition !== undefined) return undoing(cluster.partition(...this.#groups(partition)));
    if (block !== undefined) {
      const [from, to] = [block.from, block.to].map((nodes) => names(this.#select(nodes, isAny)));
      return undoing(cluster.block(from ?? [], to ?? []));
    }
    if (link !== undefined) {
      const { nodes: texts, zones, ...faults } = link;
      const nodes = texts && names(this.#select(texts, isAny));
      return undoing(cluster.links.change({ nodes, zones, faults: linkFaults(faults) }));
    }
    if (dns === undefined) return undefined;
    const nodes = dns.nodes && names(this.#select(dns.nodes, isAny));
    cluster.setDnsFault(dns.fault, nodes);
    return () => cluster.setDnsFault(undefined, nodes);
  }

  /** Actions that nothing ends. */
  #onCluster(index: number, action: Action): undefined {
    const { configure, add, cluster } = this.#context;
    const { ip_reuse: reuse, rolling_update: update, scale, config, forget } = action;
    if (reuse !== undefined) {
      const old = cluster.node(reuse.of);
      if (isRunning(old)) old.kill();
      const { name, config: own } = reuse;
      add({ name, cluster: reuse.cluster ?? old.spec.cluster, ip: old.ip, config: own }).start();
    } else if (update !== undefined) {
      this.#progress.later(this.#rollingUpdate(update));
    } else if (scale !== undefined) {
      const random = this.#random.fork(`scale ${index}`);
      const { live } = cluster;
      if (live.length < scale.remove) this.#progress.impossible(`only ${live.length} nodes are up`);
      for (const node of random.shuffle(live).slice(0, scale.remove)) this.#stop(node);
      const { zone, cluster: name } = scale;
      for (let n = 0; n < scale.add; n++) add({ zone, cluster: name }).start();
    } else if (config !== undefined) {
      for (const node of this.#select(config.nodes, isAny)) {
        configure(node, config.set);
        if (isRunning(node)) cluster.restart(node.name);
      }
    } else if (forget !== undefined) {
      for (const node of this.#select(forget.instances, isAny)) {
        this.#progress.later(this.#forget(node, forget.by));
      }
    }
    return undefined;
  }

  /** Begins something on each of the nodes that is `eligible`. */
  #each(
    texts: Selector,
    eligible: (node: SimNode) => boolean,
    begin: (node: SimNode) => Undo,
  ): () => void {
    const undos = this.#eligible(texts, eligible).map(begin);
    return () => {
      for (const undo of undos) undo?.();
    };
  }

  /** The selected nodes that are `eligible`. There must be one. */
  #eligible(texts: Selector, eligible: (node: SimNode) => boolean): readonly SimNode[] {
    const selected = this.#select(texts, eligible);
    const nodes = selected.filter(eligible);
    if (nodes.length === 0) {
      const states = selected.map(({ name, state }) => `${name} is ${state}`);
      this.#progress.impossible(states.join(', ') || 'no node is in the right state');
    }
    return nodes;
  }

  #stop(node: SimNode): Undo {
    const stopped = node.stop();
    this.#progress.later(stopped);
    // It may take longer to leave than the fault lasts.
    return () => this.#progress.later(stopped.then(() => started(node)));
  }

  #restart(node: SimNode, { address, disk }: NonNullable<Action['restart']>): Undo {
    node.kill();
    if (disk === 'lost') node.loseDisk();
    return () => {
      if (isDown(node)) this.#context.cluster.restart(node.name, { address });
    };
  }

  /** The names of the nodes in each group of a partition. `rest` stands for all nodes that no other group names. */
  #groups(groups: readonly Selector[]): readonly (readonly string[])[] {
    const taken = new Set<SimNode>();
    const chosen = groups.map((texts) => {
      if (texts.includes('rest')) return undefined;
      const nodes = this.#select(texts, (node) => !taken.has(node));
      for (const node of nodes) taken.add(node);
      return names(nodes);
    });
    return chosen.map((group, index) => {
      return group ?? names(this.#select(groups[index] ?? [], isAny, taken));
    });
  }

  #select(
    texts: Selector,
    eligible: (node: SimNode) => boolean,
    taken?: ReadonlySet<SimNode>,
  ): readonly SimNode[] {
    const { cluster } = this.#context;
    const selection = { cluster, random: this.#random, eligible };
    return selectNodes(texts, taken === undefined ? selection : { ...selection, taken });
  }

  /** Takes an instance out of the ring on the page of another node, as an operator does. */
  async #forget(instance: SimNode, by: string | undefined): Promise<void> {
    const { cluster } = this.#context;
    const others = cluster.live.filter((node) => {
      return node !== instance && node.spec.cluster === instance.spec.cluster;
    });
    const page = by === undefined ? others[0] : cluster.node(by);
    if (page?.ring === undefined || page.kv === undefined) {
      const reason = page === undefined ? 'no other node is up' : `${page.name} is not up`;
      cluster.note(`nobody can forget ${instance.name}: ${reason}`);
      return;
    }
    try {
      const ringKey = ringKeyOf(page.spec.config.ring);
      await forgetInstance(page.kv.client(ringCodec), ringKey, instance.name);
    } catch (error) {
      // The page would show the same error to the operator.
      if (!MlError.is(error)) throw error;
      cluster.note(`${page.name} could not forget ${instance.name}: ${error.message}`);
    }
  }

  async #rollingUpdate(update: NonNullable<Action['rolling_update']>): Promise<void> {
    const { cluster, configure } = this.#context;
    for (const node of this.#eligible(update.nodes, isRunning)) {
      if (!isRunning(node)) continue;
      if (update.graceful && node.state === 'up') await node.stop();
      if (update.config !== undefined) configure(node, update.config);
      cluster.restart(node.name, { address: update.address });
      this.#progress.changed();
      await new Promise<void>((resolve) => {
        cluster.runtime.timers.after(update.pause, resolve);
      });
    }
  }
}

function names(nodes: readonly SimNode[]): readonly string[] {
  return nodes.map(({ name }) => name);
}

function undoing(change: Disposable): () => void {
  return () => change[Symbol.dispose]();
}

function killed(node: SimNode): Undo {
  node.kill();
  return () => started(node);
}

function started(node: SimNode): undefined {
  if (isDown(node)) node.start();
}

function paused(node: SimNode): Undo {
  node.pause();
  return () => resumed(node);
}

function resumed(node: SimNode): undefined {
  if (isPaused(node)) node.resume();
}

function isAny(): boolean {
  return true;
}

function isUp({ state }: SimNode): boolean {
  return state === 'up' || state === 'starting';
}

function isRunning({ state }: SimNode): boolean {
  return state === 'up' || state === 'starting' || state === 'paused' || state === 'leaving';
}

function isPaused({ state }: SimNode): boolean {
  return state === 'paused';
}

/** Whether no process runs on the node. */
export function isDown({ state }: SimNode): boolean {
  return state === 'new' || state === 'down' || state === 'failed';
}
