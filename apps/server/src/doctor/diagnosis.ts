import { printable } from '../contract/printable.ts';
import type { Problem } from './problems.ts';

/** What was found out about one thing. */
export interface Check {
  /** An address, a node, or what was compared. */
  readonly what: string;
  readonly result: 'ok' | 'wrong' | 'unknown';
  readonly detail: string;
}

/** What a doctor has found. Without a problem all is well. */
export interface Diagnosis {
  readonly problem: Problem | undefined;
  readonly checks: readonly Check[];
}

const MARKS = { ok: 'ok     ', wrong: 'WRONG  ', unknown: '?      ' } as const;

/** The checks, then the cause and the fix. `well` is said if there is no problem. */
export function diagnosisText({ problem, checks }: Diagnosis, well: string): string {
  const lines = checks.map(({ what, result, detail }) =>
    // What is wrong names the address itself.
    result === 'wrong' ? `${MARKS.wrong}${detail}` : `${MARKS[result]}${what}: ${detail}`,
  );
  const end =
    problem === undefined
      ? [`All is well: ${well}.`]
      : [`Cause: ${problem.cause}.`, `Fix:   ${problem.fix}`];
  return [...lines, '', ...end, ''].map(printable).join('\n');
}
