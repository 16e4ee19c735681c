import { printable } from '@ml/runtime/internal';
import type { Problem } from './problems.ts';

/** What was found out about one thing. */
export interface Check {
  /** An address, a node, or what was compared. */
  readonly what: string;
  readonly result: 'ok' | 'wrong' | 'unknown';
  readonly detail: string;
}

/** What a doctor has found. No problem is not proof of health while a check is `unknown`. */
export interface Diagnosis {
  readonly problem: Problem | undefined;
  readonly checks: readonly Check[];
}

const MARKS = { ok: 'ok     ', wrong: 'WRONG  ', unknown: '?      ' } as const;
const WRONG_SETTINGS = 'No obstacle to joining was found, but correct the settings marked WRONG.';

/** The checks, then the cause and the fix. `well` is said only if every check has passed. */
export function diagnosisText({ problem, checks }: Diagnosis, well: string): string {
  const lines = checks.map(({ what, result, detail }) =>
    // What is wrong names the address itself.
    result === 'wrong' ? `${MARKS.wrong}${detail}` : `${MARKS[result]}${what}: ${detail}`,
  );
  const unknown = checks.filter(({ result }) => result === 'unknown').map(({ what }) => what);
  const verdict =
    unknown.length === 0
      ? `All is well: ${well}.`
      : `No problem found, but this could not be checked: ${[...new Set(unknown)].join(', ')}.`;
  const hasWrongSettings = checks.some(
    ({ what, result }) => what === 'config' && result === 'wrong',
  );
  const end =
    problem === undefined
      ? [hasWrongSettings ? WRONG_SETTINGS : verdict]
      : [`Cause: ${problem.cause}.`, `Fix:   ${problem.fix}`];
  return [...lines, '', ...end, ''].map(printable).join('\n');
}
