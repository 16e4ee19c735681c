// A simulated server is the server's own member, on a simulated host. The options of a real host cannot work there.
import { isDeepStrictEqual } from 'node:util';
import { ConfigError } from '@ml/config';
import { settingsOf } from '../faults/verbs.ts';
import { type ConfigTree, configOf, leavesOf, withValue } from './config-tree.ts';
import type { Problem } from './problem.ts';
import type { NodeGroup, ScenarioText } from './schema.ts';

/** The YAML paths of those options, and why each cannot work. They change what real members do, so a scenario with one is refused. */
const OF_REAL_HOSTS: readonly (readonly [path: RegExp, reason: string])[] = [
  [/^(secret\.|(memberlist|cluster)\.tls_)/, 'simulated gossip is not encrypted'],
  [/^(memberlist\.node_name|ring\.instance_id)$/, 'a node has the "name" of its group'],
  [
    /^(memberlist\.(advertise|bind)_|ring\.instance_(interface_names|enable_ipv6)$)/,
    'the simulation gives each node its address',
  ],
  [
    /^limits\.(drop_bad_digest|received_bytes|connections_per_address)$/,
    'the simulated network has no such limit',
  ],
  [/^health_check\.timeout$/, 'a simulated health check answers at once'],
];

/** These change nothing that members do, real or simulated. */
const OF_PAGES = /^(server\.(?!http_listen_port$)|metrics\.)/;

/** `ml-server` accepts this setting of Pyroscope, and does not read it. */
const WITHOUT_EFFECT = 'memberlist.local_state_cache_enabled';

/** Only the model of a Grafana product has dskit's pool of writers. */
const OF_WRITER_POOL =
  /^memberlist\.(packet_(dial|write)_timeout|max_concurrent_writes|acquire_writer_timeout)$/;

/** What a node in mode `membership` reads: the settings of the gossip protocol. */
const OF_MEMBERSHIP =
  /^(memberlist\.(stream_timeout|retransmit_factor|pull_push_interval|gossip_|dead_node_|compression_|cluster_label|zone_aware_routing\.|leave_timeout)|limits\.(members|decompressed_bytes|cpu_per_address)|cluster\.persistent_connections|compat\.strict)/;

/** A block of ml-server's options in a scenario. */
interface Block {
  readonly place: Problem['path'];
  readonly tree: ConfigTree | undefined;
  /** Whether the nodes of a product take its `memberlist` too. */
  readonly isShared?: boolean;
}

/**
 * The options of ml-server that the scenario sets, and that no simulated node would heed. `idle` are those without which the
 * result is right all the same: they concern pages, or parts that mode `membership` leaves out.
 */
export function unsimulatedOptions(
  scenario: ScenarioText,
): Record<'refused' | 'idle', readonly Problem[]> {
  const [refused, idle]: [Problem[], Problem[]] = [[], []];
  for (const { place, tree = {}, isShared } of serverBlocks(scenario)) {
    for (const keys of changedOptions(tree)) {
      const [option, path] = [keys.join('.'), [...place, ...keys]];
      const reason = isShared && OF_WRITER_POOL.test(option) ? undefined : whyUnsimulated(option);
      if (reason !== undefined) refused.push({ path, message: `${reason}: remove this option` });
      else if (OF_PAGES.test(option))
        idle.push({
          path,
          message: 'this changes nothing: a simulated node serves no pages, log or metrics',
        });
      else if (option === WITHOUT_EFFECT)
        idle.push({ path, message: 'this changes nothing: ml-server accepts it without effect' });
      else if (scenario.mode === 'membership' && !OF_MEMBERSHIP.test(option))
        idle.push({
          path,
          message: 'this changes nothing: nodes in mode membership have no ring, store or DNS',
        });
    }
  }
  return { refused, idle };
}

/** A server's file without the options of its real host. `dropped` names those that differ from their defaults. */
export function withoutRealHost(file: ConfigTree): {
  readonly tree: ConfigTree;
  readonly dropped: readonly string[];
} {
  const isOfHost = (keys: readonly string[]): boolean =>
    OF_PAGES.test(keys.join('.')) || whyUnsimulated(keys.join('.')) !== undefined;
  return {
    tree: leavesOf(file).reduce<ConfigTree>(
      (tree, [keys, value]) => (isOfHost(keys) ? tree : withValue(tree, keys, value)),
      {},
    ),
    dropped: changedOptions(file)
      .filter(isOfHost)
      .map((keys) => keys.join('.')),
  };
}

/** `ProductReader` checks the blocks of products, and the timeline of a scenario that has any. */
function serverBlocks({ config, nodes, timeline, product = 'ml-server' }: ScenarioText): Block[] {
  const isServer = (group: NodeGroup): boolean => (group.product ?? product) === 'ml-server';
  const isShared = !nodes.every(isServer);
  const changes = isShared ? [] : timeline.map(settingsOf);
  return [
    ...(product === 'ml-server' ? [{ place: ['config'], tree: config, isShared }] : []),
    ...nodes.flatMap((group, at) =>
      isServer(group) ? { place: ['nodes', at, 'config'], tree: group.config } : [],
    ),
    ...changes.flatMap((change, at) =>
      change ? { place: ['timeline', at, ...change.path], tree: change.block } : [],
    ),
  ];
}

function whyUnsimulated(option: string): string | undefined {
  if (OF_WRITER_POOL.test(option))
    return 'the simulated network of ml-server has no pool of writers';
  return OF_REAL_HOSTS.find(([pattern]) => pattern.test(option))?.[1];
}

/** The options that a block sets to another value than their default. A file that `ml-server` has printed lists all. */
function changedOptions(block: ConfigTree): readonly (readonly string[])[] {
  const defaults = configOf();
  const isDefault = (keys: readonly string[], value: unknown): boolean => {
    try {
      return isDeepStrictEqual(configOf(withValue({}, keys, value)), defaults);
    } catch (error) {
      if (error instanceof ConfigError) return false;
      throw error;
    }
  };
  return leavesOf(block).flatMap(([keys, value]) => (isDefault(keys, value) ? [] : [keys]));
}
