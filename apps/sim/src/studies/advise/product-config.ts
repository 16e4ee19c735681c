import { parseDuration, syntaxFaults } from '@ml/config';
import { errorMessage, isRecord } from '@ml/runtime';
import { LineCounter, parseDocument } from 'yaml';
import { SimUsageError } from '../../errors.ts';
import type { SettingValues } from './knobs.ts';
import type { KnownCluster } from './known-cluster.ts';

/** The ring that takes a product's data, in one of its architectures. */
interface Architecture {
  readonly title: string;
  /** YAML paths, any of which identifies it. */
  readonly marks: readonly string[];
  /** The blocks that may hold `heartbeat_period` and `num_tokens`. The first wins. */
  readonly blocks: readonly string[];
  readonly periodMs: number;
  readonly tokens: number;
  /** Where its defaults differ from dskit's. */
  readonly gossip?: Partial<SettingValues>;
}

const TEMPO_GOSSIP = { intervalMs: 1000, fanout: 2, retransmitFactor: 2 };
const INGESTERS = { blocks: ['ingester.lifecycler'], periodMs: 5000, tokens: 128 };
const TEMPO_2: Architecture = {
  ...INGESTERS,
  title: 'Tempo 2',
  marks: ['metrics_generator', 'usage_report', 'storage.trace', 'distributor.receivers'],
  gossip: TEMPO_GOSSIP,
};
const TEMPO_3: Architecture = {
  title: 'Tempo 3',
  marks: ['live_store', 'backend_worker', 'backend_scheduler', 'ingest'],
  blocks: ['live_store.ring'],
  periodMs: 5000,
  tokens: 0,
  gossip: TEMPO_GOSSIP,
};
const PYROSCOPE: Architecture = {
  ...INGESTERS,
  title: 'Pyroscope',
  marks: ['pyroscopedb', 'self_profiling', 'segment_writer', 'metastore', 'architecture_storage'],
};
const PYROSCOPE_V2: Architecture = {
  ...PYROSCOPE,
  title: 'Pyroscope v2',
  blocks: ['segment_writer.lifecycler'],
  tokens: 4,
};
const UNKNOWN: Architecture = { ...INGESTERS, title: 'an unknown Grafana product', marks: [] };
const LOKI: Architecture = {
  ...INGESTERS,
  title: 'Loki',
  marks: ['schema_config', 'storage_config', 'limits_config', 'pattern_ingester', 'common.ring'],
  blocks: ['ingester.lifecycler', 'common.ring'],
};
const MIMIR: Architecture = {
  title: 'Mimir',
  marks: ['blocks_storage', 'ingest_storage', 'alertmanager', 'ruler_storage', 'ingester.ring'],
  blocks: ['ingester.ring'],
  periodMs: 15_000,
  tokens: 128,
};
const ARCHITECTURES: readonly Architecture[] = [PYROSCOPE, LOKI, MIMIR, TEMPO_3, TEMPO_2];
/** The values of each Helm chart have the product's settings below its name. */
const CHARTS = [
  { key: 'pyroscope', architecture: PYROSCOPE },
  { key: 'loki', architecture: LOKI },
  { key: 'mimir', architecture: MIMIR },
  { key: 'tempo', architecture: TEMPO_2 },
];

/** Reads the gossip settings and the heartbeats of the main ring from a product's YAML. @throws {SimUsageError} */
export function productCluster(text: string): KnownCluster {
  const file = treeOf(text);
  const chart = CHARTS.find(({ key }) => isRecord(valueAt(file, key)));
  const tree = chart === undefined ? file : valueAt(file, `${chart.key}.structuredConfig`);
  const at = (path: string): unknown => valueAt(tree, path);
  const read = (
    paths: readonly string[],
    parse: (text: string) => number | undefined,
  ): number | undefined => {
    const path = paths.find((one) => !/^(|null|~)$/.test(String(at(one) ?? '')));
    if (path === undefined) return undefined;
    const value = parse(String(at(path)));
    if (value !== undefined && value >= 0) return value;
    throw new SimUsageError(
      `--product-config has ${path}: ${JSON.stringify(at(path))}, which advise cannot read. If it is a variable, give the URL of the running configuration`,
    );
  };
  const architecture = architectureOf(at, chart?.architecture);
  const { title, blocks, periodMs, tokens, gossip } = architecture ?? UNKNOWN;
  const inRing = (key: string): readonly string[] => blocks.map((block) => `${block}.${key}`);
  const count = (value: string): number | undefined =>
    /^\d+$/.test(value) ? Number(value) : undefined;
  const settings = {
    intervalMs: read(['memberlist.gossip_interval'], parseDuration),
    fanout: read(['memberlist.gossip_nodes'], count),
    pushPullMs: read(['memberlist.pull_push_interval'], parseDuration),
    retransmitFactor: read(['memberlist.retransmit_factor'], count),
  };
  if (architecture === undefined && at('memberlist') === undefined) {
    throw new SimUsageError(
      '--product-config has no memberlist block and no key of Pyroscope, Mimir, Loki or Tempo. For Kubernetes manifests and Helm values, give the URL of a distributor or use --observer',
    );
  }
  return {
    conditions: {
      grafana: true,
      heartbeatPeriodMs: read(inRing('heartbeat_period'), parseDuration) ?? periodMs,
      tokens: read(inRing('num_tokens'), count) ?? tokens,
    },
    settings: {
      ...gossip,
      ...Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)),
    },
    notes: [
      `read as the configuration of ${title}; each node counts as one instance of its main ring`,
      ...helmNotes(file, chart?.key),
      ...(gossip === TEMPO_GOSSIP ? ['Tempo has no flags for these settings: use the YAML'] : []),
    ],
  };
}

function valueAt(tree: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((node, key) => (isRecord(node) ? node[key] : undefined), tree);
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

function architectureOf(
  at: (path: string) => unknown,
  named: Architecture | undefined,
): Architecture | undefined {
  const has = (path: string): boolean => at(path) !== undefined;
  const found = ARCHITECTURES.find(({ marks }) => marks.some(has)) ?? named;
  if (found === PYROSCOPE && at('limits.write_path') === 'segment-writer') return PYROSCOPE_V2;
  return found === TEMPO_3 && has('ingester') ? TEMPO_2 : found;
}

/** Every scalar stays a string. */
function treeOf(text: string): unknown {
  // Tempo's route repeats the request in its first line, and templates often end in a separator.
  const yaml = text
    .replace(/^GET \/status\/config.*/, '')
    .trimEnd()
    .replace(/\n---$/, '');
  const lineCounter = new LineCounter();
  const document = parseDocument(yaml, {
    lineCounter,
    prettyErrors: false,
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    logLevel: 'error',
  });
  const refusal = (why: string): SimUsageError =>
    new SimUsageError(`--product-config is not one YAML document: ${why}`);
  const [fault] = syntaxFaults({ errors: document.errors });
  if (fault !== undefined) {
    throw refusal(`line ${lineCounter.linePos(fault.offset).line}: ${fault.message}`);
  }
  try {
    return document.toJS({ maxAliasCount: 10_000 });
  } catch (cause) {
    // The name of an unresolved alias follows the colon, and may be an unquoted password.
    throw refusal(errorMessage(cause).replace(/: .*/s, ''));
  }
}
