import { stringify } from 'yaml';
import { PROPAGATION_MS } from '../../checks/ring-figures.ts';
import { durationText } from '../../format.ts';
import { sum } from '../../mean.ts';
import type { ConfigTree } from '../../scenario/config-tree.ts';
import { productSetupOf } from '../../scenario/product/blueprint.ts';
import { type ProductSetup, SINGLE_BINARY } from '../../world/product/setup.ts';
import { overlaid } from '../../world/servers/config.ts';
import {
  ASSUMED_ZONES,
  type Deployment,
  essentialSettings,
  type Pod,
  treeOf,
} from './deployment.ts';

const MINUTE_MS = 60_000;
/** Later pods of a rollout meet the same ring as the first, and would only lengthen the run. */
const MAX_ROLLED = 6;
/** What a pod's restart takes besides its configured waits: the leave, the join and the pause. */
const RESTART_MS = 15_000;
/** The pods have registered by then, and even Tempo's slow default gossip has spread their first heartbeats. */
const STARTED_MS = 60_000;
/** Its settings are those of each pod, which one configuration does not show. */
const ZONE_ROUTING = 'memberlist.zone_aware_routing.enabled';

interface Group {
  readonly name: string;
  readonly component: string;
  readonly count: number;
  readonly zones: readonly string[];
  readonly workload?: Pod['workload'];
}

/** A scenario of a deployment, with a rollout, a lost zone and a partition. @throws {ConfigError} */
export function scenarioText(deployment: Deployment): string {
  const { product, pods, notes, warnings = [], isBehindService } = deployment;
  const { [ZONE_ROUTING]: zoneRouting, ...settings } = deployment.settings;
  const tree = essentialSettings({ ...deployment, settings });
  const known = zonesOf(pods);
  const ownTree = ({ workload }: Pick<Group, 'workload'>): ConfigTree => {
    const { [ZONE_ROUTING]: _, ...own } = workload?.settings ?? {};
    return treeOf(product, own);
  };
  const setupOf = (pod: Pick<Group, 'component' | 'workload'>): ProductSetup =>
    productSetupOf(
      { product, component: pod.component, tree: overlaid(tree, ownTree(pod)), isBehindService },
      pods,
    );
  const { rules } = setupOf(
    pods.find(({ component }) => component === 'distributor') ?? { component: 'distributor' },
  ).main;
  const assumed = [...new Set([...rules.excludedZones.value.map(zoneName), ...ASSUMED_ZONES])];
  // Pods with the same number own the same partition, so each zone needs numbers of its own.
  const isPerZone = (component: string): boolean =>
    (known.length > 0 || rules.zones.value) &&
    setupOf({ component }).memberships.some(({ ring }) => ring.rules.partitions);
  const zones = known.length > 0 ? known : assumed;
  const groups = pods.some(({ workload }) => workload)
    ? workloadGroups(pods, zones)
    : groupsOf(pods, zones, isPerZone);
  const rolled = groups.filter((group) =>
    setupOf(group).memberships.some(({ ring }) => ring.takesData),
  );
  const [setup] = rolled.map(setupOf);
  const isAlone = pods.length === 1;
  const comments = [
    ...warnings,
    ...notes,
    ...(isAlone ? ['A sole pod has no redundancy, so requests fail whenever it is down.'] : []),
    ...(pods.some(({ zone }) => zone === '')
      ? ['Pods whose zone is unknown are spread evenly over the zones.']
      : []),
    ...(zoneRouting === 'true'
      ? ['Zone-aware routing is left out: set it, with zone and role, in the config of each group.']
      : []),
  ];
  const lines = [
    ...comments.map((comment) => `# ${comment}`),
    `description: ${setup?.title} goes through ${isAlone ? 'a rollout and an outage' : 'a rollout, an outage and a partition'}.`,
    `product: ${product}`,
    ...(isBehindService ? ['# Only ready pods get requests.', 'behind_service: true'] : []),
    "# The product's own keys or flags. What is missing has the product's default.",
    stringify({ config: tree }).trimEnd(),
    'nodes:',
    ...groups.map((group) => groupLine(group, ownTree(group))),
    ...faultLines(groups, rolled, setup, known.length > 0 || rules.zones.value),
  ];
  return `${lines.join('\n')}\n`;
}

/** A selector takes no spaces, and other characters would need quotes. */
function zoneName(zone: string): string {
  return zone.replace(/[^\w.-]/g, '_');
}

function zonesOf(pods: readonly Pod[]): readonly string[] {
  const zones = new Set(pods.map(({ zone }) => zoneName(zone)).filter(Boolean));
  return [...zones].sort((a, b) => (a < b ? -1 : 1));
}

/** One group for each component, or one for each of its zones if they do not take turns. */
function groupsOf(
  pods: readonly Pod[],
  allZones: readonly string[],
  isPerZone: (component: string) => boolean,
): readonly Group[] {
  return [...new Set(pods.map(({ component }) => component))].flatMap((component) => {
    const own = pods
      .filter((pod) => pod.component === component)
      .map(({ zone }, at) => zoneName(zone) || allZones[at % allZones.length]);
    const name = component === SINGLE_BINARY ? 'node' : component;
    const zones = allZones.filter((zone) => own.includes(zone));
    const parts = zones.map((zone) => {
      const count = own.filter((one) => one === zone).length;
      // A sole node gets no number, and that of `zone-2` would count as its partition.
      return { name: `${name}-${zone}${count === 1 ? '-0' : ''}`, component, count, zones: [zone] };
    });
    const takeTurns = parts.every(
      ({ count }, at) => count === Math.ceil((own.length - at) / zones.length),
    );
    return takeTurns && !isPerZone(component)
      ? { name, component, count: own.length, zones }
      : parts;
  });
}

