import {
  gossipSettingsOf,
  lifecyclePlace,
  METASTORE_MIN_READY,
  PRODUCTS,
  type Product,
  type ProductName,
  productOf,
  STORAGE_BACKEND,
} from '@ml/server/internal';
import { SimUsageError } from '../../errors.ts';
import { LIMITS } from '../../scenario/limits.ts';
import type { Workload } from '../../scenario/product/manifests.ts';
import { configFileOf } from '../../scenario/product/product-workloads.ts';
import { componentsOf } from '../../world/product/setup.ts';
import type { Deployment, FlatSettings, Pod } from './deployment.ts';
import {
  componentOf,
  type Environment,
  type ProcessConfig,
  processConfig,
  unmodelledNote,
} from './process-config.ts';

/** A workload that the simulation has a component for. */
interface Part {
  readonly workload: Workload;
  readonly config: ProcessConfig;
  readonly component: string;
  /** Those that its target runs. */
  readonly components: readonly string[];
}

/**
 * The deployment that a product's Kubernetes manifests describe. Undefined if none of their pods takes the data.
 * @param shell variables that the manifests lack; undefined unless the user has asked to expand them.
 * @throws {SimUsageError | ConfigError}
 */
export function renderedDeployment(
  product: ProductName,
  workloads: readonly Workload[],
  shell: Environment | undefined,
): Deployment | undefined {
  const read = workloads
    .filter((workload) => replicasOf(workload) > 0)
    .map((workload) => ({ workload, config: configOf(product, workload, shell) }));
  const parts = read.flatMap(({ workload, config }): readonly Part[] => {
    const component = componentOf(product, config.target);
    if (component === undefined) return [];
    const components = componentsOf(PRODUCTS[product], component, config.source);
    return [{ workload, config, component, components }];
  });
  const whole = productOf(
    PRODUCTS[product],
    parts.map(({ config }) => config.source),
  );
  const candidates = whole.rings
    .filter(({ facts }) => facts.takesData)
    .map(({ facts }) => facts.component);
  const data = parts.filter(({ components }) =>
    candidates.some((name) => components.includes(name)),
  );
  if (data.length === 0) return undefined;
  const { common, own } = sharedSettings(whole, parts);
  const zones = new Set(parts.map((part) => zoneOf(whole, part)).filter(Boolean));
  // Without zone awareness, Mimir's chart still names one zone for all.
  const hasZones = zones.size > 1 || whole.rings[0]?.zones.value === true;
  const entrances = parts.filter(({ components }) => components.includes('distributor'));
  const isBehindService = entrances.some(({ workload }) => workload.isBehindService !== false);
  const ofService = isBehindService ? readinessSettings(parts) : {};
  return {
    product,
    isBehindService,
    settings: { ...defaultsOfVersion(whole, data), ...ofService, ...common },
    pods: parts.flatMap((part) => {
      const { workload, component } = part;
      const pod: Pod = {
        component,
        zone: hasZones ? zoneOf(whole, part) : '',
        workload: {
          name: workload.name,
          settings: own(part),
          rollsByZone: 'rollout-group' in workload.labels,
        },
      };
      return Array.from({ length: replicasOf(workload) }, () => pod);
    }),
    notes: [
      ...listed(
        'Left out, as the simulation has no such component',
        read
          .filter(({ workload }) => !parts.some((part) => part.workload === workload))
          .map(({ config }) => config.target),
      ),
      ...listed(
        'The manifests name no number of replicas, so it is 1 for',
        parts.filter(({ workload }) => !workload.replicas).map(({ component }) => component),
      ),
      ...listed(
        'No ConfigMap or Secret holds the configuration file, so only flags were read for',
        parts
          .filter(({ config }) => !config.file && config.flags.has('config.file'))
          .map(({ component }) => component),
      ),
      ...listed(
        'The manifests have no Services, so one is assumed in front of',
        entrances
          .filter(({ workload }) => workload.isBehindService === undefined)
          .map(({ workload }) => workload.name),
      ),
    ],
    warnings: [
      ...unreadEnvNote(parts.map(({ workload }) => workload)),
      ...unmodelledNote(
        product,
        parts.map(({ config }) => ({ ...config, settings: { ...config.settings, ...ofService } })),
      ),
    ],
  };
}

/** A warning that names the sources of `envFrom` that the manifests lack, if there are any. */
export function unreadEnvNote(workloads: readonly Workload[]): readonly string[] {
  return listed(
    'The manifests lack these sources of envFrom, so their variables count as unset',
    workloads.flatMap(({ unreadEnv }) => unreadEnv),
  );
}

function listed(text: string, names: readonly (string | undefined)[]): readonly string[] {
  if (names.length === 0) return [];
  return [`${text}: ${[...new Set(names)].join(', ').replace(/[^\w ,.-]/g, '?')}.`];
}

/** What the simulation reads only behind a Service. */
function readinessSettings(parts: readonly Part[]): FlatSettings {
  const metastore = parts.find(({ components }) => components.includes('metastore'));
  const ms = metastore?.config.source.durationMs(METASTORE_MIN_READY);
  return ms === undefined ? {} : { [METASTORE_MIN_READY.yaml]: `${ms / 1000}s` };
}

