import { seconds } from '../../format.ts';
import { textTable } from '../../report/table.ts';
import {
  type Advice,
  choose,
  failures,
  kilobytes,
  type Limits,
  oldestAllowedMs,
  recommendedOf,
  shownRows,
} from './choose.ts';
import { areDefault, flagsOf, KNOBS, nameOf, yamlOf } from './knobs.ts';
import type { Measured } from './measure.ts';

/** As in bench/results/advise.md. */
export const DSKIT_ERROR: string =
  'against real dskit at 50 members, the model was off by −6 % in p50, −5 % in p99 and +1 % in the oldest heartbeat. That was one run: a missed heartbeat doubles the age, and dskit misses one only in some runs';

/** The recommendation as text: the verdict, what to paste if anything is to change, and a table of the settings. */
export function adviceText(rows: readonly Measured[], limits: Limits): string {
  const advice = choose(rows, limits);
  if (advice === undefined) return 'no recommendation: the current settings were not measured\n';
  const recommended = recommendedOf(advice);
  const lines = [
    ...adviceLines(advice, limits),
    `expected: oldest heartbeat ${seconds(recommended.oldestMs)} (limit ${seconds(oldestAllowedMs(limits))}), p99 ${seconds(recommended.p99Ms)}, ${kilobytes(recommended.bytesS)} per node`,
    ...(recommended.seeds < 3 ? ['this rests on fewer than three seeds, and may be noise'] : []),
    ...(recommended === advice.current ? [] : pasteLines(recommended)),
    '',
    tableOf(rows, limits, advice),
    `shown: the settings that no other of the ${rows.length} beats in p99, oldest heartbeat, bytes and CPU`,
    'the oldest heartbeat is the oldest that any member sees in an hour; if some are missed, in a cluster of up to this size',
    'bytes are those that a node sends, with TCP and IP headers; CPU is a share of one core',
  ];
  return `${lines.join('\n')}\n`;
}

function pasteLines({ settings }: Measured): readonly string[] {
  return [
    '',
    'give every member these flags:',
    `  ${flagsOf(settings).join(' ')}`,
    '',
    "or this YAML, which in Helm's values goes below <product>.structuredConfig:",
    yamlOf(settings).trimEnd(),
  ];
}

function tableOf(rows: readonly Measured[], limits: Limits, advice: Advice): string {
  const knobs = KNOBS.map(({ yamlPath }) => nameOf(yamlPath));
  const head = [
    '',
    ...knobs,
    'p50',
    'p99',
    'oldest heartbeat',
    'bytes/node',
    'CPU/node',
    'seeds',
    'notes',
  ];
  const body = shownRows(rows, advice)
    .toSorted((a, b) => a.bytesS - b.bytesS || a.p99Ms - b.p99Ms)
    .map((row) => [
      row === recommendedOf(advice) ? '>' : '',
      ...row.settings,
      seconds(row.p50Ms),
      seconds(row.p99Ms),
      seconds(row.oldestMs),
      kilobytes(row.bytesS),
      `${(row.cpu * 100).toFixed(2)} %`,
      String(row.seeds),
      [
        ...(row === advice.current ? ['current'] : []),
        ...(advice.type === 'keep' && row === advice.faster ? ['much faster'] : []),
        ...(areDefault(row.settings) ? ['defaults'] : []),
        ...(row.overflows ? ['queues overflow'] : []),
        ...failures(row, limits).map((text) => `not: ${text.split(':', 1)[0]}`),
      ].join(', '),
    ]);
  return textTable([head, ...body]);
}

function adviceLines(advice: Advice, limits: Limits): readonly string[] {
  const { current } = advice;
  switch (advice.type) {
    case 'keep':
      return [
        `keep the current settings: they meet the criterion${limits.bytesS === undefined ? '' : ' and the budget'}`,
      ];
    case 'change':
      return [
        `change the settings: the current ones fail on ${failures(current, limits).join(', and on ')}`,
      ];
    default:
      return [
        'no setting that was tried meets the limits; the closest one, below, breaks these:',
        ...failures(advice.least, limits).map((text) => `  ${text}`),
        'a longer heartbeat period or fewer tokens save more bytes than any of these settings',
      ];
  }
}
