import type { JSX } from 'preact';
import type { Problem as ProblemDocument } from '../../src/contract/schema/common.ts';
import { address, goTo } from '../address.ts';
import { ROOT } from '../root.ts';

/** Why the node cannot answer, and what to do. */
export function Problem({ problem }: { readonly problem: ProblemDocument }): JSX.Element {
  const hasRing = address.value.choices.has('ring');
  return (
    <section class="card empty" role="alert">
      <h1>{problem.title}</h1>
      <p class="mute">{problem.detail}</p>
      <p>{problem.next}</p>
      {hasRing && (
        <button type="button" class="button" onClick={() => goTo(`${ROOT}ui/`)}>
          Show the ring of this node
        </button>
      )}
    </section>
  );
}
