import { counted } from '../format.ts';
import {
  OBSERVER,
  OUTSIDE_GOSSIP,
  type ProductSetup,
  SINGLE_BINARY,
} from '../world/product/setup.ts';
import { blueprintOf, productSetupOf } from './product/blueprint.ts';
import type { ScenarioText } from './schema.ts';

/** What a run has simulated. */
export interface Software {
  /** One line for each program, with its nodes. */
  readonly simulated: readonly string[];
  /** What can change an assertion about a Grafana product, and is missing from the simulation. */
  readonly notModelled: readonly string[];
}

/** The differences in docs/compat that product nodes do not switch, and what lies outside gossip. */
const NOT_MODELLED = [
  'the time to load and flush data, object storage, retries of clients, and the restart of a process that exits',
  'request timeouts: a request fails on a link with 25% loss or 1s of latency, but never because of bandwidth or slow_cpu',
  'real addresses: nodes join through one DNS name that lists them all, without TLS or the DNS faults of D-28 to D-34',
  "memberlist's lost broadcasts and serial sends (G-30, G-31, G-54, T-23), and dskit's queues under a flood (K-16, K-17, K-23, G-41, G-57)",
  "the product's log lines, compression (G-58) and keys besides rings, which change errors logged and bytes per node",
];

export function softwareOf(text: ScenarioText): Software {
  if (text.program !== undefined)
    return { simulated: [`the program ${text.program}`], notModelled: [] };
  const counts = new Map<string, Map<string, number>>();
  const setups: ProductSetup[] = [];
  for (const group of text.nodes) {
    const { product, component = 'node', tree } = blueprintOf(text, group);
    const setup = product && productSetupOf({ product, component, tree }, text.nodes);
    let title = text.mode === 'full' ? 'ml-server' : '@ml/gossip';
    if (setup !== undefined && component !== OBSERVER) {
      setups.push(setup);
      title = `${setup.title} (a model of dskit; data in the ${setup.main.name} ring)`;
    }
    const kinds = counts.get(title) ?? new Map<string, number>();
    const kind = component === SINGLE_BINARY ? 'single binary' : component;
    counts.set(title, kinds.set(kind, (kinds.get(kind) ?? 0) + group.count));
  }
  const listed = (kinds: ReadonlyMap<string, number>): string =>
    [...kinds]
      .map(([kind, count]) => (kind === 'node' ? counted(count, kind) : `${kind} x ${count}`))
      .join(', ');
  const remark = (title: string): string =>
    title === 'ml-server' && setups.length > 0
      ? ' (by default it rejoins, which can heal a partition for the product too)'
      : '';
  return {
    simulated: [...counts].map(([title, kinds]) => `${title}: ${listed(kinds)}${remark(title)}`),
    notModelled: setups.length === 0 ? [] : [...particularGaps(text, setups), ...NOT_MODELLED],
  };
}

/** For the head of a command's output. */
export function softwareLines({ simulated, notModelled }: Software): readonly string[] {
  return [
    ...simulated.map((line) => `software ${line}`),
    ...notModelled.map((line) => `not modelled: ${line}`),
  ];
}

function particularGaps({ nodes }: ScenarioText, setups: readonly ProductSetup[]): Set<string> {
  const deployed = new Set(setups.flatMap(({ components }) => components));
  const needed = setups.flatMap(({ rings, dependencies }) => [
    ...rings
      .filter(({ rules: { needs } }) => needs?.writes || needs?.queries)
      .map(({ name }) => name),
    ...dependencies.map(({ component }) => component),
  ]);
  const judged = setups.flatMap(({ rings }) => rings.filter(({ takesData }) => takesData));
  const absent = new Set(
    needed.filter((name) => !deployed.has(name) && judged.every((ring) => ring.name !== name)),
  );
  const outside = OUTSIDE_GOSSIP.filter((name) => nodes.some((one) => one.component === name));
  return new Set([
    ...setups.flatMap(({ unmodelled }) => unmodelled),
    ...(absent.size > 0 ? [`${[...absent].join(', ')}: without nodes, so assumed to work`] : []),
    ...(outside.length > 0
      ? [
          `Raft elections; nodes of ${outside.join(' and ')} are gossip members here, unlike real ones`,
        ]
      : []),
  ]);
}
