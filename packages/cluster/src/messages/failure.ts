import { errorMessage, MlError } from '@ml/runtime';
import { RemoteError } from '../errors.ts';

/** Longer error messages are truncated. */
const MAX_TEXT_LENGTH = 10_000;
/** Members of 0.1.0 neither send nor read a status. They recognise a missing handler by this text. */
const NO_HANDLER = 'has no handler for';
const STATUS = { failed: 0, noHandler: 1 } as const;

/** Why a request has no answer, as a failure frame carries it. */
type Failure = readonly [text: string, status: number];

/** Not a `RemoteError`: a handler that passes on another member's refusal has run, and must not look missing itself. */
export class NoHandlerError extends Error {
  constructor(topic: string) {
    super(`the member ${NO_HANDLER} ${JSON.stringify(topic)}; call handle() in all processes`);
  }
}

export function failureOf(error: unknown): Failure {
  const status = error instanceof NoHandlerError ? STATUS.noHandler : STATUS.failed;
  return [errorMessage(error).slice(0, MAX_TEXT_LENGTH), status];
}

/** What the sender of the request gets. */
export function remoteError(text: string, status: unknown, options?: ErrorOptions): RemoteError {
  const isMissing = status === undefined ? text.includes(NO_HANDLER) : status === STATUS.noHandler;
  return new RemoteError(text, { ...options, reason: isMissing ? 'no-handler' : 'failed' });
}

/** Whether a request has failed because the member has no handler for its topic. */
export function isUnhandled(error: unknown): boolean {
  // With several bundled copies of this package, `instanceof` would miss the errors of the others.
  return MlError.is(error, 'ML_CLUSTER_REMOTE') && Object(error).reason === 'no-handler';
}
