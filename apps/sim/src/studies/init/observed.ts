import {
  componentsOfPod,
  componentsOfTarget,
  PRODUCT_NAMES,
  PRODUCTS,
  type ProductName,
  type ProductRing,
  ProductSettings,
  productOf,
  withoutSuffix,
} from '@ml/server/internal';
import * as z from 'zod';
import { SimUsageError } from '../../errors.ts';
import { type ConfigTree, leavesOf } from '../../scenario/config-tree.ts';
import { componentNames, OBSERVER, SINGLE_BINARY } from '../../world/product/setup.ts';
import { type AskObserver, apiOf, type ObserverApi } from '../observer-api.ts';
import { type Deployment, type FlatSettings, type Pod, treeOf } from './deployment.ts';

/** The parts of ml-server's API that init reads. */
const productSchema = z.object({
  name: z.enum(PRODUCT_NAMES).optional(),
  settings: z.record(z.string(), z.string()).optional(),
  behindService: z.boolean().optional(),
  servers: z.array(z.string()),
});
const clusterSchema = z.object({
  ring: z.object({
    settings: z.array(z.object({ name: z.string(), value: z.string(), source: z.string() })),
  }),
  rings: z.array(z.object({ key: z.string(), total: z.number() })),
  product: z.object({
    services: z
      .array(z.object({ name: z.string(), expected: z.int().min(0).max(1000) }))
      .default([]),
  }),
});
const instancesSchema = z.array(z.object({ id: z.string(), zone: z.string() }));
const membersSchema = z.array(z.object({ name: z.string(), state: z.string() }));

/** The settings that an observer can know from its own flags or from the ring. */
const PLACES = {
  'replication factor': 'factor',
  'zone awareness': 'zones',
  'heartbeat timeout': 'timeout',
  'heartbeat period': 'period',
} as const;

/** A ring, as the observer sees it. */
interface SeenRing {
  readonly facts: ProductRing['facts'];
  readonly instances: z.infer<typeof instancesSchema>;
  readonly settings: z.infer<typeof clusterSchema>['ring']['settings'];
}

/** Asks an observer for its product's pods and settings. What is `given` replaces what it knows. @throws {SimUsageError | ConfigError} */
export async function observedDeployment(
  get: AskObserver,
  given: {
    readonly product?: ProductName | undefined;
    readonly settings?: FlatSettings;
    readonly isBehindService?: boolean | undefined;
  },
): Promise<Deployment> {
  const ask = apiOf(get);
  const cluster = await ask(clusterSchema, 'cluster');
  const known = await ask(productSchema, 'product').catch((cause: unknown) => {
    throw new SimUsageError('--observer does not serve /api/v1/product: upgrade that ml-server', {
      cause,
    });
  });
  const product = given.product ?? known.name;
  if (product === undefined) {
    throw new SimUsageError(
      'the observer knows no Grafana product: add --product-config or --product, or start it with -product.config',
    );
  }
  if (product !== (known.name ?? product))
    throw new SimUsageError(`the observer watches ${known.name}, not ${product}`);
  const configured = given.settings ?? known.settings;
  const { rings } = productOf(PRODUCTS[product], [
    new ProductSettings(treeOf(product, configured ?? {})),
  ]);
  const inUse = rings.filter(({ key }) =>
    cluster.rings.some((one) => one.key === key && one.total > 0),
  );
  const data = inUse.find(({ facts }) => facts.takesData);
  if (data === undefined)
    throw new SimUsageError(
      `the observer sees no instance in ${rings[0]?.key}: see ml-server ring show`,
    );
  const seen: SeenRing[] = [];
  for (const ring of inUse) seen.push(await seenRing(ask, ring));
  const members = (await ask(membersSchema, 'members'))
    .filter(
      ({ name, state }) => ['alive', 'suspect'].includes(state) && !known.servers.includes(name),
    )
    .map(({ name }) => withoutSuffix(name));
  const { pods, unknown } = podsOf(product, seen, members);
  const outside = [...cluster.product.services, { name: OBSERVER, expected: known.servers.length }];
  const isOpen = rings.filter(({ facts }) => facts.takesData).length > 1;
  const isBehindService = given.isBehindService ?? known.behindService;
  return {
    product,
    isBehindService,
    settings: {
      ...(isOpen && flattened(data.facts.selectedBy ?? {})),
      ...configured,
      ...learned(seen),
    },
    pods: [
      ...pods,
      ...outside.flatMap(({ name, expected: length }) =>
        Array.from({ length }, () => ({ component: name, zone: '' })),
      ),
    ],
    notes: [
      ...(configured === undefined
        ? ['The observer has no -product.config, so the settings are defaults.']
        : []),
      ...(given.settings === undefined ? seen.flatMap(assumptionOf) : []),
      ...(isBehindService === undefined
        ? [
            'The observer does not say whether only ready pods get requests. If so, add behind_service: true.',
          ]
        : []),
      ...(unknown > 0
        ? [`Members left out, as neither a ring nor their name shows their component: ${unknown}.`]
        : []),
      'An observer rejoins after a partition, which can heal it for all. Remove its group to see the product alone.',
    ],
  };
}

