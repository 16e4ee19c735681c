import type { ProblemInit } from '../../contract/problem.ts';

export function notSafe(detail: string, next: string): ProblemInit {
  return { status: 409, title: 'Not safe', detail, next };
}

export function cannotTell(detail: string, next: string): ProblemInit {
  return { status: 503, title: 'Cannot tell', detail, next };
}

export function failsAlready(reasons: string): ProblemInit {
  return notSafe(
    `Requests fail already, because ${reasons}.`,
    'Repair that first. See ml-server ring show.',
  );
}

export const IF_UNREACHABLE =
  'Check that they run and that this node can reach that port, or set -product.http-port. If they run, --skip-ready (skipReady=true) does not wait for their answers.';
