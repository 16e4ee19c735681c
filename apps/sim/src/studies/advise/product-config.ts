import { parseDuration } from '@ml/config/internal';
import { assert, errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import {
  type Found,
  firstDocument,
  lifecycleOf,
  lifecyclePlace,
  type Place,
  PRODUCTS,
  ProductSettings,
  parseYaml,
  productOf,
  recognise,
} from '@ml/server/internal';
import { SimUsageError } from '../../errors.ts';
import { valueAt } from '../../scenario/config-tree.ts';
import type { KnownCluster } from './known-cluster.ts';

/** A file may have variables in settings that do not matter here. They count as unset. */
class WithoutVariables extends ProductSettings {
  readonly skipped: Set<string> = new Set();

  override find(place: Place): Found | undefined {
    const text = this.below(place).get('');
    if (text?.includes('$')) this.skipped.add(place.yaml);
    return text?.includes('$') || /^(|null|~)$/.test(text ?? '') ? undefined : super.find(place);
  }
}

/** Reads the gossip settings and the heartbeats of the main ring from a product's YAML. @throws {SimUsageError | ConfigError} */
export function productCluster(text: string): KnownCluster {
  const file = treeOf(text);
  const products = Object.values(PRODUCTS);
  // The values of each Helm chart have the product's settings below its name.
  const chart = products.find(({ name }) => isRecord(valueAt(file, [name])));
  const tree = chart === undefined ? file : valueAt(file, [chart.name, 'structuredConfig']);
  const at = (path: string): unknown => valueAt(tree, path.split('.'));
  const read = (
    path: string | undefined,
    parse: (text: string) => number | undefined,
  ): number | undefined => {
    if (path === undefined || /^(|null|~)$/.test(String(at(path) ?? ''))) return undefined;
    const value = parse(String(at(path)));
    if (value !== undefined && value >= 0) return value;
    throw new SimUsageError(
      `--product-config has ${path}: ${JSON.stringify(at(path))}, which advise cannot read. If it is a variable, give the URL of the running configuration`,
    );
  };
  const given = new WithoutVariables(tree);
  const facts = recognise(tree) ?? products.find(({ marks }) => marks.some(given.has)) ?? chart;
  // Most products have ingesters like Pyroscope's.
  const { rings, gossip } = productOf(facts ?? PRODUCTS.pyroscope, [given]);
  const [ring, ...others] = rings.filter((one) => one.facts.takesData);
  const main = ring ?? rings[0];
  assert(main !== undefined, 'a product has a ring');
  const count = (value: string): number | undefined =>
    /^\d+$/.test(value) ? Number(value) : undefined;
  const settings = {
    intervalMs: read('memberlist.gossip_interval', parseDuration),
    fanout: read('memberlist.gossip_nodes', count),
    pushPullMs: read('memberlist.pull_push_interval', parseDuration),
    retransmitFactor: read('memberlist.retransmit_factor', count),
  };
  if (facts === undefined && at('memberlist') === undefined) {
    throw new SimUsageError(
      '--product-config has no memberlist block and no key of Pyroscope, Mimir, Loki or Tempo. For Kubernetes manifests and Helm values, give the URL of a distributor or use --observer',
    );
  }
  const defaults = facts?.gossip && {
    intervalMs: gossip.intervalMs,
    fanout: gossip.nodes,
    retransmitFactor: gossip.retransmitFactor,
  };
  const title = facts?.title ?? 'an unknown Grafana product';
  return {
    conditions: {
      grafana: true,
      heartbeatPeriodMs: read(main.facts.places.period?.yaml, parseDuration) ?? main.periodMs.value,
      tokens:
        read(lifecyclePlace(main.facts, 'num_tokens').yaml, count) ??
        lifecycleOf(main.facts, given).tokens,
    },
    settings: {
      ...defaults,
      ...Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)),
    },
    notes: [
      `read as the configuration of ${title}; each node counts as one ${main.facts.component}`,
      ...(facts === undefined ? [] : others).map(
        (other) =>
          `the configuration does not say which architecture runs. If the data goes to ${other.facts.component}s, give the URL of a distributor`,
      ),
      ...[...given.skipped].map((path) => `${path} holds a variable, so its default stands in`),
      ...helmNotes(file, chart?.name),
      ...(facts?.name === 'tempo' ? ['Tempo has no flags for these settings: use the YAML'] : []),
    ],
  };
}

/** Values without the product's key are known by what only Kubernetes needs. */
function helmNotes(file: unknown, key: string | undefined): readonly string[] {
  const blocks = isRecord(file) ? Object.values(file).filter(isRecord) : [];
  const hasPods = blocks.some((block) =>
    ['replicas', 'resources', 'image'].some((name) => name in block),
  );
  if (key === undefined && !hasPods) return [];
  const read =
    key === undefined ? 'they have no structuredConfig' : `only ${key}.structuredConfig was read`;
  return [
    `these are Helm values, and ${read}. The chart's own settings and flags are missing, such as Mimir's heartbeat period of 2m, so the product's defaults stand in. For the real ones, give the URL of a distributor`,
  ];
}

/** Every scalar stays a string. */
function treeOf(text: string): unknown {
  try {
    return parseYaml(firstDocument(text));
  } catch (error) {
    throw new SimUsageError(`--product-config is not one YAML document: ${errorMessage(error)}`);
  }
}