async function seenRing(ask: ObserverApi, { key, facts }: ProductRing): Promise<SeenRing> {
  const { ring } = await ask(clusterSchema, 'cluster', key);
  return {
    facts,
    settings: ring.settings,
    instances: await ask(instancesSchema, 'instances', key),
  };
}

/** A pod's rings tell its component. Without any, its name does. */
function podsOf(
  product: ProductName,
  rings: readonly SeenRing[],
  members: readonly string[],
): { readonly pods: readonly Pod[]; readonly unknown: number } {
  const found = new Map<string, { components: readonly string[]; zone: string }>();
  for (const { facts, instances } of rings) {
    for (const { id, zone } of instances) {
      // Such a ring keeps the entries of pods that a rollout has replaced.
      if (!facts.takesData && facts.strategy === 'list' && !members.includes(id)) continue;
      const before = found.get(id);
      const components = [...(before?.components ?? []), facts.host ?? facts.component];
      found.set(id, { components, zone: before?.zone || zone });
    }
  }
  for (const name of members.filter((name) => !found.has(name)))
    found.set(name, { components: componentsOfPod(name), zone: '' });
  const targets = componentNames(PRODUCTS[product]);
  const pods = [...found.values()].flatMap(({ components, zone }) => {
    const runsAll = (target: string): boolean =>
      components.every((name) => componentsOfTarget(target).includes(name));
    const component = targets.find(runsAll) ?? (components.length > 1 ? SINGLE_BINARY : undefined);
    return components.length > 0 && component !== undefined ? [{ component, zone }] : [];
  });
  return { pods, unknown: found.size - pods.length };
}

function learned(rings: readonly SeenRing[]): FlatSettings {
  const entries = rings.flatMap(({ facts, settings }) =>
    Object.entries(PLACES).flatMap(([name, place]) => {
      const { source, value = '' } = settings.find((one) => one.name === name) ?? {};
      const yaml = facts.places[place]?.yaml;
      const isLearned = source === 'flag' || (source === 'observed' && place === 'period');
      return yaml && isLearned ? [[yaml, { on: 'true', off: 'false' }[value] ?? value]] : [];
    }),
  );
  return Object.fromEntries(entries);
}

function assumptionOf({ facts, settings }: SeenRing): readonly string[] {
  const names = Object.keys(PLACES).filter((name) =>
    settings.some((one) => one.name === name && one.source === 'assumed'),
  );
  return names.length > 0 && facts.needs
    ? [`Assumed for the ${facts.component} ring: ${names.join(', ')}.`]
    : [];
}

function flattened(tree: ConfigTree): FlatSettings {
  return Object.fromEntries(
    leavesOf(tree).map(([keys, value]) => [
      keys.join('.'),
      typeof value === 'string' ? value : '{}',
    ]),
  );
}
