import type { Problem } from './schema/common.ts';

/** What a request can fail with. */
export interface ProblemInit extends Omit<Problem, 'type'> {}

/** Ends the handling of a request with a problem document. */
export class ProblemError extends Error {
  readonly problem: Problem;

  constructor({ status, title, detail, next, awaited }: ProblemInit) {
    super(detail);
    this.problem = {
      type: 'about:blank',
      title,
      status,
      detail,
      next,
      ...(awaited && { awaited }),
    };
  }
}
