import type { JSX } from 'preact';
import { clock, duration } from '../../src/contract/format.ts';
import type { VerdictPeriod } from '../../src/contract/schema/history.ts';
import { reasonsOf } from '../../src/verdicts/ring-words.ts';
import { linkTo } from '../address.ts';

const WORDS = { work: 'worked', fail: 'failed', unknown: 'were unknown' } as const;

/** The verdicts on one path over time. Each period leads to its moment in the journal. */
export function VerdictStrip({
  title,
  periods,
  range: [from, to],
}: {
  readonly title: string;
  readonly periods: readonly VerdictPeriod[];
  readonly range: readonly [from: number, to: number];
}): JSX.Element {
  const percent = (ms: number): string => `${(100 * ms) / Math.max(1, to - from)}%`;
  return (
    <ol class="strip" aria-label={`${title} over time`}>
      {periods.map((period) => {
        const start = Math.max(from, period.from);
        const end = period.to ?? Math.max(to, start);
        if (end < from) return null;
        const because = period.causes.length > 0 ? `, because ${reasonsOf(period.causes)}` : '';
        const words = `${title} ${WORDS[period.state]} for ${duration(end - period.from)} from ${clock(period.from)} UTC`;
        return (
          <li
            key={period.from}
            data-state={period.state}
            style={{ left: percent(start - from), width: percent(end - start) }}
          >
            <a href={linkTo('journal', { t: period.from })} title={words + because}>
              <span class="unseen">{words}</span>
            </a>
          </li>
        );
      })}
    </ol>
  );
}
