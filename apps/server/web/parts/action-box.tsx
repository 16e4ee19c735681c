import type { JSX } from 'preact';
import type { Action } from '../../src/contract/schema/cluster.ts';
import { commandAt } from '../../src/verdicts/ring-words.ts';
import { CHANGES_AT, HAS_TOKEN, ROOT } from '../root.ts';
import { withFlags } from './settings.tsx';

/** The one thing to do now. A click selects the whole command. */
export function ActionBox({ action }: { readonly action: Action }): JSX.Element {
  const url = CHANGES_AT ?? location.origin + ROOT.slice(0, -1);
  return (
    <section class="action" aria-label="What to do">
      {[action, ...(action.further ?? [])].map((step) => (
        <div key={step.text}>
          <p>
            {step === action && <b>What to do: </b>}
            {withFlags(step.text)}
          </p>
          {step.command !== undefined && (
            <code class="mono">
              {commandAt(step, url)}
              {HAS_TOKEN && step.command.startsWith('ml-server ') && ' --token-file=FILE'}
            </code>
          )}
        </div>
      ))}
    </section>
  );
}
