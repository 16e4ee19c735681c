import type { InstanceDesc } from '@ml/ring/model';
import { quorumOf, shareOf } from '@ml/server/internal';
import { percent } from '../format.ts';
import { sum } from '../mean.ts';
import { type Dependency, type KnownRing, SINGLE_BINARY } from '../world/product/setup.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';
import { runsProduct } from '../world/servers/world.ts';
import type { Outage, RequestPath, RingSize } from './findings.ts';
import { Reachability, type Unreachable } from './reachability.ts';
import { type RingView, RingViews, ringsOf } from './ring-views.ts';

/** The components that route a path's requests. The first that a cluster has counts; without any, every node does. */
const ROUTERS: Readonly<Record<RequestPath, readonly string[]>> = {
  writes: ['distributor'],
  queries: ['querier', 'query-frontend'],
};

/** How long a client waits for an answer. */
const REQUEST_TIMEOUT_MS = 10_000;
/** dskit's gRPC clients ping after 20 s of silence, and close the connection 10 s later. The request then goes elsewhere. */
const KEEPALIVE_MS = 30_000;
/** Kubernetes sends requests to a pod until three readiness probes, 10 s apart, have failed. */
const UNREADY_AFTER_MS = 30_000;

/** The nodes of one cluster that take part in requests. */
interface Members {
  readonly all: readonly SimNode[];
  readonly byComponent: ReadonlyMap<string, readonly SimNode[]>;
}

/** A component of a product because of which requests fail. */
export interface Culprit {
  readonly path: RequestPath;
  readonly component: string;
  /** Its ring, if too few instances of that answer. */
  readonly ring?: KnownRing;
  /** A ring entry that does not answer, or that keeps pods unready. */
  readonly entry?: string;
}

interface NodeFacts {
  /** When the fault ends that keeps a node from answering. */
  readonly silentUntilMs: (node: SimNode) => number;
  readonly isReady: (node: SimNode) => boolean;
}

interface Down {
  readonly topologyVersion: number;
  readonly ids: ReadonlySet<string>;
}

/**
 * Judges writes and queries with ml-server's code. A node routes by its own view of the rings, and an instance answers
 * if its process really runs and is reachable, whatever gossip says of it.
 */
export class Requests {
  readonly #cluster: SimCluster;
  readonly #silentUntilMs: (node: SimNode) => number;
  readonly #isReady: NodeFacts['isReady'];
  readonly #reachability: Reachability;
  readonly #views = new RingViews();
  /** By the key of the ring. Each router has its own `Unreachable`, and gets a new one with each fault. */
  readonly #down = new WeakMap<Unreachable, Map<string, Down>>();
  /** Those of the present sample, by path, ring and component. */
  readonly #culprits = new Map<string, readonly Culprit[]>();

  constructor(cluster: SimCluster, { silentUntilMs, isReady }: NodeFacts) {
    this.#isReady = isReady;
    this.#cluster = cluster;
    this.#silentUntilMs = silentUntilMs;
    this.#reachability = new Reachability(cluster);
  }

