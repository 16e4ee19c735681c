import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count, grouped, list } from '../../src/contract/format.ts';
import type { CounterTotal, EphemeralValue } from '../../src/contract/schema/values.ts';
import { address, goTo, linkTo } from '../address.ts';
import { needsToken, read } from '../data/api.ts';
import { discardDraft } from '../data/draft.ts';
import { type Answer, useAnswer } from '../data/use-answer.ts';
import { values } from '../data/values.ts';
import { type ListedValue, searchValues, type ValueKind, valueList } from '../model/value-list.ts';
import { KeyName } from '../parts/key-name.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import { ValueDetails } from '../parts/value-details.tsx';
import { KEY_FIELD, ValueEditor } from '../parts/value-editor.tsx';
import { CHANGES_AT, LACKS_VALUES_FILE } from '../root.ts';

const MAX_ROWS = 200;
const MAX_PREVIEW = 120;
/** Neither a renewal nor an addition causes an event, so these two kinds are polled. */
const REFRESH_MS = 2000;

/** Plain values, ephemeral values and counters in one list, and one of them in full. */
export function ValuesPage(): JSX.Element {
  const [texts, problem] = [values.texts.value, values.problem.value];
  const ephemeral = useList<EphemeralValue>('ephemeral');
  const counters = useList<CounterTotal>('counters');
  const { choices } = address.value;
  const search = choices.get('q') ?? '';
  const chosen = choices.get('k') ?? undefined;
  const kind = (['ephemeral', 'counter'] as const).find((one) => one === choices.get('kind'));
  const isChosen = (one: ListedValue): boolean =>
    one.key === chosen && one.kind === (kind ?? 'plain');
  const linkOf = (k: string | undefined, of?: ValueKind, q = search): string =>
    linkTo('values', { q: q || undefined, k, kind: of === 'plain' ? undefined : of });
  const startNew = (): void => {
    if (!discardDraft()) return;
    goTo(linkOf(undefined));
    document.getElementById(KEY_FIELD)?.focus();
  };
  const all = useMemo(
    () => valueList(texts ?? new Map(), ephemeral.answer ?? [], counters.answer ?? []),
    [texts, ephemeral.answer, counters.answer],
  );
  const found = useMemo(() => searchValues(all, search), [all, search]);
  if (texts === undefined || needsToken(problem))
    return <Unanswered what="values" problem={problem} />;
  const polled = [
    { what: 'ephemeral values', ...ephemeral },
    { what: 'counters', ...counters },
  ];
  const unread = polled.filter(({ answer }) => answer === undefined);
  const failed = polled.filter((one) => one.problem !== undefined);
  const failure = failed[0]?.problem;
  const unreadChoice = kind && polled[kind === 'counter' ? 1 : 0];
  return (
    <section class="grid halves values">
      <h1 class="unseen">Values</h1>
      <div class="card">
        <div class="card-head underlined">
          <input
            class="field"
            type="search"
            aria-label="Search keys and values"
            placeholder={`Search ${count(all.length, 'value')}`}
            value={search}
            onInput={(event) =>
              goTo(linkOf(chosen, kind, event.currentTarget.value), { replace: true })
            }
          />
          {CHANGES_AT === undefined && !LACKS_VALUES_FILE && (
            <button type="button" class="button" onClick={startNew}>
              New value
            </button>
          )}
        </div>
        {problem !== undefined && (
          <p class="pad small refusal" role="alert">
            This list may be out of date. {problem.detail} {problem.next}
          </p>
        )}
        {problem === undefined && failure !== undefined && (
          <p class="pad small refusal" role="alert">
            The {list(failed.map(({ what }) => what))} cannot be read. {failure.detail}{' '}
            {failure.next}
          </p>
        )}
        {found.length === 0 ? (
          <p class="pad small mute">
            {unread.length > 0
              ? `Nothing is found so far, but the ${list(unread.map(({ what }) => what))} were not searched.`
              : all.length === 0
                ? 'There are no values yet. Set one here, and every other node has it within a second.'
                : 'No key or value has this text.'}
          </p>
        ) : (
          <table>
            <thead>
              <tr>
                <th>Key</th>
                <th>Value</th>
                <th class="right">Kind</th>
              </tr>
            </thead>
            <tbody>
              {found.slice(0, MAX_ROWS).map((one) => (
                <tr
                  key={`${one.kind} ${one.key}`}
                  class="whole"
                  aria-current={isChosen(one) ? 'true' : undefined}
                >
                  <td>
                    <a class="mono name row-link" href={linkOf(one.key, one.kind)}>
                      <KeyName name={one.key} />
                    </a>
                  </td>
                  <td class="mono mute">{one.json.slice(0, MAX_PREVIEW)}</td>
                  <td class="right mute">{one.about}</td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
        {found.length > MAX_ROWS && (
          <p class="pad small mute">
            {grouped(found.length - MAX_ROWS)} more are not shown. Search to find them.
          </p>
        )}
      </div>
      {kind === undefined || chosen === undefined ? (
        <ValueEditor name={chosen} texts={texts} />
      ) : unreadChoice?.answer === undefined ? (
        <Unanswered what={unreadChoice?.what ?? ''} problem={unreadChoice?.problem} />
      ) : (
        <ValueDetails kind={kind} name={chosen} value={all.find(isChosen)} />
      )}
    </section>
  );
}

function useList<T>(path: string): Answer<readonly T[]> {
  return useAnswer(path, REFRESH_MS, (signal) => read<readonly T[]>(path, {}, signal));
}
