import { portOf } from '@ml/kv/internal';
import type { PartView, ProductView } from '../contract/schema/cluster.ts';
import type { VerdictPeriod } from '../contract/schema/history.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { causesIn, isConflict, reasonsOf, sentence, spanWords } from './ring-words.ts';

const KINDS = { work: 'verdictWork', fail: 'verdictFail', unknown: 'verdictUnknown' } as const;

/** Adds each change of the verdicts to their history, and to the journal. */
export function recordVerdicts(watch: ClusterWatch, product: ProductView, unixMs: number): void {
  for (const path of ['writes', 'queries'] as const) {
    const history = watch.verdicts[path];
    const { state, failing } = product[path];
    const causes = causesIn(product[path]);
    const isTrouble = state === 'fail' || causes.some(isConflict);
    const last = history.periods.at(-1);
    // A node that is starting knows nothing yet, and a member's own ring cannot work before it has joined.
    const isStarting =
      (state === 'unknown' && !isTrouble) || (state === 'fail' && watch.ownId !== undefined);
    if (last === undefined && isStarting) continue;
    if (last?.state === state && (!isTrouble || keyOf(causes) === keyOf(last.causes))) continue;
    const period = { from: unixMs, state, failing, causes };
    const text = sentence(now(path, period) + before(history.onset, period));
    const isNews = last !== undefined || isTrouble;
    const entry = isNews ? { unixMs, kind: KINDS[state], subject: path, text } : undefined;
    history.add(period, entry);
    if (entry !== undefined) portOf(watch.kv).journal.add(entry);
  }
}

/** Equal for the same causes. A product's reason may count seconds down, so its numbers are left out. */
function keyOf(parts: readonly PartView[]): string {
  return parts
    .map(({ name, check, said = '' }) => [name, check, said.replace(/[\d.]+/g, '')])
    .join();
}

function now(path: string, { state, failing, causes }: VerdictPeriod): string {
  if (state === 'work') return `${path} work`;
  const because = causes.length > 0 ? `, because ${reasonsOf(causes)}` : '';
  if (state === 'unknown') return `it is unknown whether ${path} work${because}`;
  return `${failing < 1 ? `${Number((100 * failing).toPrecision(2))} % of the ` : ''}${path} fail${because}`;
}

/** @param onset the first period of the state so far. */
function before(onset: VerdictPeriod | undefined, next: VerdictPeriod): string {
  if (onset === undefined)
    return next.state === 'fail' ? '. They already did when this node started' : '';
  const span = spanWords(next.from - onset.from);
  if (onset.state === 'work') return `. They had worked for ${span}`;
  if (onset.state === 'unknown')
    return `. The verdict ${next.state === 'unknown' ? 'has been' : 'was'} unknown for ${span}`;
  return next.state === 'fail'
    ? `. They have failed for ${span}`
    : `. They failed for ${span}, because ${reasonsOf(onset.causes)}`;
}
