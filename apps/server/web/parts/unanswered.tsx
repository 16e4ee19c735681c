import type { JSX } from 'preact';
import type { Problem } from '../../src/contract/schema/common.ts';
import { needsToken } from '../data/api.ts';
import { Unlock } from './unlock.tsx';

/** Stands in the place of something that the node has not sent: the wait for it, the reason, or the field for the token. */
export function Unanswered({
  what,
  problem,
}: {
  /** Without an article: `values`. */
  readonly what: string;
  readonly problem: Problem | undefined;
}): JSX.Element {
  if (problem === undefined) return <p class="waiting">Reading the {what} …</p>;
  if (needsToken(problem)) return <Unlock what={what} />;
  return (
    <p class="card pad small breakable" role="alert">
      <b>The {what} cannot be shown.</b> {problem.detail} {problem.next}
    </p>
  );
}