/** One group for each workload, so that its pods keep their numbers, which are those of their partitions. */
function workloadGroups(pods: readonly Pod[], allZones: readonly string[]): readonly Group[] {
  const taken = new Set<string>();
  const keyOf = ({ component, zone, workload }: Pod): string =>
    `${component} ${zone} ${workload?.name}`;
  return [...new Map(pods.map((pod) => [keyOf(pod), pod]))].map(
    ([key, { component, zone, workload }]) => {
      const count = pods.filter((pod) => keyOf(pod) === key).length;
      let name = [component === SINGLE_BINARY ? 'node' : component, zoneName(zone)]
        .filter(Boolean)
        .join('-');
      while (taken.has(name)) name = `more-${name}`;
      taken.add(name);
      const zones = zone === '' ? allZones.slice(0, count) : [zoneName(zone)];
      return { name: count === 1 ? `${name}-0` : name, component, count, zones, workload };
    },
  );
}

function groupLine({ name, component, count, zones }: Group, config: ConfigTree): string {
  const group = {
    name,
    ...(component !== SINGLE_BINARY && { component }),
    count,
    zones,
    ...(Object.keys(config).length > 0 && { config }),
  };
  return `  - ${stringify(group, {
    collectionStyle: 'flow',
    lineWidth: 0,
    flowCollectionPadding: false,
  })
    .trimEnd()
    .replace(/^\{(.*)\}$/, '{ $1 }')}`;
}

/** How long a pod waits by its configuration when it stops and starts. */
function waitsMs(setup: ProductSetup | undefined): number {
  const waits = (setup?.memberships ?? []).map(
    ({ lifecycle: one }) =>
      one.finalSleepMs +
      one.joinAfterMs +
      one.observePeriodMs +
      one.minReadyMs * (one.drainsAfterLeaving ? 2 : 1),
  );
  return setup?.service ? sum(waits) + setup.service.metastoreMs : Math.max(0, ...waits);
}

function faultLines(
  groups: readonly Group[],
  rolled: readonly Group[],
  setup: ProductSetup | undefined,
  hasZones: boolean,
): readonly string[] {
  const waitMs = waitsMs(setup);
  const periodMs = setup?.main.rules.periodMs.value ?? 0;
  // In a small cluster, dskit's default gossip misses a heartbeat now and then. That alone harms no request.
  const oldestMs = periodMs + Math.max(PROPAGATION_MS, periodMs + 5000);
  const names = rolled.flatMap(({ name, count }) =>
    count === 1 ? name : Array.from({ length: count }, (_, n) => `${name}-${n}`),
  );
  const restarts = (count: number): number =>
    Math.ceil((count * (waitMs + RESTART_MS)) / MINUTE_MS);
  const rollout = Math.max(restarts(1), Math.ceil((STARTED_MS + 2 * oldestMs) / MINUTE_MS));
  const rolledZones = new Set(rolled.flatMap(({ zones }) => zones)).size;
  const isByZone =
    rolledZones > 1 &&
    rolled.every(({ workload, zones }) => workload?.rollsByZone && zones.length === 1);
  const loss = rollout + restarts(isByZone ? rolledZones : Math.min(names.length, MAX_ROLLED));
  const partition = loss + 2 + restarts(1);
  const at = (minutes: number): string => durationText(minutes * MINUTE_MS);
  const during = (from: number, to: number): readonly string[] =>
    ['writes', 'queries'].map(
      (path) =>
        `  - ${path} succeed between ${at(from)} and ${durationText(to * MINUTE_MS - 1000)}`,
    );
  const zone = `zone ${rolled.at(-1)?.zones.at(-1)}`;
  const side = new Set(groups.flatMap(({ zones }) => zones)).size > 1 ? zone : names[0];
  // An assumed zone with several pods of a ring would fail for a placement that the cluster may not have.
  const losesZone = hasZones || groups.every(({ count }) => count <= ASSUMED_ZONES.length);
  const isAlone = groups.length === 1 && names.length === 1;
  return [
    `duration: ${at(partition + 12)}`,
    'timeline:',
    ...(isByZone
      ? [
          '  # A rollout, zone by zone. Each pod gets a new address, and the next zone waits until all are ready.',
          `  - { at: ${at(rollout)}, deploy: { nodes: component ${rolled[0]?.component}, by_zone: true, pause: 5s } }`,
        ]
      : [
          `  # A rollout${names.length > MAX_ROLLED ? ' of the first pods' : ''}. Each pod gets a new address, and the next waits until it is ready.`,
          `  - { at: ${at(rollout)}, deploy: { nodes: [${names.slice(0, MAX_ROLLED).join(', ')}], wait_ready: true, pause: 5s } }`,
        ]),
    `  # A ${losesZone ? 'zone' : 'pod'} is lost, and comes back.`,
    `  - { at: ${at(loss)}, kill: ${losesZone ? zone : names.at(-1)}, for: 2m }`,
    '  # A long partition. Sides that have forgotten each other need memberlist.rejoin_interval to reunite.',
    `  ${isAlone ? '# ' : ''}- { at: ${at(partition)}, partition: [${side}, rest], for: 10m }`,
    'assert:',
    ...(periodMs > 0
      ? [
          '  # Before any fault: gossip is fast enough, and misses at most one heartbeat in a row.',
          `  - oldest heartbeat age < ${durationText(oldestMs)} between ${durationText(STARTED_MS)} and ${durationText(rollout * MINUTE_MS - 1000)}`,
        ]
      : []),
    '  # During the rollout.',
    ...during(rollout, loss),
    '  # During that loss, and while the pods start again.',
    ...during(loss, partition),
    '  # After the partition.',
    '  - all views equal within 2m after heal',
    '  - writes succeed at end',
    '  - queries succeed at end',
  ];
}
