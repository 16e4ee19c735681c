import type { Place, Settings } from './facts.ts';
import { LIFECYCLE_KEYS, lifecyclePlace } from './lifecycle.ts';
import type { Product, ProductRing } from './product.ts';
import { METASTORE_MIN_READY } from './pyroscope.ts';

/** The timings and counts of the `memberlist` block. Its other keys are names, addresses and TLS. */
const TUNING =
  /^[a-z_]*(timeout|on_shutdown|interval|time|backoff|factor|retries|gossip_nodes|fails|min_nodes|writes|compression_enabled|randomize_node_name)$/;

/** Settings outside the rings' blocks that change how instances are forgotten, or which members gossip with each other. */
const SWITCHES = ['ingester.autoforget_unhealthy', 'memberlist.zone_aware_routing.enabled'];

type Entry = readonly [yaml: string | undefined, value: string | undefined];

/**
 * The settings of a product that shape its gossip and its rings, by YAML path. `{}` stands for a block whose presence
 * matters. This is an allowlist, so no credential, address or file name is among them.
 */
export function gossipSettingsOf(product: Product): Readonly<Record<string, string>> {
  const { main } = product.sources;
  const metastore = product.sources.of(['metastore']) ?? main;
  const { read, absent } = architectureOf(product);
  // A default in an absent block would add that block, and so change the architecture.
  const mayBeSet = ([yaml = '']: Entry): boolean =>
    !absent.some((block) => yaml.startsWith(`${block}.`));
  const entries: readonly Entry[] = [
    ...[...main.below({ yaml: 'memberlist' })]
      .filter(([key]) => TUNING.test(key))
      .map(([key, value]): Entry => [`memberlist.${key}`, value]),
    ...SWITCHES.map((yaml): Entry => [yaml, main.below({ yaml }).get('')]),
    ...read,
    [METASTORE_MIN_READY.yaml, metastore.below(METASTORE_MIN_READY).get('')],
    ...product.rings.flatMap((ring) => ringEntries(product, ring)).filter(mayBeSet),
  ];
  return Object.fromEntries(
    entries.flatMap(([yaml, value]) => (yaml && value !== undefined ? [[yaml, value]] : [])),
  );
}

/** What the product's table reads to decide which rings there are, and the blocks whose absence it notes. */
function architectureOf({ facts, sources: { settings } }: Product): {
  readonly read: readonly Entry[];
  readonly absent: readonly string[];
} {
  const read: Entry[] = [];
  const absent: string[] = [];
  const noted = (place: Place): Place => {
    read.push([place.yaml, settings.text(place)]);
    return place;
  };
  const recording: Settings = {
    ...settings,
    text: (place) => settings.text(noted(place)),
    bool: (place) => settings.bool(noted(place)),
    durationMs: (place) => settings.durationMs(noted(place)),
    has: (yaml) => {
      if (!settings.has(yaml)) absent.push(yaml);
      else if (!yaml.includes('.')) read.push([yaml, '{}']);
      return settings.has(yaml);
    },
  };
  facts.rings(recording);
  facts.unchecked(recording);
  facts.singleBinary(recording);
  return { read, absent };
}

/** Each value at the ring's own place, wherever the ring has inherited it from. */
function ringEntries({ sources }: Product, ring: ProductRing): readonly Entry[] {
  const { facts } = ring;
  const { places } = facts;
  const members = sources.of([facts.component]) ?? sources.main;
  const lifecycle = LIFECYCLE_KEYS.map((key): Entry => {
    const place = lifecyclePlace(facts, key);
    // Unlike `text`, this does not throw for a variable.
    const value = members.below(place).get('');
    return [place.yaml, key === 'tokens_file_path' && value ? 'tokens' : value];
  });
  return [
    [places.store?.yaml, ring.store],
    [places.prefix?.yaml, ring.key.slice(0, -facts.key.length)],
    [places.factor?.yaml, `${ring.factor.value}`],
    [places.zones?.yaml, `${ring.zones.value}`],
    [places.excludedZones?.yaml, ring.excludedZones.value.join()],
    [places.period?.yaml, `${ring.periodMs.value / 1000}s`],
    [places.timeout?.yaml, `${ring.timeoutMs.value / 1000}s`],
    [facts.shardSize?.yaml, ring.shardSize && `${ring.shardSize.value}`],
    ...lifecycle,
  ];
}
