import { seconds } from '../../format.ts';
import { type LadderLine, ladderSvg } from '../../report/chart.ts';
import { markdownTable } from '../../report/table.ts';
import { kilobytes } from '../advise/choose.ts';
import { CPU_MODEL } from '../advise/cpu-model.ts';
import { type Knob, nameOf } from '../advise/knobs.ts';
import { type Measured, missedText } from '../advise/measure.ts';
import { LATE_MS } from '../sweep/heartbeat-watch.ts';
import { directionOf, type Ladder, type Ladders } from './ladders.ts';

/** How the figures were measured. */
export interface Provenance {
  /** The command that writes the page again. */
  readonly command: string;
  readonly commit: string;
  /** For example `2026-01-31`. */
  readonly date: string;
}

/** A page and its pictures. */
export interface TuningPage {
  readonly markdown: string;
  /** SVG files by name. */
  readonly images: ReadonlyMap<string, string>;
}

/** Notes on a knob for operators. */
interface Notes {
  readonly does: string;
  readonly leave: string;
}

const NOTES: Readonly<Record<string, Notes>> = {
  gossip_interval: {
    does: `A node repeats its messages in rounds, one in each interval. It sends a new message at once, if it has sent no other new one
within the last interval. So most heartbeats arrive within milliseconds, and p99 is one or two intervals. Change this setting
first: with shorter rounds there are more packets, but they are smaller, so that the bytes hardly change.`,
    leave: `Leave it alone if the ring has only heartbeats every 15 s: half a second does not matter for their age. Rounds that are much
shorter than the round trip between zones gain nothing.`,
  },
  gossip_nodes: {
    does: `The number of members to which a node sends in each round. One of them is always its neighbour, in an order that all nodes know.
So a new message reaches everybody, even with 1. With more members it takes fewer steps. The retransmit factor limits how often
a node sends a message in all, so that the bytes grow only a little.`,
    leave: `Leave it alone: a shorter interval gains more.`,
  },
  pull_push_interval: {
    does: `In a push/pull, two members exchange their full states. This repairs what gossip has missed, for example at a node that was cut
off. As long as gossip reaches all nodes, it has no effect on propagation, and its bytes grow with the size of the ring. With
more than 32 members the interval gets longer by itself: 50 members exchange half as often.`,
    leave: `Leave it alone unless heartbeats are missed and a higher retransmit factor does not help.`,
  },
  retransmit_factor: {
    does: `Each node sends each message this many times log10(members + 1), rounded up. Repetitions are for nodes that missed the first
message, for example because a node on its way had just stopped. While all nodes work, next to nothing is missed, even with 1. The bytes
grow in proportion.`,
    leave: `Lower it only to save bandwidth, and only if all nodes are ml-server. Raise it if heartbeats are missed now and then and that
matters.`,
  },
};

/** docs/guides/tuning.md and its pictures. */
export function tuningPage(found: Ladders, provenance: Provenance): TuningPage {
  const images = new Map([
    ...found.ladders.map((ladder) => pictureOf(ladder, nameOf(ladder.knob.yamlPath))),
    ...retransmits(found.grafana).map((ladder) => pictureOf(ladder, 'grafana')),
  ]);
  const markdown = [
    introduction(found, provenance),
    `## The four moves

Each setting alone, changed from its default in the faster direction. p99 is compared seed by seed, with two standard errors in
brackets: a smaller change may be chance. A heartbeat counts as missed by gossip if it took more than ${seconds(LATE_MS)}, until a push/pull or
the next heartbeat brought it.

${movesTable(found.ladders)}
`,
    ...found.ladders.map(section),
    grafanaSection(found.grafana),
    CLOSING,
  ].join('\n');
  return { markdown, images };
}

function introduction(
  { conditions, seeds, periods }: Ladders,
  { command, commit, date }: Provenance,
): string {
  const { nodes, rttMs, heartbeatPeriodMs, tokens } = conditions;
  return `# Tuning propagation

Four settings decide how fast a heartbeat or another change reaches all nodes. This page says what each of them does, what it
costs, and when to leave it alone. For a recommendation for your own cluster, run
\`ml-sim advise --nodes 50 --zones 3 --rtt 1ms --bandwidth 50kB/s\`. It prints flags and YAML.

Written by \`${command}\` at commit ${commit} on ${date}: ${nodes} whole servers in virtual time, a round trip of
${rttMs} ms, a heartbeat each ${seconds(heartbeatPeriodMs)} with ${tokens} tokens, ${seeds} seeds from 1 on, ${periods} heartbeat periods of each run. Propagation is
the time until another node has a heartbeat, over all heartbeats and nodes. p50 and p99 are means over all seeds. The oldest
heartbeat is the largest value of all runs, so that a single missed heartbeat decides it. Bytes are those that a node sends.
Processor time comes from a model of packets and bytes: ${CPU_MODEL}.

## What to look at

- \`pyroscope_ring_oldest_member_timestamp{state="ACTIVE"}\`: \`time()\` minus this value is the age of the oldest heartbeat.
  In a healthy ring it is between zero and one heartbeat period. Two periods mean that a node has missed one heartbeat. Three
  periods mean that it has missed two in a row: then change a setting below, or check the network.
- \`memberlist_client_messages_in_broadcast_queue\`: messages that wait to be sent. It should fall to 0 between changes.
- \`memberlist_tcp_transport_packets_sent_bytes_total\`: what all this costs.

The heartbeat period has the largest effect of all: no setting makes heartbeats fresher than that, and the cost of gossip is
proportional to their number.
`;
}

