import { durationText, seconds } from '../../format.ts';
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
import { areDefault, KNOBS, nameOf } from './knobs.ts';
import type { MeasuredAge } from './known-cluster.ts';
import type { Measured } from './measure.ts';
import { changedFlags, type SingleFlags } from './single-flag.ts';
import { pasteLines, savingsText, type Target } from './target.ts';

/** From this traffic of each node on, the advice says how to save some, even without a budget. */
const HIGH_BYTES_S = 100_000;

const OVERFLOW =
  'members drop gossip, because a send queue is full or all connections are busy with slow or lossy peers. The figures include that loss; a longer gossip interval or fewer gossip nodes reduce it';
const NOT_MODELLED =
  "the model explains no such age. Look for a dead instance with ml-server ring show, and check the members' clocks, CPU time and dropped packets";

/** What is known besides the rows of the search. */
export interface Evidence {
  readonly single?: SingleFlags | undefined;
  readonly measured?: MeasuredAge | undefined;
  /** Default: a Grafana product of which nothing else is known. */
  readonly target?: Target;
}

/** The recommendation as text: the verdict, what to paste if anything is to change, and a table of the settings. */
export function adviceText(
  rows: readonly Measured[],
  limits: Limits,
  { single, measured, target = { grafana: true } }: Evidence = {},
): string {
  const advice = choose(rows, limits);
  if (advice === undefined) return 'no recommendation: the current settings were not measured\n';
  const recommended = recommendedOf(advice);
  const isUnexplained =
    (measured?.peakMs ?? 0) >= oldestAllowedMs(limits) &&
    advice.current.oldestMs < oldestAllowedMs(limits);
  const cheapest = single?.cheapest;
  const others = shownRows(rows, advice);
  const isNew =
    cheapest && !others.some(({ settings }) => settings.join() === cheapest.settings.join());
  const shown = isNew ? [...others, cheapest] : others;
  const overflowing = shown.filter(({ overflows }) => overflows).length;
  const lines = [
    ...(isUnexplained && advice.type === 'keep'
      ? [
          'find the cause first: the measured heartbeat age misses the criterion, although the current settings meet it in the model',
        ]
      : adviceLines(advice, limits)),
    ...(measured ? [measuredLine(measured, limits)] : []),
    ...(isUnexplained ? [NOT_MODELLED] : []),
    `expected: oldest heartbeat ${seconds(recommended.oldestMs)} (limit ${seconds(oldestAllowedMs(limits))}), p99 ${seconds(recommended.p99Ms)}, ${kilobytes(recommended.bytesS)} per node`,
    ...(recommended.seeds < 3 ? ['this rests on fewer than three seeds, and may be noise'] : []),
    ...(recommended.bytesS > Math.min(HIGH_BYTES_S, limits.bytesS ?? HIGH_BYTES_S)
      ? [`the traffic is high: ${savingsText(target)}`]
      : []),
    ...(single ? [singleFlagLine(single, limits)] : []),
    ...(recommended === advice.current ? [] : ['', ...pasteLines(recommended.settings, target)]),
    '',
    tableOf(shown, limits, advice),
    `shown: the settings that no other of the ${rows.length} beats in p99, oldest heartbeat, bytes and CPU`,
    'the oldest heartbeat is the oldest that any member sees in an hour; if some are missed, in a cluster of up to this size',
    'bytes are those that a node sends, with TCP and IP headers; CPU is a share of one core',
    ...(overflowing === 0
      ? []
      : [`queues overflow${overflowing === shown.length ? ' in every row' : ''}: ${OVERFLOW}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function measuredLine({ peakMs, latestMs, overMs }: MeasuredAge, limits: Limits): string {
  const limitMs = oldestAllowedMs(limits);
  return `measured: oldest heartbeat up to ${seconds(peakMs)} in the last ${durationText(overMs)}, now ${seconds(latestMs)}, which ${peakMs < limitMs ? 'meets' : 'misses'} the criterion (limit ${seconds(limitMs)})`;
}

function singleFlagLine({ cheapest, tried }: SingleFlags, limits: Limits): string {
  if (cheapest === undefined)
    return `single flag: none of the ${tried.length} values that were tried meets the criterion alone`;
  const { settings, oldestMs, bytesS } = cheapest;
  const [flag] = changedFlags(settings, limits.current);
  const budget = failures(cheapest, limits).length > 0 ? ', over the budget' : '';
  return `cheapest single flag that meets the criterion: ${flag} (oldest heartbeat ${seconds(oldestMs)}, ${kilobytes(bytesS)} per node${budget})`;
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
  const allOverflow = rows.every(({ overflows }) => overflows);
  const body = rows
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
        ...(row.overflows && !allOverflow ? ['queues overflow'] : []),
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
      ];
  }
}
