import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { adminToken, needsToken, problemIn } from '../data/api.ts';

/** Sends a change with this admin token. */
export type Send = (token: string) => Promise<void>;

/** The state of a form that sends one kind of change. */
export interface ChangeForm {
  /** Does nothing while a change is under way. Resolves to whether the node has made it. */
  readonly submit: (send: Send) => Promise<boolean>;
  readonly isSending: boolean;
  /** The field for the token once the node has asked for it, and the reason of a refusal. */
  readonly feedback: JSX.Element;
  readonly clearRefusal: () => void;
}

/** @param subject what the form is about. A refusal is dropped when that changes. */
export function useChange(subject?: string): ChangeForm {
  // Undefined until the node has asked for it.
  const [token, setToken] = useState<string | undefined>();
  const [refusal, refuse] = useState('');
  const [isSending, setSending] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  const submit = async (send: Send): Promise<boolean> => {
    if (isSending) return false;
    setSending(true);
    refuse('');
    try {
      await send(token?.trim() ?? adminToken.peek());
      setToken(undefined);
      return true;
    } catch (error) {
      const problem = problemIn(error);
      if (needsToken(problem)) {
        setToken('');
        refuse(
          problem.status !== 401 ? `${problem.title}.` : token ? 'This is not the token.' : '',
        );
        field.current?.focus();
      } else refuse(`${problem.detail} ${problem.next}`);
      return false;
    } finally {
      setSending(false);
    }
  };
  useLayoutEffect(() => field.current?.focus(), [token === undefined]);
  useLayoutEffect(() => refuse(''), [subject]);
  const feedback = (
    <>
      {token !== undefined && (
        <label class="small mute typed">
          This node takes changes only with its token. It is in the file of{' '}
          <b class="mono">-server.admin-token-file</b>.
          <input
            ref={field}
            class="field mono"
            type="password"
            autocomplete="current-password"
            value={token}
            onInput={(event) => setToken(event.currentTarget.value)}
          />
        </label>
      )}
      {refusal !== '' && (
        <p class="small refusal" role="alert">
          {refusal}
        </p>
      )}
    </>
  );
  return { submit, isSending, feedback, clearRefusal: () => refuse('') };
}