  /** What fails now. Of several clusters, the worst counts. */
  judge(): Readonly<Record<RequestPath, Outage | undefined>> {
    this.#reachability.nextSample();
    this.#culprits.clear();
    const clusters = clustersOf(this.#cluster.nodes);
    const on = (path: RequestPath): Outage | undefined =>
      worstOf(clusters.map((members) => this.#outage(path, members)));
    return { writes: on('writes'), queries: on('queries') };
  }

  /** All causes of what {@link judge} found last. Its result names only the worst. */
  get culprits(): readonly Culprit[] {
    return [...this.#culprits.values()].flat();
  }

  /** The entries of a product's main ring whose heartbeats have timed out, as the first live node sees it. */
  staleEntries(nodes: readonly SimNode[]): readonly string[] {
    const node = nodes.find(({ live, spec }) => live && runsProduct(spec));
    const view = node?.spec.product && this.#views.of(node, node.spec.product.main);
    if (view === undefined) return [];
    const { inspection, unixMs } = view;
    return inspection.instances
      .filter((_, at) => !inspection.isFresh(at, unixMs))
      .map(({ id }) => id);
  }

  /** The rings of a product, by the component that registers in each. */
  sizes(): Readonly<Record<string, RingSize>> {
    const sizes: Record<string, RingSize> = {};
    for (const node of this.#cluster.live) {
      for (const ring of node.spec.product?.rings ?? []) {
        const view = this.#views.of(node, ring);
        if (view === undefined) continue;
        const { instances } = view.inspection;
        const stale = instances.filter((_, at) => !view.inspection.isFresh(at, view.unixMs));
        const { min = instances.length, max = 0, unhealthy = 0 } = sizes[ring.name] ?? {};
        sizes[ring.name] = {
          min: Math.min(min, instances.length),
          max: Math.max(max, instances.length),
          unhealthy: Math.max(unhealthy, stale.length),
        };
      }
    }
    return sizes;
  }

  /** Each router gets the same share of the requests. */
  #outage(path: RequestPath, members: Members): Outage | undefined {
    const component = ROUTERS[path].find((name) => members.byComponent.has(name));
    const deployed = members.byComponent.get(component ?? '') ?? members.all;
    const endpoints = deployed.filter((node) => this.#isEndpoint(node, members));
    if (!endpoints.some(({ live }) => live)) return this.#withoutRouter(path, component, deployed);
    const outages = endpoints.flatMap((router) => {
      if (router.live) return [this.#routed(path, router, members)];
      const isWaitedFor = component !== undefined && this.#stillGetsRequests(router);
      return isWaitedFor ? [{ share: 1, reason: `${path} time out at ${router.name}` }] : [];
    });
    const worst = worstOf(outages);
    return (
      worst && { ...worst, share: sum(outages.map((one) => one?.share ?? 0)) / outages.length }
    );
  }

  /** Whether a node's Service, if it has one, lists it. A process with a metastore is unready without a Raft quorum. */
  #isEndpoint(node: SimNode, { byComponent }: Members): boolean {
    const { product } = node.spec;
    if (product?.service === undefined) return true;
    const raft = product.dependencies.find(
      ({ component, voters }) => voters && product.components.includes(component),
    );
    if (!this.#isReady(node)) return false;
    if (raft === undefined || !node.live) return true;
    const voters = byComponent.get(raft.component) ?? [];
    return this.#atDependency(raft, voters, this.#reachability.from(node)) === undefined;
  }

  #withoutRouter(
    path: RequestPath,
    component: string | undefined,
    deployed: readonly SimNode[],
  ): Outage {
    if (component !== undefined) this.#blame({ path, component }, this.staleEntries(deployed));
    const reason = deployed.some(({ live }) => live)
      ? `the Service for ${path} has no ready pod`
      : `no ${component ?? 'node'} is up`;
    return { share: 1, reason };
  }

  /** The first router that fails stands for the others. */
  #blame(culprit: Culprit, entries: Iterable<string> = []): void {
    const key = [culprit.path, culprit.ring?.key, culprit.component].join();
    if (!this.#culprits.has(key))
      this.#culprits.set(key, [
        culprit,
        ...Array.from(entries, (entry) => ({ entry, ...culprit })),
      ]);
  }

  #routed(path: RequestPath, router: SimNode, members: Members): Outage | undefined {
    const { byComponent } = members;
    // The distributors' own ring only counts them, for rate limits.
    const rings = ringsOf(router).filter(
      ({ name, takesData, rules }) =>
        rules.needs?.[path] && name !== 'distributor' && (takesData || byComponent.has(name)),
    );
    const others = (router.spec.product?.dependencies ?? []).filter(
      ({ component, needs }) => needs[path] && byComponent.has(component),
    );
    if (rings.length === 0 && others.every(({ voters }) => voters === undefined)) {
      const reason = `the scenario lacks the components that answer ${path}, such as the metastore`;
      return { share: 1, reason, isUnserved: true };
    }
    const unreachable = this.#reachability.from(router);
    const worst = worstOf([
      ...rings.map((ring) => {
        const outage = this.#inRing(path, router, ring);
        const down = this.#down.get(unreachable)?.get(ring.key)?.ids;
        if (outage && router.spec.product) this.#blame({ path, component: ring.name, ring }, down);
        return outage;
      }),
      ...others.map((other) => {
        const { component, voters } = other;
        // An unready voter still votes.
        const pods = (byComponent.get(component) ?? []).filter(
          (node) => voters !== undefined || !node.spec.product?.service || this.#isReady(node),
        );
        const outage = this.#atDependency(other, pods, unreachable);
        if (outage) this.#blame({ path, component });
        return outage;
      }),
    ]);
    const isUnserved = byComponent.size > 0 && rings.some(({ name }) => !byComponent.has(name));
    return (
      worst && { share: worst.share, reason: `on ${router.name}, ${worst.reason}`, isUnserved }
    );
  }

  #inRing(path: RequestPath, router: SimNode, ring: KnownRing): Outage | undefined {
    const { name, rules } = ring;
    const view = this.#views.of(router, ring);
    if (!view?.inspection.instances.length)
      return { share: 1, reason: `the ${name} ring is empty` };
    if (rules.partitions && !view.partitions)
      return { share: 1, reason: 'the partition ring is empty' };
    const unreachable = this.#reachability.from(router);
    const { inspection, unixMs } = view;
    // With a quorum, the other replicas answer meanwhile.
    const asksOne = path === 'writes' ? rules.writesToAny : rules.needs?.queries !== 'quorum';
    const down = this.#downIn(ring, view, unreachable);
    const asked = (asksOne && down.size > 0 ? inspection.instances : []).flatMap((one, at) =>
      inspection.isWritable(at, unixMs) ? (this.#nodeOf(one) ?? []) : [],
    );
    const weight = path === 'writes' ? (rules.needs?.writes ?? 1) : 1;
    const share = shareOf(this.#views.failingShare(path, view, down) * weight);
    const reason =
      path === 'writes'
        ? `${percent(share)} of writes find too few instances of the ${name} ring`
        : `too few instances of the ${name} ring answer`;
    return worstOf([{ share, reason }, this.#timeouts(path, asked, unreachable, weight)]);
  }

  /** The ids of the instances that do not answer. */
  #downIn(
    { key }: KnownRing,
    { inspection }: RingView,
    unreachable: Unreachable,
  ): ReadonlySet<string> {
    const { topologyVersion, instances } = inspection;
    const known = this.#down.get(unreachable) ?? new Map<string, Down>();
    const last = known.get(key);
    if (last?.topologyVersion === topologyVersion) return last.ids;
    const down = instances.filter((one) => {
      const node = this.#nodeOf(one);
      return node === undefined || unreachable.has(node);
    });
    const ids = new Set(down.map(({ id }) => id));
    this.#down.set(unreachable, known.set(key, { topologyVersion, ids }));
    return ids;
  }

  /** Undefined if the instance has the address of an earlier host. */
  #nodeOf({ id, addr }: InstanceDesc): SimNode | undefined {
    const node = this.#cluster.find(id);
    return addr.startsWith(`${node?.spec.config.ring.instanceAddr || node?.ip}:`)
      ? node
      : undefined;
  }

  #atDependency(
    { component, voters }: Dependency,
    all: readonly SimNode[],
    unreachable: Unreachable,
  ): Outage | undefined {
    const up = all.filter((node) => !unreachable.has(node)).length;
    if (voters === undefined) {
      return up > 0
        ? this.#timeouts('queries', all, unreachable, 1)
        : { share: 1, reason: `no ${component} answers` };
    }
    // Every pod of the component itself votes, but of single binaries only as many as are configured.
    const pods = all.filter(({ spec }) => spec.component !== SINGLE_BINARY && !spec.isReplacement);
    const count = Math.max(voters, pods.length);
    if (up >= quorumOf({ count })) return undefined;
    return { share: 1, reason: `the ${component} has no quorum with ${up} of ${count} voters` };
  }

  /** A request goes to one of `asked`. After a refusal it tries the next, but for a silent one it waits. */
  #timeouts(
    path: RequestPath,
    asked: readonly SimNode[],
    unreachable: Unreachable,
    weight: number,
  ): Outage | undefined {
    const silent = asked.filter((node) => {
      const sinceMs = unreachable.get(node);
      // How the readers of the four products treat a broken link is not known.
      if (sinceMs === undefined || (path === 'queries' && node.state !== 'paused')) return false;
      return this.#timesOut(Math.min(sinceMs + KEEPALIVE_MS, this.#silentUntilMs(node)));
    });
    if (silent.length === 0) return undefined;
    const up = asked.filter((node) => !unreachable.has(node)).length;
    const share = (weight * silent.length) / (silent.length + up);
    return { share, reason: `${percent(share)} of ${path} time out at ${silent[0]?.name}` };
  }

