import { seconds } from '../../format.ts';
import { type LadderLine, ladderSvg } from '../../report/chart.ts';
import { markdownTable } from '../../report/table.ts';
import { kilobytes } from '../advise/choose.ts';
import { changeText } from '../advise/compare.ts';
import { CPU_MODEL } from '../advise/cpu-model.ts';
import { type Knob, nameOf } from '../advise/knobs.ts';
import { type Measured, missedText } from '../advise/measure.ts';
import { LATE_MS } from '../late-heartbeat.ts';
import { directionOf, type Ladder, type Ladders } from './ladders.ts';

/** A page and its charts. */
export interface TuningPage {
  readonly markdown: string;
  /** SVG files by name. */
  readonly images: ReadonlyMap<string, string>;
}

/** bench/results/tuning.md and its charts. `command` writes them again. */
export function tuningPage(found: Ladders, command: string): TuningPage {
  const images = new Map([
    ...found.ladders.map((ladder) => pictureOf(ladder, nameOf(ladder.knob.yamlPath))),
    ...retransmits(found.grafana).map((ladder) => pictureOf(ladder, 'grafana')),
  ]);
  const markdown = [
    introduction(found, command),
    `## Each setting, one step faster\n\n${movesTable(found.ladders)}\n`,
    ...found.ladders.map((ladder) =>
      section(`\`-${ladder.knob.flag}\``, nameOf(ladder.knob.yamlPath), ladder),
    ),
    `## Pyroscope, Mimir or Loki, one step faster\n\n${movesTable(found.grafana)}\n`,
    ...retransmits(found.grafana).map((ladder) =>
      section('Their retransmit factor', 'grafana', ladder),
    ),
  ].join('\n');
  return { markdown, images };
}

function introduction({ conditions, seeds, periods }: Ladders, command: string): string {
  const { nodes, rttMs, heartbeatPeriodMs, tokens } = conditions;
  return `# Gossip settings

Written by \`${command}\`: ${nodes} servers in virtual time, a round trip of ${rttMs} ms, a heartbeat every
${seconds(heartbeatPeriodMs)}, ${tokens} tokens, ${seeds} seeds of ${periods} heartbeat periods each. [Tune gossip](../../docs/guides/tuning.md) says what to do with the figures.

p50 and p99 are of the time until another node has a heartbeat, averaged over the seeds. p99 is compared seed by seed, with two
standard errors in brackets. A heartbeat counts as missed by gossip if it took more than ${seconds(LATE_MS)}. The oldest heartbeat is the
maximum over all runs. Bytes are those that a node sends. CPU time is modelled: ${CPU_MODEL}.
`;
}

function movesTable(ladders: readonly Ladder[]): string {
  const rows = ladders.map(({ knob, rows: steps, defaults }) => {
    const sooner = steps[knob.ladder.indexOf(knob.sooner)] ?? defaults;
    const { ratio, error } = directionOf(sooner, defaults);
    return [
      `\`-${knob.flag}\``,
      `${knob.defaultText} → ${knob.sooner}`,
      `${changeText(ratio)} (± ${Math.round(error * 100)})`,
      `${missedText(defaults)} → ${missedText(sooner)}`,
      changeText(sooner.bytesS / defaults.bytesS),
      changeText(sooner.cpu / defaults.cpu),
    ];
  });
  return markdownTable([['flag', 'move', 'p99', 'missed by gossip', 'bytes', 'CPU'], ...rows]);
}

function section(heading: string, name: string, { knob, rows, defaults }: Ladder): string {
  return `## ${heading}\n\n![Propagation by ${nameOf(knob.yamlPath)}](images/${fileOf(name)})\n\n${table(knob, rows, defaults)}\n`;
}

function retransmits(ladders: readonly Ladder[]): readonly Ladder[] {
  return ladders.filter(({ knob }) => nameOf(knob.yamlPath) === 'retransmit_factor');
}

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
    row === defaults ? '' : changeText(directionOf(row, defaults).ratio),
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