function configOf(
  product: ProductName,
  workload: Workload,
  shell: Environment | undefined,
): ProcessConfig {
  const { env } = workload;
  const fromShell = (text: string): string =>
    text.replace(
      /\$\((\w+)\)|\$(\w+)/g,
      (whole, enclosed, bare) => shell?.[enclosed ?? bare] ?? whole,
    );
  const flags = new Map(
    [...workload.flags].map(([name, flag]) => [name, { ...flag, text: fromShell(flag.text) }]),
  );
  const expands =
    shell !== undefined || /^(1|t|true)$/i.test(flags.get('config.expand-env')?.text ?? '');
  const known = Object.entries(env).map(([name, value]) => [
    name,
    value === `$${name}` ? (shell?.[name] ?? value) : value,
  ]);
  const variables = { ...shell, ...Object.fromEntries(known) };
  return processConfig(
    product,
    { file: configFileOf(workload), flags },
    expands ? variables : undefined,
  );
}

function replicasOf({ replicas }: Workload): number {
  if (replicas === undefined) return 1;
  if (/^\d+$/.test(replicas.text) && Number(replicas.text) <= LIMITS.nodes.full)
    return Number(replicas.text);
  throw new SimUsageError(
    `line ${replicas.line}: the replicas must be a whole number from 0 to ${LIMITS.nodes.full}`,
  );
}

/** Each setting comes from the workloads that act on it. If they disagree, each keeps its own value. */
function sharedSettings(
  whole: Product,
  parts: readonly Part[],
): { readonly common: FlatSettings; readonly own: (part: Part) => FlatSettings } {
  const common = new Map(Object.entries(gossipSettingsOf(whole)));
  const disputed = new Map<string, readonly Part[]>();
  for (const path of new Set(parts.flatMap(({ config }) => Object.keys(config.settings)))) {
    const actors = actorsOf(path, whole, parts);
    const [value, ...others] = actors.map(({ config }) => config.settings[path]);
    if (actors.length === 0) continue;
    if (others.some((other) => other !== value)) disputed.set(path, actors);
    if (value === undefined || disputed.has(path)) common.delete(path);
    else common.set(path, value);
  }
  return {
    common: Object.fromEntries(common),
    own: (part) =>
      Object.fromEntries(
        Object.entries(part.config.settings).filter(([path]) => disputed.get(path)?.includes(part)),
      ),
  };
}

/** None for a setting of the architecture, which the product's table reads from the right component. */
function actorsOf(path: string, { rings }: Product, parts: readonly Part[]): readonly Part[] {
  if (path.startsWith('memberlist.')) return parts;
  const names = rings.flatMap(({ facts }) => {
    const { period: _, ...routing } = facts.places;
    if (Object.values(routing).some((place) => place?.yaml === path)) return facts.users;
    const isOwn = lifecyclePlace(facts, path.replace(/.*\./, '')).yaml === path;
    return isOwn ? [facts.component, facts.host ?? facts.component] : [];
  });
  return parts.filter(({ components }) => components.some((name) => names.includes(name)));
}

/** The zone that the process registers with, or else the one that its pod is bound to or named after. */
function zoneOf({ rings }: Product, { workload, config, components }: Part): string {
  const { flags, labels, name } = workload;
  const zones = [
    ...[...flags]
      .filter(([flag]) => flag.endsWith('availability-zone'))
      .map(([, { text }]) => text),
    ...rings
      .filter(({ facts }) => components.includes(facts.component))
      .flatMap(({ facts }) =>
        ['availability_zone', 'instance_availability_zone', 'instance_zone'].map((key) =>
          config.source.below(lifecyclePlace(facts, key)).get(''),
        ),
      ),
    labels['zone'],
    labels['topology.kubernetes.io/zone'],
    /(?:^|-)(zone-[a-z0-9]+)(?:-|$)/.exec(name)?.[1],
  ];
  return (
    zones.map((zone) => String(zone ?? '')).find((zone) => zone !== '' && !zone.includes('$')) ?? ''
  );
}

/** Unless it is told otherwise, Pyroscope 2 writes to segment writers, and up to 1.18 it has no bucket. Only the image shows the version. */
function defaultsOfVersion({ facts, rings }: Product, data: readonly Part[]): FlatSettings {
  const lacksBucket = ({ workload, config }: Part): boolean =>
    /:v?1\.(\d|1[0-8])\./.test(workload.image) &&
    (config.file !== undefined || !config.flags.has('config.file')) &&
    config.source.below(STORAGE_BACKEND).size === 0;
  if (facts.name === 'pyroscope' && data.every(lacksBucket)) return { [STORAGE_BACKEND.yaml]: '' };
  const open = rings.filter((ring) => ring.facts.takesData);
  const isNew = data.some(
    ({ workload, components }) =>
      components.includes('segment-writer') && /:v?([2-9]|\d\d)\./.test(workload.image),
  );
  if (facts.name !== 'pyroscope' || open.length < 2 || !isNew) return {};
  return { 'limits.write_path': 'segment-writer' };
}
