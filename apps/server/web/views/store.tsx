import type { JSX } from 'preact';
import { byteSize, grouped } from '../../src/contract/format.ts';
import { keyPath } from '../../src/contract/key-path.ts';
import type { StoreEntry, StoreValue } from '../../src/contract/schema/store.ts';
import { address, linkTo } from '../address.ts';
import { download, problemIn, read } from '../data/api.ts';
import { useAnswer } from '../data/use-answer.ts';
import { withStateNames } from '../model/store.ts';
import { Ago } from '../parts/ago.tsx';
import { Empty } from '../parts/empty.tsx';
import { JsonValue } from '../parts/json-value.tsx';
import { KeyName } from '../parts/key-name.tsx';
import { announce } from '../parts/status-line.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import { ROOT } from '../root.ts';

const REFRESH_MS = 5000;
/** A value is read when its version changes, and otherwise only this often. */
const RETRY_MS = 15_000;

/** What the members share: the keys of the store, and the decoded value of one of them. */
export function StorePage(): JSX.Element {
  const { answer: entries, problem } = useAnswer('store', REFRESH_MS, (signal) =>
    read<readonly StoreEntry[]>('store', {}, signal),
  );
  const chosen = address.value.choices.get('k') ?? entries?.[0]?.key;
  const version = entries?.find(({ key }) => key === chosen)?.version;
  if (entries === undefined) return <Unanswered what="store" problem={problem} />;
  if (entries.length === 0)
    return (
      <Empty title="The store is empty">Keys show up here as soon as a member writes one.</Empty>
    );
  return (
    <section class="grid halves">
      <h1 class="unseen">Store</h1>
      <div class="card">
        <table>
          <thead>
            <tr>
              <th>Key</th>
              <th class="right wide-only">Version</th>
              <th class="right wide-only">Size</th>
              <th class="right">Changed</th>
            </tr>
          </thead>
          <tbody>
            {entries.map((entry) => (
              <tr
                key={entry.key}
                class="whole"
                aria-current={entry.key === chosen ? 'true' : undefined}
              >
                <td>
                  <a class="mono name row-link" href={linkTo('store', { k: entry.key })}>
                    <KeyName name={entry.key} />
                  </a>
                  {entry.deleted && <span class="mute"> deleted</span>}
                </td>
                <td class="right wide-only">{grouped(entry.version)}</td>
                <td class="right wide-only mute">{byteSize(entry.bytes)}</td>
                <td class="right mute">
                  {entry.changed !== undefined && (
                    <>
                      <Ago since={entry.changed} /> ago
                    </>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {chosen !== undefined && <Value key={chosen} name={chosen} version={version} />}
    </section>
  );
}

function Value({
  name,
  version,
}: {
  readonly name: string;
  readonly version: number | undefined;
}): JSX.Element {
  const ask = (signal: AbortSignal) => read<StoreValue>(keyPath('store', name), {}, signal);
  const { answer: value, problem } = useAnswer(name, RETRY_MS, ask, version);
  if (value === undefined) return <Unanswered what="values" problem={problem} />;
  return (
    <div class="card">
      <div class="card-head underlined wrap">
        <h2 class="mono">{name}</h2>
        <span class="small mute">
          {value.codec}, {byteSize(value.bytes)},{' '}
          <a
            class="link"
            href={ROOT + value.download.slice(1)}
            onClick={(event) => {
              event.preventDefault();
              download(value.download, name).catch((error: unknown) =>
                announce(problemIn(error).detail),
              );
            }}
          >
            download
          </a>
          ,{' '}
          <a class="link" href={linkTo('journal', { k: name })}>
            who changed it
          </a>
        </span>
      </div>
      {value.value === undefined && (
        <p class="pad small mute">
          {value.deleted
            ? 'This key is deleted. Its tombstone stays for a while, so that no member brings it back.'
            : `This node cannot read values of the codec ${value.codec}. Download it to look at its bytes.`}
        </p>
      )}
      {value.value !== undefined && <JsonValue value={withStateNames(value)} />}
    </div>
  );
}
