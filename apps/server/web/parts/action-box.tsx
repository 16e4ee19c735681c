import type { JSX } from 'preact';
import type { Action } from '../../src/contract/schema/cluster.ts';
import { commandAt } from '../../src/verdicts/ring-words.ts';
import { CHANGES_AT, ROOT } from '../root.ts';
import { withFlags } from './settings.tsx';

/** The one thing to do now. A click selects the whole command. */
export function ActionBox({ action }: { readonly action: Action }): JSX.Element {
  const command = commandAt(action, CHANGES_AT ?? location.origin + ROOT.slice(0, -1));
  return (
    <section class="action" aria-label="What to do">
      <p>
        <b>What to do:</b> {withFlags(action.text)}
      </p>
      {command !== undefined && <code class="mono">{command}</code>}
    </section>
  );
}
