/** Components that hold no data, so that any one process can do the work of another. */
export const STATELESS: readonly string[] = [
  'distributor',
  'querier',
  'query-frontend',
  'query-scheduler',
  'ruler-querier',
  'ruler-query-frontend',
  'ruler-query-scheduler',
  'overrides-exporter',
  'tenant-settings',
  'ad-hoc-profiles',
  'compaction-worker',
];

const STATEFUL = [
  'ingester',
  'pattern-ingester',
  'segment-writer',
  'live-store',
  'store-gateway',
  'index-gateway',
  'metrics-generator',
  'compactor',
  'backend-worker',
  'ruler',
  'alertmanager',
];

/** The targets of Loki's simple scalable mode and Mimir's read-write mode. */
const GROUPS: ReadonlyMap<string, readonly string[]> = new Map([
  ['write', ['distributor', 'ingester', 'pattern-ingester']],
  ['read', ['querier', 'query-frontend']],
  [
    'backend',
    ['store-gateway', 'index-gateway', 'compactor', 'ruler', 'alertmanager', 'query-scheduler'],
  ],
]);

/** `ruler-querier` must come before `ruler`. Of the groups, only `read` is in no ring that would show it. */
const IN_NAME = new RegExp(
  `(?<=^|-)(${[...STATELESS, ...STATEFUL, 'read'].join('|')})(?![a-z])`,
  'g',
);

/** The values of `-target` that run several components, besides `all`. */
export const GROUP_TARGETS: readonly string[] = [...GROUPS.keys()];

/** The components that one value of `-target` runs. */
export function componentsOfTarget(target: string): readonly string[] {
  return GROUPS.get(target) ?? [target];
}

/** Gossip does not carry a member's target, but the charts name each pod `<release>-<target>-<suffix>`. */
export function componentsOfPod(name: string): readonly string[] {
  const target = name.match(IN_NAME)?.at(-1);
  return target === undefined ? [] : componentsOfTarget(target);
}
