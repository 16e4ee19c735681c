import type { Diagnosis } from './diagnosis.ts';
import { tlsProblem } from './problems.ts';

/** What this node sees of members that refuse its certificate. They give no reason. */
const SYMPTOMS = ['other-label', 'not-dialled-back'];

/**
 * Adds the faults of this node's TLS files to a diagnosis. They become its cause, unless it has an unrelated one, or
 * members have shown that they accept the certificate.
 */
export function withCertificateFaults(diagnosis: Diagnosis, faults: readonly string[]): Diagnosis {
  const { problem, checks } = diagnosis;
  if (checks.some(({ what, result }) => what === 'dial back' && result === 'ok')) return diagnosis;
  const own = faults.map(tlsProblem);
  const isExplained = problem !== undefined && !SYMPTOMS.includes(problem.type);
  return {
    problem: isExplained ? problem : (own[0] ?? problem),
    checks: [
      ...own.map(({ cause }) => ({ what: 'TLS files', result: 'wrong', detail: cause }) as const),
      ...checks,
    ],
  };
}
