import { seconds } from '../format.ts';
import type { ScenarioFile } from '../scenario/node-files.ts';
import type { RunResult } from '../scenario/result.ts';
import type { ScenarioText } from '../scenario/schema.ts';
import { eventSummary } from './event-summary.ts';
import { type PlotOptions, plotSvg } from './plot.ts';
import { heartbeatPlot, membersPlot, propagationPlot, suspicionsPlot } from './run-plots.ts';
import { markdownTable } from './table.ts';

const WRITTEN = '<!-- Written by `ml-sim docs`. Do not edit. -->';

/** A scenario and the result of its run. */
export interface ScenarioRun {
  readonly file: ScenarioFile;
  readonly text: ScenarioText;
  /** Undefined if it was not run. */
  readonly result: RunResult | undefined;
}

/** The page of a scenario and its charts, by file name. */
export function scenarioPage({
  file: { name, yaml },
  text,
  result,
}: ScenarioRun): ReadonlyMap<string, string> {
  const charts = result === undefined ? [] : chartsOf(name, result);
  const parts = [
    `${WRITTEN}\n# ${name}`,
    text.description,
    ...(text.pain === undefined ? [] : [`The problem: ${text.pain}`]),
    ...(result === undefined
      ? ['This scenario is too large to run with each build of the site.']
      : resultParts(result, charts)),
    '## The scenario',
    fenced('yaml', [yaml.trimEnd()]),
    '## Run it',
    fenced('sh', [`ml-sim run ${name} --html ${name}.html`]),
  ];
  return new Map([
    [`${name}.md`, `${parts.join('\n\n')}\n`],
    ...charts.map(([path, options]) => [path, plotSvg(options)] as const),
  ]);
}

/** The row of a scenario in {@link scenarioIndex}. */
export function indexRow({ file: { name }, text, result }: ScenarioRun): readonly string[] {
  const verdict = result === undefined ? 'not run' : verdictOf(result);
  return [`[${name}](${name}.md)`, text.pain ?? '', verdict, seconds(text.duration)];
}

/** The page that lists all scenarios. */
export function scenarioIndex(rows: readonly (readonly string[])[]): string {
  return `${WRITTEN}
# Scenarios

Each scenario reproduces a failure of production clusters with the code of \`ml-server\`, in virtual time.
\`ml-sim run <name>\` runs one. You can also [write your own](../guides/write-a-scenario.md).

${markdownTable([['scenario', 'problem', 'result', 'virtual time'], ...rows], 'left')}
`;
}

type Chart = readonly [path: string, plot: PlotOptions];

function chartsOf(name: string, result: RunResult): readonly Chart[] {
  const [second, plot] = secondPlot(result);
  return [
    [`${name}.svg`, membersPlot(result)],
    [`${name}-${second}.svg`, plot],
  ];
}

function resultParts(result: RunResult, charts: readonly Chart[]): readonly string[] {
  const { findings, nodes, seed, droppedEvents } = result;
  const verdicts = result.verdicts.map(({ held, text, found }) => [
    `\`${text}\``,
    found,
    held ? 'holds' : '**does not hold**',
  ]);
  const dropped = droppedEvents > 0 ? [`           and ${droppedEvents} later events`] : [];
  return [
    `${verdictOf(result)}: ${seconds(findings.endMs)} of virtual time, ${nodes.length} nodes, seed ${seed}.`,
    markdownTable([['assertion', 'found', 'verdict'], ...verdicts], 'left'),
    ...charts.map(([path, { title }]) => `![${title}](${path})`),
    '## What happened',
    fenced('text', [
      ...eventSummary(result.events),
      ...dropped,
      `trace sha256 ${result.traceSha256}`,
    ]),
  ];
}

function fenced(language: string, lines: readonly string[]): string {
  return [`\`\`\`${language}`, ...lines, '```'].join('\n');
}

/** The second chart: suspicions if there were any, else writes, else heartbeats. */
function secondPlot(result: RunResult): readonly [name: string, plot: PlotOptions] {
  const { totals } = result.findings;
  if (totals.suspicions + totals.deaths > 0) return ['suspicions', suspicionsPlot(result)];
  if (result.propagationCdf.length > 0) return ['propagation', propagationPlot(result)];
  return ['heartbeats', heartbeatPlot(result)];
}

function verdictOf({ verdicts }: RunResult): string {
  const held = verdicts.filter((verdict) => verdict.held).length;
  return `${held} of ${verdicts.length} assertions hold`;
}
