import { seconds } from '../../format.ts';
import { textTable } from '../../report/table.ts';
import {
  type Advice,
  choose,
  failures,
  kilobytes,
  type Limits,
  recommendedOf,
  shownRows,
  WORTH_A_CHANGE,
} from './choose.ts';
import { changeText, compared, isNoise } from './compare.ts';
import { CPU_MODEL } from './cpu-model.ts';
import { areDefault, flagsOf, KNOBS, nameOf, yamlOf } from './knobs.ts';
import { type Measured, missedText } from './measure.ts';

/** The recommendation as text: a table of the settings, what to do, and flags and YAML to paste. */
export function adviceText(rows: readonly Measured[], limits: Limits): string {
  const advice = choose(rows, limits);
  const table = tableOf(rows, limits, advice);
  const lines = [
    table,
    `shown: settings that no other beats in p99, oldest heartbeat, bytes and CPU, and the defaults; ${rows.length} were measured`,
    `bytes are sent by a node, headers included; CPU is modelled: ${CPU_MODEL}`,
    '',
    ...(advice === undefined
      ? ['no recommendation: the defaults were not measured']
      : adviceLines(advice, limits)),
  ];
  return `${lines.join('\n')}\n`;
}

function tableOf(rows: readonly Measured[], limits: Limits, advice: Advice | undefined): string {
  const recommended = advice === undefined ? undefined : recommendedOf(advice);
  const shown = [...shownRows(rows)];
  if (recommended !== undefined && !shown.includes(recommended)) shown.push(recommended);
  const head = [
    '',
    ...KNOBS.map(({ yamlPath }) => nameOf(yamlPath)),
    'p50',
    'p99',
    'oldest heartbeat',
    'bytes/node',
    'CPU/node',
    'seeds',
    'notes',
  ];
  const body = shown
    .toSorted((a, b) => a.bytesS - b.bytesS || a.p99Ms - b.p99Ms)
    .map((row) => [
      row === recommended ? '>' : '',
      ...row.settings,
      seconds(row.p50Ms),
      seconds(row.p99Ms),
      seconds(row.oldestMs),
      kilobytes(row.bytesS),
      `${(row.cpu * 100).toFixed(2)} %`,
      String(row.seeds),
      notesOf(row, limits).join(', '),
    ]);
  return textTable([head, ...body]);
}

function notesOf(row: Measured, limits: Limits): readonly string[] {
  const broken = failures(row, limits).map((text) => text.split(':', 1)[0] ?? text);
  return [
    ...(areDefault(row.settings) ? ['defaults'] : []),
    ...broken.map((what) => `not: ${what}`),
  ];
}

function adviceLines(advice: Advice, limits: Limits): readonly string[] {
  const within = limits.bytesS === undefined ? '' : ' within the budget';
  switch (advice.type) {
    case 'keep':
      return [
        advice.best.p99Ms < advice.defaults.p99Ms * (1 - WORTH_A_CHANGE)
          ? `keep the defaults: the best setting${within} is not reliably better${bestText(advice)}; more --seeds may tell`
          : `the defaults are right: nothing${within} has a p99 that is better by more than ${WORTH_A_CHANGE * 100} %${bestText(advice)}`,
        ...(advice.best === advice.defaults ? [] : [noiseText(advice.best, advice.defaults)]),
        ...pasteLines(advice.defaults),
      ];
    case 'change': {
      const { to, defaults } = advice;
      const broken = failures(defaults, limits);
      const instead = (text: (row: Measured) => string): string =>
        text(to) === text(defaults) ? text(to) : `${text(to)} instead of ${text(defaults)}`;
      return [
        ...broken.map((text) => `the defaults fail on ${text}`),
        `take this: p99 ${instead(({ p99Ms }) => seconds(p99Ms))}, ${instead(({ bytesS }) => kilobytes(bytesS))} per node, ${instead(({ cpu }) => `${(cpu * 100).toFixed(2)} %`)} of a core`,
        `the oldest heartbeat was ${instead(({ oldestMs }) => seconds(oldestMs))}; gossip missed ${instead(missedText)} of all deliveries`,
        noiseText(to, defaults),
        ...pasteLines(to),
      ];
    }
    default:
      return [
        'no measured setting meets the limits; the closest one breaks these:',
        ...advice.failing.map((text) => `  ${text}`),
        `the least that it costs is ${kilobytes(advice.least.bytesS)} per node, with`,
        ...pasteLines(advice.least),
        'a longer heartbeat period or fewer tokens cost less than any of these settings',
      ];
  }
}

function noiseText(row: Measured, defaults: Measured): string {
  const comparison = compared(row, defaults);
  const { ratio, interval, seeds } = comparison;
  const change = `p99 against the defaults: ${changeText(ratio)}`;
  if (interval === undefined)
    return `${change} in one seed, which may be noise: give --seeds 3 or more`;
  const range = `95 % confidence interval ${interval.map(changeText).join(' to ')}`;
  return `${change} over ${seeds} seeds (${range}), which is ${isNoise(comparison) ? 'within' : 'more than'} noise`;
}

function bestText({ defaults, best }: Extract<Advice, { type: 'keep' }>): string {
  if (best === defaults) return '';
  return ` (the best: ${seconds(best.p99Ms)}, the defaults: ${seconds(defaults.p99Ms)})`;
}

function pasteLines({ settings }: Measured): readonly string[] {
  return [
    '',
    'flags:',
    `  ${flagsOf(settings).join(' ')}`,
    '',
    'YAML:',
    yamlOf(settings).trimEnd(),
  ];
}
