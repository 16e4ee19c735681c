import { type Durations, durationsOf, noneFinished } from '../checks/figures.ts';
import { type Periods, periodLines } from '../checks/periods.ts';
import { plain, seconds } from '../format.ts';
import { retryLine } from '../scenario/remedies.ts';
import type { RunResult } from '../scenario/result.ts';
import { gapLines } from '../scenario/software.ts';
import { outageText } from './outage-text.ts';
import { runWarnings } from './program-warnings.ts';

const MAX_PERIOD_LINES = 50;

/** How a run was started. */
interface Origin {
  readonly command: string;
  /** Its seed, options and timeline. */
  readonly lines: readonly string[];
}

/** The result of a run, for a terminal: the answer first. The last line is `trace sha256` and 64 hexadecimal digits. */
export function summaryText(result: RunResult, isVerbose = false, origin?: Origin): string {
  const { findings, nodes, samples, software } = result;
  const last = samples.at(-1);
  const events =
    result.program === undefined
      ? `${result.executedEvents} events`
      : `${result.program.logs.length + result.program.droppedLogs} lines of output`;
  const lines = [
    ...answerLines(result, origin?.command),
    ...runWarnings(result).map((text) => `WARN   ${plain(text)}`),
    ...(origin === undefined ? [] : ['', ...origin.lines.map(plain)]),
    `virtual time ${seconds(findings.endMs)}, ${events}, ${nodes.length} nodes (${last?.live ?? 0} live at the end)`,
    ...(result.program === undefined ? [totalsLine(findings.totals)] : []),
    ...distributionLine('propagation to one node', durationsOf(findings, 'propagation')),
    ...distributionLine('propagation to all nodes', durationsOf(findings, 'fullPropagation')),
    ...distributionLine('detection of crashes', durationsOf(findings, 'detection')),
    `members seen at the end ${last?.membersMin ?? 0} to ${last?.membersMax ?? 0}, views ${last?.viewsEqual === true ? 'equal' : 'not equal'}`,
    ...(software ? gapLines(software, isVerbose) : []),
    `trace sha256 ${result.traceSha256}`,
  ];
  return `${lines.join('\n')}\n`;
}

function answerLines(result: RunResult, command: string | undefined): readonly string[] {
  const { verdicts, findings, outages = {}, remedies = [] } = result;
  const below = (periods: Partial<Periods>): readonly string[] =>
    periodLines(periods, MAX_PERIOD_LINES).map((line) => `         ${line}`);
  const told = verdicts.flatMap(({ text, periods = [] }) =>
    periods.map(({ fromMs, toMs }) => `${text.trim().split(/\s/)[0]} ${fromMs} ${toMs}`),
  );
  const untold = Object.entries(outages).flatMap(([path, all]) => {
    const periods = all.periods.filter(
      ({ fromMs, toMs }) => !told.includes(`${path} ${fromMs} ${toMs}`),
    );
    return periods.length === 0 ? [] : [`outages of ${path} in the whole run:`, ...below(all)];
  });
  return [
    ...(result.interrupted
      ? [`interrupted at ${seconds(findings.endMs)}: these results cover only that part of the run`]
      : []),
    headline(result),
    ...remedies.flatMap(({ cause, fix }) => [`cause  ${cause}`, `remedy ${fix}`]),
    ...(command && remedies.length > 0 ? [`try    ${retryLine(remedies, command)}`] : []),
    ...verdicts.flatMap((verdict) => [
      `${verdict.held ? 'ok    ' : 'FAILED'} ${verdict.text}  (${verdict.found})`,
      ...below(verdict),
    ]),
    ...untold,
  ];
}

function headline(result: RunResult): string {
  const { verdicts, passed, undecided = [] } = result;
  const held = verdicts.filter((verdict) => verdict.held).length;
  const outage = outageText(result);
  return [
    verdicts.length === 0
      ? 'nothing was checked: the scenario has no assertions'
      : `${conclusion(result)}: ${held} of ${verdicts.length} assertions held`,
    outage === undefined ? '' : `${passed ? ', but' : ';'} ${outage}`,
    passed && undecided.length > 0 ? '; see what the run cannot tell' : '',
  ].join('');
}

/** How a run ended: `partial` if it was interrupted, `unchecked` if it had no assertions. */
function conclusion({
  interrupted,
  passed,
  verdicts,
}: RunResult): 'passed' | 'failed' | 'partial' | 'unchecked' {
  if (interrupted) return 'partial';
  if (verdicts.length === 0) return 'unchecked';
  return passed ? 'passed' : 'failed';
}

function totalsLine(totals: RunResult['findings']['totals']): string {
  return `deaths ${totals.deaths} (${totals.falseDeaths} false, ${totals.unreachableDeaths} of unreachable members), suspicions ${totals.suspicions} (${totals.falseSuspicions} false), refutations ${totals.refutations}, left ${totals.left}, rejoins ${totals.rejoins}`;
}

function distributionLine(name: string, summary: Durations): readonly string[] {
  if (summary.count === 0) return [];
  const { p50, p90, p99, max, count, unfinished } = summary;
  if (unfinished === count) return [`${name}: ${noneFinished(count, max)}`];
  return [
    `${name}: p50 ${seconds(p50)}, p90 ${seconds(p90)}, p99 ${seconds(p99)}, max ${seconds(max)} (${count}${unfinished > 0 ? `, ${unfinished} unfinished` : ''})`,
  ];
}