  #stillGetsRequests(router: SimNode): boolean {
    const pausedAtMs = this.#reachability.pausedAtMs(router) ?? Number.NEGATIVE_INFINITY;
    return (
      this.#cluster.now < pausedAtMs + UNREADY_AFTER_MS &&
      this.#timesOut(this.#silentUntilMs(router))
    );
  }

  #timesOut(answerAtMs: number): boolean {
    return answerAtMs > this.#cluster.now + REQUEST_TIMEOUT_MS;
  }
}

/** Beside a product, ml-servers take no part. */
function clustersOf(nodes: readonly SimNode[]): readonly Members[] {
  return [...new Set(nodes.map(({ spec }) => spec.cluster))].map((name) => {
    const own = nodes.filter(({ spec }) => spec.cluster === name);
    const products = own.filter(({ spec }) => runsProduct(spec));
    const all = products.length > 0 ? products : own;
    const byComponent = new Map<string, SimNode[]>();
    for (const node of all) {
      for (const component of node.spec.product?.components ?? []) {
        if (!byComponent.has(component)) byComponent.set(component, []);
        byComponent.get(component)?.push(node);
      }
    }
    return { all, byComponent };
  });
}

/** The first with the largest share, if any is above 0. */
function worstOf(outages: readonly (Outage | undefined)[]): Outage | undefined {
  return outages.reduce<Outage | undefined>(
    (worst, one) => ((one?.share ?? 0) > (worst?.share ?? 0) ? one : worst),
    undefined,
  );
}
