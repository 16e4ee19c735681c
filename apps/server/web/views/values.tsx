import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count, grouped } from '../../src/contract/format.ts';
import { address, goTo, linkTo } from '../address.ts';
import { useValues } from '../data/use-values.ts';
import { Unlock } from '../parts/unlock.tsx';
import { ValueEditor } from '../parts/value-editor.tsx';

const MAX_ROWS = 200;
const MAX_PREVIEW = 120;

/** The plain values, live, and an editor for one of them. */
export function ValuesPage(): JSX.Element {
  const { texts, problem, isLocked } = useValues();
  const [search, setSearch] = useState('');
  const chosen = address.value.choices.get('k') ?? undefined;
  const found = useMemo(() => {
    const wanted = search.toLowerCase();
    return [...(texts ?? [])]
      .filter((entry) => entry.some((text) => text.toLowerCase().includes(wanted)))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }, [texts, search]);
  if (isLocked) return <Unlock what="values" />;
  if (texts === undefined) return <p class="waiting">{problem || 'Reading the values …'}</p>;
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
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
          <button type="button" class="button" onClick={() => goTo(linkTo('values'))}>
            New value
          </button>
        </div>
        {problem !== '' && (
          <p class="pad small refusal" role="alert">
            This list may be out of date. {problem}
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
                    <a class="mono name row-link" href={linkTo('values', { k: key })}>
                      {key}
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
      <ValueEditor key={chosen} name={chosen} texts={texts} />
    </section>
  );
}