function movesTable(ladders: readonly Ladder[]): string {
  const rows = ladders.map(({ knob, rows: steps, defaults }) => {
    const sooner = steps[knob.ladder.indexOf(knob.sooner)] ?? defaults;
    const { ratio, error } = directionOf(sooner, defaults);
    return [
      `\`-${knob.flag}\``,
      `${knob.defaultText} → ${knob.sooner}`,
      `${change(ratio)} (± ${Math.round(error * 100)})`,
      `${missedText(defaults)} → ${missedText(sooner)}`,
      change(sooner.bytesS / defaults.bytesS),
      change(sooner.cpu / defaults.cpu),
    ];
  });
  return markdownTable([['flag', 'move', 'p99', 'missed by gossip', 'bytes', 'CPU'], ...rows]);
}

function section({ knob, rows, defaults }: Ladder): string {
  const name = nameOf(knob.yamlPath);
  const { does = '', leave = '' } = NOTES[name] ?? {};
  return `## \`-${knob.flag}\`

In YAML \`${knob.yamlPath}\`, default ${knob.defaultText}.

${does}

${leave}

![Propagation by ${name}](images/${fileOf(name)})

${table(knob, rows, defaults)}
`;
}

function grafanaSection(ladders: readonly Ladder[]): string {
  const tables = retransmits(ladders).map(({ knob, rows, defaults }) =>
    table(knob, rows, defaults),
  );
  return `## If the nodes are Pyroscope, Mimir or Loki

They have the same four settings, but other figures. They send a new message in the next round and not at once, and to random
members only. So it takes longer, and now and then a node misses it:

${movesTable(ladders)}

Here the retransmit factor decides whether all nodes get a heartbeat. If it is too low, some wait for a push/pull or the next
heartbeat. Then p99 is several seconds, and the oldest heartbeat is two periods old.

![Propagation by retransmit_factor in Pyroscope, Mimir or Loki](images/${fileOf('grafana')})

${tables.join('\n\n')}

For a recommendation for such a cluster, add \`--grafana\` to \`ml-sim advise\`.
`;
}

function retransmits(ladders: readonly Ladder[]): readonly Ladder[] {
  return ladders.filter(({ knob }) => nameOf(knob.yamlPath) === 'retransmit_factor');
}

const CLOSING = `## When not to touch any of it

- The oldest heartbeat is less than two heartbeat periods old, and the ring has only heartbeats: the defaults are right.
- Nodes restart, pause or lose the network: none of these settings makes their detection faster.
- Only some nodes are behind: first check their CPU and \`memberlist_tcp_transport_packets_dropped_total\`. More gossip makes an
  overloaded node slower.
- Change one setting at a time, on all nodes. Nodes with different values still work together.

## Trying a change without a cluster

    ml-sim sweep steady --vary memberlist.gossip_interval=100ms,200ms,500ms --vary network.loss=0%,1% --seeds 3
    ml-sim advise --nodes 50 --zones 3 --rtt 1ms --zone-rtt 2ms --loss 0.1% --bandwidth 50kB/s --heartbeat-period 15s

The first command runs a scenario with all combinations of values. The second measures a cluster like yours, and recommends
values.
`;

function table(knob: Knob, rows: readonly Measured[], defaults: Measured): string {
  const head = [
    nameOf(knob.yamlPath),
    'p50',
    'p99',
    'p99 against default',
    'missed by gossip',
    'oldest heartbeat',
    'bytes per node',
    'CPU per node',
  ];
  const body = rows.map((row, index) => [
    `${knob.ladder[index] ?? ''}${row === defaults ? ' (default)' : ''}`,
    seconds(row.p50Ms),
    seconds(row.p99Ms),
    row === defaults ? '' : change(directionOf(row, defaults).ratio),
    missedText(row),
    seconds(row.oldestMs),
    kilobytes(row.bytesS),
    `${(row.cpu * 100).toFixed(2)} %`,
  ]);
  return markdownTable([head, ...body]);
}

function pictureOf({ knob, rows }: Ladder, name: string): readonly [string, string] {
  const title =
    name === 'grafana'
      ? `Propagation by ${nameOf(knob.yamlPath)} in Pyroscope, Mimir or Loki`
      : `Propagation by ${name}`;
  const lines: readonly LadderLine[] = [
    { name: 'p50', values: rows.map(({ p50Ms }) => p50Ms) },
    { name: 'p99', values: rows.map(({ p99Ms }) => p99Ms) },
    { name: 'oldest heartbeat', values: rows.map(({ oldestMs }) => oldestMs) },
  ];
  const svg = ladderSvg({
    title,
    xLabel: `${nameOf(knob.yamlPath)}: sooner towards the right`,
    yLabel: 'milliseconds',
    steps: knob.ladder,
    marked: { step: knob.defaultText, text: 'default' },
    lines,
  });
  return [fileOf(name), svg];
}

function fileOf(name: string): string {
  return `tuning-${name.replaceAll('_', '-')}.svg`;
}

/** A ratio as a change in percent. */
function change(ratio: number): string {
  const percent = Math.round((ratio - 1) * 100);
  if (percent > 200) return `× ${ratio.toFixed(1)}`;
  return `${percent > 0 ? '+' : percent < 0 ? '−' : '±'}${Math.abs(percent)} %`;
}
