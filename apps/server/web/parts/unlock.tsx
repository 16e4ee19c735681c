import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { needsToken, problemIn, unlock } from '../data/api.ts';

/** Asks for a token, once the node has refused a read without it. */
export function Unlock({ what }: { readonly what: string }): JSX.Element {
  const [token, setToken] = useState('');
  const [problem, complain] = useState('');
  const submit = (event: Event): void => {
    event.preventDefault();
    unlock(token.trim()).catch((error: unknown) => {
      const refusal = problemIn(error);
      setToken('');
      complain(needsToken(refusal) ? 'The node does not take this token.' : refusal.detail);
    });
  };
  return (
    <form class="card pad unlock" onSubmit={submit}>
      <label class="small mute typed">
        This node shows {what} only with its token. It is in the file of{' '}
        <b class="mono">-server.admin-token-file</b>. A read-only token works too.
        <input
          class="field mono"
          type="password"
          autocomplete="current-password"
          value={token}
          onInput={(event) => setToken(event.currentTarget.value)}
        />
      </label>
      <button type="submit" class="button">
        Show {what}
      </button>
      {problem !== '' && (
        <p class="small refusal" role="alert">
          {problem}
        </p>
      )}
    </form>
  );
}
