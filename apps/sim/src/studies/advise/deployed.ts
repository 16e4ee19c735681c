import { PRODUCTS } from '@ml/server/internal';
import { resolved } from '../../scenario/product/blueprint.ts';
import { OUTSIDE_GOSSIP, type ProductSetup } from '../../world/product/setup.ts';
import { overlaid } from '../../world/servers/config.ts';
import { type Deployment, type Pod, treeOf } from '../init/deployment.ts';
import type { RingLoad } from './conditions.ts';
import { flagsOf, type SettingValues, settingsOf } from './knobs.ts';
import type { KnownCluster } from './known-cluster.ts';

/** A pod that gossips, with the configuration of its workload. */
interface Member {
  readonly pod: Pod;
  readonly setup: ProductSetup | undefined;
  readonly settings: SettingValues;
}

/**
 * The members, rings and gossip settings of a deployment, as a scenario of it would have them.
 * @throws {ConfigError}
 */
export function deployedCluster(deployment: Deployment): KnownCluster {
  const members = membersOf(deployment);
  const rings = Map.groupBy(
    members.flatMap(({ setup }) => setup?.memberships ?? []),
    ({ ring }) => ring.key,
  );
  const mainKey = members.find(({ setup }) => setup?.memberships.some(({ ring }) => ring.takesData))
    ?.setup?.main.key;
  const loads = new Map<string, RingLoad>();
  for (const [key, [first, ...others]] of rings) {
    if (first === undefined) continue;
    const heartbeatPeriodMs = first.ring.rules.periodMs.value;
    loads.set(key, {
      instances: 1 + others.length,
      heartbeatPeriodMs,
      tokens: first.lifecycle.tokens,
    });
  }
  // The model has the same settings for all members.
  const [usual = [], ...rarer] = [
    ...Map.groupBy(members, ({ settings }) => settingsOf(settings).join()).values(),
  ].sort((a, b) => b.length - a.length);
  return {
    product: deployment.product,
    conditions: {
      ...loads.get(mainKey ?? ''),
      grafana: true,
      nodes: members.length,
      zones: Math.max(1, new Set(members.map(({ pod }) => pod.zone).filter(Boolean)).size),
      otherRings: [...loads].flatMap(([key, load]) =>
        key === mainKey || load.heartbeatPeriodMs === 0 ? [] : [load],
      ),
    },
    settings: usual[0]?.settings ?? {},
    notes: [
      `read as ${PRODUCTS[deployment.product].title} with ${countsOf(members)}`,
      ...rarer.flatMap(([first, ...others]) =>
        first === undefined
          ? []
          : `the advice is for the settings of most pods, but ${countsOf([first, ...others])} have ${flagsOf(settingsOf(first.settings)).join(' ')}`,
      ),
    ],
  };
}

/**
 * As {@link deployedCluster}, for a deployment whose pods were assumed. Of those, it keeps only what the configuration
 * says about the ring that takes the data.
 * @throws {ConfigError}
 */
export function configuredCluster(assumed: Deployment): KnownCluster {
  const { conditions, ...known } = deployedCluster(assumed);
  const { heartbeatPeriodMs, tokens } = conditions;
  const { product, pods } = assumed;
  return {
    ...known,
    conditions: {
      grafana: true,
      ...(heartbeatPeriodMs !== undefined && { heartbeatPeriodMs }),
      ...(tokens !== undefined && { tokens }),
    },
    notes: [
      `read as the configuration of ${PRODUCTS[product].title}; each node counts as one ${pods[0]?.component === 'all' ? 'single binary' : pods[0]?.component}`,
      'a configuration file shows no flags and no pod counts: if a chart sets them, give the output of helm template',
    ],
  };
}

function membersOf({ product, settings, pods }: Deployment): readonly Member[] {
  const common = treeOf(product, settings);
  const gossiping = pods.filter(({ component }) => !OUTSIDE_GOSSIP.includes(component));
  const workloads = Map.groupBy(gossiping, (pod) => `${pod.component} ${pod.workload?.name}`);
  return [...workloads.values()].flatMap((own) => {
    const tree = overlaid(common, treeOf(product, own[0]?.workload?.settings ?? {}));
    const { config, product: setup } = resolved(
      { product, component: own[0]?.component, tree },
      pods,
    );
    const { gossipIntervalMs, gossipNodes, pushPullIntervalMs, retransmitFactor } =
      config.memberlist;
    const gossip = {
      intervalMs: gossipIntervalMs,
      fanout: gossipNodes,
      pushPullMs: pushPullIntervalMs,
      retransmitFactor,
    };
    return own.map((pod) => ({ pod, setup, settings: gossip }));
  });
}

/** `2 distributor, 12 ingester pods`. */
function countsOf(members: readonly Member[]): string {
  const byComponent = Map.groupBy(members, ({ pod }) => pod.component);
  return `${[...byComponent].map(([name, { length }]) => `${length} ${name}`).join(', ')} pods`;
}
