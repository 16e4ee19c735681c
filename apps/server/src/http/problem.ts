import { errorCode } from '@ml/runtime/internal';
import type { FastifyReply } from 'fastify';
import { ProblemError, type ProblemInit } from '../contract/problem.ts';

/** Whether the errors of a path are problem documents: that is so below `/api/v1`, but not in the routes of Pyroscope. */
export function answersProblems(url: string): boolean {
  return /^\/api\/v1\/(?!status\/)/.test(url);
}

/** The problem document for any error of the server, `status` being the one that fits the error. */
export function problemOf(error: Error, status: number): ProblemInit {
  if (error instanceof ProblemError) return error.problem;
  if (errorCode(error) === 'ML_SERVER_ADMIN_TOKEN') {
    const next = 'Restore that file on the node. It is read for each request.';
    return { status, title: 'A token file cannot be read', detail: error.message, next };
  }
  const isOurs = status >= 500;
  return {
    status,
    title: isOurs ? 'This node failed to answer' : 'The request cannot be used',
    detail: error.message,
    next: isOurs
      ? 'The log of this node has more. Please report it.'
      : 'See /api/v1/openapi.json for what there is.',
  };
}

/** Sends a problem document as in RFC 9457. */
export async function sendProblem(reply: FastifyReply, problem: ProblemInit): Promise<void> {
  const { status, title, detail, next, awaited } = problem;
  if (status === 503) reply.header('retry-after', '1');
  await reply
    .code(status)
    .type('application/problem+json')
    .header('cache-control', 'no-store')
    .send(
      Buffer.from(JSON.stringify({ type: 'about:blank', title, status, detail, next, awaited })),
    );
}
