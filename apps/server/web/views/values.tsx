import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count, grouped } from '../../src/contract/format.ts';
import { address, goTo, linkTo } from '../address.ts';
import { needsToken } from '../data/api.ts';
import { discardDraft } from '../data/draft.ts';
import { values } from '../data/values.ts';
import { EphemeralValues } from '../parts/ephemeral-values.tsx';
import { KeyName } from '../parts/key-name.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import { KEY_FIELD, ValueEditor } from '../parts/value-editor.tsx';
import { CHANGES_AT, LACKS_VALUES_FILE } from '../root.ts';

const MAX_ROWS = 200;
const MAX_PREVIEW = 120;

/** The plain values, live, an editor for one of them, and the ephemeral values. */
export function ValuesPage(): JSX.Element {
  const [texts, problem] = [values.texts.value, values.problem.value];
  const search = address.value.choices.get('q') ?? '';
  const chosen = address.value.choices.get('k') ?? undefined;
  const linkOf = (k: string | undefined, q = search): string =>
    linkTo('values', { q: q || undefined, k });
  const startNew = (): void => {
    if (!discardDraft()) return;
    goTo(linkOf(undefined));
    document.getElementById(KEY_FIELD)?.focus();
  };
  const found = useMemo(() => {
    const wanted = search.trim().toLowerCase();
    // The editor shows white space that the stored JSON lacks.
    const compact = wanted.replace(/\s*([:,[\]{}])\s*/g, '$1');
    const has = (text: string): boolean =>
      [wanted, compact].some((one) => text.toLowerCase().includes(one));
    return [...(texts ?? [])]
      .filter((entry) => entry.some(has))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }, [texts, search]);
  if (texts === undefined || needsToken(problem))
    return <Unanswered what="values" problem={problem} />;
  return (
    <section class="grid halves values">
      <h1 class="unseen">Values</h1>
      <div class="card">
        <div class="card-head underlined">
          <input
            class="field"
            type="search"
            aria-label="Search keys and values"
            placeholder={`Search ${count(texts.size, 'value')}`}
            value={search}
            onInput={(event) => goTo(linkOf(chosen, event.currentTarget.value), { replace: true })}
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
        {found.length === 0 ? (
          <p class="pad small mute">
            {texts.size === 0
              ? 'There are no values yet. Set one here, and every other node has it within a second.'
              : 'No key or value has this text.'}
          </p>
        ) : (
          <table>
            <thead>
              <tr>
                <th>Key</th>
                <th>Value</th>
              </tr>
            </thead>
            <tbody>
              {found.slice(0, MAX_ROWS).map(([key, text]) => (
                <tr key={key} class="whole" aria-current={key === chosen ? 'true' : undefined}>
                  <td>
                    <a class="mono name row-link" href={linkOf(key)}>
                      <KeyName name={key} />
                    </a>
                  </td>
                  <td class="mono mute">{text.slice(0, MAX_PREVIEW)}</td>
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
      <ValueEditor name={chosen} texts={texts} />
      <EphemeralValues search={search} />
    </section>
  );
}
