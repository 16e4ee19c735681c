import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { address, goTo, linkTo } from '../address.ts';
import { isNoAnswer, problemIn } from '../data/api.ts';
import { type Draft, discardDraft, draft, indented } from '../data/draft.ts';
import { type Json, readValue, writeValue } from '../data/values.ts';
import { CHANGES_AT, LACKS_VALUES_FILE } from '../root.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { hidesSpace, KeyName } from './key-name.tsx';
import { announce } from './status-line.tsx';
import { useChange } from './use-change.tsx';

export const KEY_FIELD = 'value-key';

/** Stands for the JSON of a deleted value. */
const DELETED = '';

interface ValueEditorProps {
  /** The key; `undefined` for a new value. */
  readonly name: string | undefined;
  /** The JSON of all values, by key. */
  readonly texts: ReadonlyMap<string, string>;
}

/** A write that waits for the user's consent. */
interface Question {
  readonly json: Json;
  /** What the user sees, and so agrees to replace. */
  readonly replaces: Json;
}

/** Sets or deletes one value. It follows the cluster's value until somebody types. */
export function ValueEditor({ name, texts }: ValueEditorProps): JSX.Element {
  const key = draft.value?.key ?? name ?? '';
  const [stored, reread] = useStored(key, texts.get(key));
  const shown: Draft = draft.value ?? { key, text: indented(stored), base: stored };
  const [question, ask] = useState<Question>();
  const { submit, isSending, feedback, clearRefusal } = useChange(name);
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    ask(undefined);
    if (name === undefined || form.current?.contains(document.activeElement)) return;
    // Otherwise the keyboard would have to pass all further rows of the list.
    form.current?.focus({ preventScroll: true });
    form.current?.scrollIntoView({ block: 'nearest' });
  }, [name]);
  const isReadOnly = CHANGES_AT !== undefined || LACKS_VALUES_FILE;
  // Waits for the end of the save, whose refusal would otherwise appear after it has been cleared.
  const hasArrived =
    !isSending && shown.unanswered !== undefined && isSame(shown.unanswered, stored ?? DELETED);
  const hasConflict = shown.base !== stored && !hasArrived && !isSending;
  useLayoutEffect(() => {
    if (!hasArrived) return;
    announce(`The change of ${key} was made after all`);
    ask(undefined);
    clearRefusal();
    // The user may have typed on.
    const isDone =
      stored === undefined ? shown.text === indented(shown.base) : isSame(shown.text, stored);
    draft.value = isDone ? undefined : { key, text: shown.text, base: stored };
    if (isDone && name === undefined) goTo(linkTo('values', { k: key }));
  }, [hasArrived]);
  const edit = (change: Partial<Draft>): void => {
    draft.value = { ...shown, ...change };
  };

  const write = async ({ json, replaces }: Question, token: string): Promise<void> => {
    const [sent, place] = [draft.peek(), address.peek().choices.get('k')];
    try {
      await writeValue({ key, json, replaces }, token);
    } catch (error) {
      const problem = problemIn(error);
      // If the value was the same before the save, finding it later proves nothing.
      const isChange = !isSame(json ?? DELETED, stored ?? DELETED);
      if (isNoAnswer(problem) && isChange && draft.peek() === sent)
        draft.value = { ...shown, unanswered: json ?? DELETED };
      if (problem.status !== 412) throw error;
      if (json !== undefined) draft.value ??= shown;
      await reread();
      ask(undefined);
      announce(`Nothing was changed: ${key} has a newer value`);
      return;
    }
    announce(`${key} ${json === undefined ? 'deleted' : 'saved'} here, spreading`);
    // The user may have gone on to something else meanwhile.
    const { path, choices } = address.peek();
    if (draft.peek() !== sent || path[0] !== 'values' || choices.get('k') !== place) return;
    draft.value = undefined;
    const next = { q: choices.get('q') ?? undefined, k: json === undefined ? undefined : key };
    goTo(linkTo('values', next), { replace: key === name });
    // The button that had the focus is gone. The dialog holds the focus until it has closed.
    if (json === undefined) setTimeout(() => form.current?.focus({ preventScroll: true }));
  };
  const save = (event: Event): void => {
    event.preventDefault();
    const wanted = { json: compact(shown.text), replaces: stored };
    if (hasConflict) ask(wanted);
    else void submit((token) => write(wanted, token));
  };

  return (
    <div class="card value-editor">
      <form ref={form} tabIndex={-1} aria-label="Editor" onSubmit={save}>
        <div class="pad">
          <label class="small mute typed">
            Key
            <input
              id={KEY_FIELD}
              class="field mono"
              autocomplete="off"
              placeholder="flags/dark-mode"
              readOnly={name !== undefined || isReadOnly || isSending}
              value={key}
              onInput={(event) => edit({ key: event.currentTarget.value })}
            />
          </label>
          {hidesSpace(key) && (
            <p class="small warn-text">
              The spaces belong to the key: <KeyName name={key} />
            </p>
          )}
          <label class="small mute typed">
            Value, as JSON
            <textarea
              class="field mono"
              spellcheck={false}
              readOnly={isReadOnly || isSending}
              placeholder={'true, 42, "text" or {"percent": 10}'}
              value={shown.text}
              onInput={(event) => edit({ text: event.currentTarget.value })}
            />
          </label>
          {hasConflict && <Conflict isNew={name === undefined} stored={stored} />}
          {!hasConflict && name !== undefined && stored === undefined && (
            <p class="small mute">This key has no value now.</p>
          )}
          {feedback}
        </div>
        <div class="dialog-foot">
          {isReadOnly ? (
            <span class="small mute">
              {CHANGES_AT === undefined ? (
                <>
                  Read-only, because a restart could lose a write. Start this node with{' '}
                  <span class="mono">-values.file-path</span>.
                </>
              ) : (
                <>
                  Read-only. Change values at <span class="mono">{CHANGES_AT}</span>
                </>
              )}
            </span>
          ) : (
            <>
              {hasConflict && (
                <button type="button" class="button" onClick={discardDraft}>
                  Discard my edit
                </button>
              )}
              <button
                type="submit"
                class="button strong"
                disabled={key === '' || shown.text === ''}
              >
                Save
              </button>
              {name !== undefined && stored !== undefined && (
                <button
                  type="button"
                  class="button"
                  onClick={() => ask({ json: undefined, replaces: stored })}
                >
                  Delete
                </button>
              )}
            </>
          )}
        </div>
      </form>
      {question !== undefined && (
        <ConfirmDialog
          title={
            <>
              {question.json === undefined ? 'Delete' : 'Replace the newer value of'}{' '}
              <KeyName name={key} />?
            </>
          }
          action={question.json === undefined ? 'Delete on all nodes' : 'Replace it'}
          send={(token) => write(question, token)}
          onClose={() => ask(undefined)}
        >
          <p class="small mute mono lost-value">{question.replaces ?? 'It has been deleted.'}</p>
        </ConfirmDialog>
      )}
    </div>
  );
}

/** The value of a key, and a function that asks the node for it, for when the stream lags. */
function useStored(key: string, streamed: Json): readonly [Json, () => Promise<void>] {
  const [asked, set] = useState<{ readonly json: Json } | undefined>();
  useEffect(() => set(undefined), [key, streamed]);
  return [
    asked === undefined ? streamed : asked.json,
    async () => set({ json: await readValue(key) }),
  ];
}

function Conflict({
  isNew,
  stored,
}: {
  readonly isNew: boolean;
  readonly stored: Json;
}): JSX.Element {
  const what = stored === undefined ? 'deleted' : 'changed';
  return (
    <div class="conflict small">
      <b role="alert">
        {isNew ? 'This key has a value already.' : `The value was ${what} while you edited it.`}
      </b>
      {stored !== undefined && (
        <label class="typed">
          The cluster has
          <textarea class="field mono" readOnly value={indented(stored)} />
        </label>
      )}
    </div>
  );
}

/** Whether two texts are the same JSON, however they write their numbers and white space. */
function isSame(a: string, b: string): boolean {
  try {
    return a === b || indented(a) === indented(b);
  } catch (_notJson) {
    return false;
  }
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
