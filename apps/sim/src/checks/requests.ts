import type { Random } from '@ml/runtime';
import { judgeQueries, judgeWrites, quorumOf, shareOf } from '@ml/server/internal';
import type { LinkFaults } from '@ml/transport/sim';
import { type Dependency, type KnownRing, SINGLE_BINARY } from '../world/product/setup.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';
import { runsProduct } from '../world/servers/world.ts';
import type { RingSize, Sample } from './findings.ts';
import { RingViews, ringsOf } from './ring-views.ts';

type Path = 'writes' | 'queries';

/** The components that route a path's requests. The first that a cluster has counts; without any, every node does. */
const ROUTERS: Readonly<Record<Path, readonly string[]>> = {
  writes: ['distributor'],
  queries: ['querier', 'query-frontend'],
};

/** From here on, requests over a link count as timed out. */
const BROKEN_LINK = { loss: 0.25, latencyMs: 1000 };

/**
 * Judges writes and queries with ml-server's code. A node routes by its own view of the rings, and an instance answers
 * if its process really runs and is reachable, whatever gossip says of it.
 */
export class Requests {
  readonly #cluster: SimCluster;
  readonly #random: Random;
  readonly #views = new RingViews();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#random = cluster.random.fork('requests');
  }

  figures(): NonNullable<Sample['views']> {
    const { nodes } = this.#cluster;
    const clusters = [...new Set(nodes.map(({ spec }) => spec.cluster))].map((name) => {
      const all = nodes.filter(({ spec }) => spec.cluster === name);
      const products = all.filter(({ spec }) => runsProduct(spec));
      return products.length > 0 ? products : all;
    });
    return {
      writesFail: firstOf(clusters, (members) => this.#failure('writes', members)),
      queriesFail: firstOf(clusters, (members) => this.#failure('queries', members)),
      sizes: this.#sizes(),
    };
  }

  #sizes(): Readonly<Record<string, RingSize>> {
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

  #failure(path: Path, members: readonly SimNode[]): string | undefined {
    const component = ROUTERS[path].find((name) => running(members, name).length > 0);
    const routers = (component ? running(members, component) : members).filter(({ live }) => live);
    if (routers.length === 0) return `no ${component ?? 'node'} is up`;
    const deployed = new Set(members.flatMap(({ spec }) => spec.product?.components ?? []));
    const byName = new Map(this.#cluster.nodes.map((node) => [node.name, node]));
    return firstOf(routers, (router) => {
      // The distributors' own ring only counts them, for rate limits.
      const rings = ringsOf(router).filter(
        ({ name, takesData, rules }) =>
          rules.needs?.[path] && name !== 'distributor' && (takesData || deployed.has(name)),
      );
      const others = (router.spec.product?.dependencies ?? []).filter(
        ({ component, needs }) => needs[path] && deployed.has(component),
      );
      if (rings.length === 0 && others.every(({ voters }) => voters === undefined))
        return `the scenario lacks the components that answer ${path}, such as the metastore`;
      const reason =
        firstOf(rings, (ring) => this.#ringFailure(path, router, ring, byName)) ??
        firstOf(others, (other) => this.#dependencyFailure(router, other, members));
      return reason && `on ${router.name}, ${reason}`;
    });
  }

  #ringFailure(
    path: Path,
    router: SimNode,
    ring: KnownRing,
    byName: ReadonlyMap<string, SimNode>,
  ): string | undefined {
    const view = this.#views.of(router, ring);
    if (!view?.inspection.instances.length) return `the ${ring.name} ring is empty`;
    if (ring.rules.partitions && !view.partitions) return 'the partition ring is empty';
    const isDown = (id: string): boolean => {
      const node = byName.get(id);
      if (node === undefined || !this.#answers(node, router)) return true;
      const host = node.spec.config.ring.instanceAddr || node.ip;
      return view.inspection.desc.get(id)?.addr.startsWith(`${host}:`) !== true;
    };
    if (path === 'queries') {
      if (judgeQueries(view, isDown) === true) return undefined;
      return `too few instances of the ${ring.name} ring answer`;
    }
    const share = shareOf((judgeWrites(view, isDown) ?? 0) * (ring.rules.needs?.writes ?? 1));
    if (share === 0) return undefined;
    return `${Math.ceil(share * 100)}% of writes find too few instances of the ${ring.name} ring`;
  }

  #dependencyFailure(
    router: SimNode,
    { component, voters }: Dependency,
    members: readonly SimNode[],
  ): string | undefined {
    const all = running(members, component);
    const up = all.filter((node) => this.#answers(node, router)).length;
    if (voters === undefined) return up > 0 ? undefined : `no ${component} answers`;
    // Every pod of the component itself votes, but of single binaries only as many as are configured.
    const pods = all.filter(({ spec }) => spec.component !== SINGLE_BINARY && !spec.isReplacement);
    const count = Math.max(voters, pods.length);
    if (up >= quorumOf({ count })) return undefined;
    return `the ${component} has no quorum with ${up} of ${count} voters`;
  }

  #answers(node: SimNode, router: SimNode): boolean {
    const isUp = node.live || node.state === 'leaving';
    if (!isUp || node === router) return isUp;
    const { links } = this.#cluster;
    return (
      this.#cluster.connects(router, node) &&
      this.#carries(links.between(router.ip, node.ip)) &&
      this.#carries(links.between(node.ip, router.ip))
    );
  }

  #carries({ loss = 0, latencyMs = 0 }: LinkFaults): boolean {
    const longestMs =
      typeof latencyMs === 'function' ? latencyMs(this.#random) : Math.max(...[latencyMs].flat());
    return loss < BROKEN_LINK.loss && longestMs < BROKEN_LINK.latencyMs;
  }
}

function running(nodes: readonly SimNode[], component: string): readonly SimNode[] {
  return nodes.filter(({ spec }) => spec.product?.components.includes(component));
}

function firstOf<T>(
  items: readonly T[],
  reasonOf: (item: T) => string | undefined,
): string | undefined {
  for (const item of items) {
    const reason = reasonOf(item);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
