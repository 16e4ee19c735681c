import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { goTo, linkTo } from '../address.ts';
import { ApiError, change } from '../data/api.ts';
import { announce } from './status-line.tsx';
import { TokenField } from './token-field.tsx';

interface ValueEditorProps {
  /** The key; `undefined` for a new value. */
  readonly name: string | undefined;
  /** The JSON of all values, by key. */
  readonly texts: ReadonlyMap<string, string>;
}

/** Sets or deletes one value. It follows the cluster's value until somebody types. */
export function ValueEditor({ name, texts }: ValueEditorProps): JSX.Element {
  const [key, setKey] = useState(name ?? '');
  const [draft, setDraft] = useState<{
    readonly text: string;
    readonly base?: string | undefined;
  }>();
  const [isDeleting, setDeleting] = useState(false);
  const [refusal, refuse] = useState('');
  // Undefined until the node has asked for it.
  const [token, setToken] = useState<string | undefined>();
  const [isSending, setSending] = useState(false);
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => {
    if (name !== undefined) form.current?.scrollIntoView({ block: 'nearest' });
  }, [name]);
  const stored = texts.get(key);
  const base = name === undefined ? undefined : stored;
  const text = draft?.text ?? (base === undefined ? '' : JSON.stringify(JSON.parse(base), null, 2));

  const submit = async (method: 'PUT' | 'DELETE'): Promise<void> => {
    setSending(true);
    try {
      const body = method === 'PUT' ? compact(text) : undefined;
      await change(method, `kv/${encodeURIComponent(key)}`, body, token?.trim());
      announce(`${key} ${method === 'PUT' ? 'saved' : 'deleted'} here, spreading`);
      setDraft(undefined);
      setToken(undefined);
      refuse('');
      goTo(linkTo('values', { k: method === 'PUT' ? key : undefined }));
    } catch (error) {
      if (!(error instanceof ApiError)) return refuse(String(error));
      const { status, detail, next } = error.problem;
      if (status !== 401) return refuse(`${detail} ${next}`);
      setToken('');
      refuse(token === undefined ? '' : 'This is not the token.');
    } finally {
      setSending(false);
    }
  };

  let note = '';
  if (name === undefined)
    note = stored === undefined ? '' : 'This key has a value. Saving replaces it.';
  else if (stored === undefined) note = 'This key has no value now.';
  else if (draft !== undefined && draft.base !== stored)
    note = 'The value has changed since you began to edit it. Saving replaces that change.';

  return (
    <form
      ref={form}
      class="card value-editor"
      onSubmit={(event) => {
        event.preventDefault();
        void submit('PUT');
      }}
    >
      <div class="pad">
        <label class="small mute typed">
          Key
          <input
            class="field mono"
            autocomplete="off"
            placeholder="flags/dark-mode"
            readOnly={name !== undefined}
            value={key}
            onInput={(event) => setKey(event.currentTarget.value)}
          />
        </label>
        <label class="small mute typed">
          Value, as JSON
          <textarea
            class="field mono"
            spellcheck={false}
            readOnly={isSending}
            placeholder={'true, 42, "text" or {"percent": 10}'}
            value={text}
            onInput={(event) => setDraft({ base, ...draft, text: event.currentTarget.value })}
          />
        </label>
        {token !== undefined && <TokenField token={token} onInput={setToken} />}
        {note !== '' && <p class="small mute">{note}</p>}
        {refusal !== '' && (
          <p class="small refusal" role="alert">
            {refusal}
          </p>
        )}
      </div>
      <div class="dialog-foot">
        {base !== undefined && (
          <button
            type="button"
            class={isDeleting ? 'button danger' : 'button'}
            disabled={isSending}
            onClick={() => (isDeleting ? void submit('DELETE') : setDeleting(true))}
          >
            {isDeleting ? 'Delete on all nodes' : 'Delete'}
          </button>
        )}
        <button
          type="submit"
          class="button strong"
          disabled={isSending || key === '' || text === '' || token === ''}
        >
          Save
        </button>
      </div>
    </form>
  );
}

/**
 * JSON without the white space and escapes that would count against the size limit. Numbers stay as typed, because parsing
 * would round a large integer that the node refuses.
 */
function compact(text: string): string {
  try {
    JSON.parse(text);
  } catch (_explainedByTheNode) {
    return text;
  }
  return text.replace(/"(?:[^"\\]|\\.)*"|\s+/gs, (token) =>
    token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : '',
  );
}
