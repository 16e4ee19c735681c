import { assertNever } from '@ml/runtime/internal';
import type { AdvisoryLocks } from './advisory-locks.ts';
import { type Question, raising, WAIT_CODE } from './functions.ts';
import type { Batch, Session } from './session.ts';
import type { SharedBackend } from './shared-backend.ts';

type LockQuestion = Extract<Question, { type: 'lock' }>;

/** What an {@link Execution} acts on. */
export interface ExecutionContext {
  readonly session: Session;
  readonly batch: Batch;
  readonly backend: SharedBackend;
  readonly locks: AdvisoryLocks<Session>;
  /** Whether its transaction can be rolled back and run again later without the client noticing. */
  readonly isRepeatable: boolean;
  /** Records a refusal, and returns its text. */
  refuse(what: string): string;
}

/** The SQLSTATE of a refusal: feature_not_supported. */
export const REFUSED_CODE = '0A000';
export const STATEMENT_TIMEOUT: string = raising(
  '57014',
  'canceling statement due to statement timeout',
);
export const LOCK_TIMEOUT: string = raising('55P03', 'canceling statement due to lock timeout');
export const CANCELLED: string = raising('57014', 'canceling statement due to user request');

/** One run of a batch. It answers the functions that the simulator has replaced. */
export class Execution {
  /** How long it has spent in `pg_sleep`. */
  sleptMs = 0;
  /** The advisory lock for which it has to wait. */
  blockedBy: LockQuestion | undefined;
  readonly #context: ExecutionContext;

  constructor(context: ExecutionContext) {
    this.#context = context;
  }

  answer(question: Question): string {
    const { session, backend, locks, refuse } = this.#context;
    switch (question.type) {
      case 'lock':
        return this.#lock(question);
      case 'unlock':
        return String(locks.release(session, question));
      case 'unlockAll':
        locks.setHeld(session, []);
        return '';
      case 'pid':
        return String(session.pid);
      case 'set':
        backend.noteSetting(String(question.name));
        return '';
      case 'signal':
        return raising(REFUSED_CODE, refuse(`${question.name}()`));
      case 'sleep': {
        const limitMs = question.statementTimeoutMs || Number.POSITIVE_INFINITY;
        this.sleptMs = Math.min(this.sleptMs + Math.max(Number(question.ms), 0), limitMs);
        return this.sleptMs === limitMs ? STATEMENT_TIMEOUT : '';
      }
      default:
        return assertNever(question);
    }
  }

  #lock(request: LockQuestion): string {
    const { session, batch, locks, isRepeatable, refuse } = this.#context;
    if (locks.blockers(session, request).length === 0) {
      if (!request.isTransactional) locks.setHeld(session, [...locks.heldBy(session), request]);
      return 'true';
    }
    if (!request.waits) return 'false';
    if (batch.interruption !== undefined) return batch.interruption;
    if (locks.wouldDeadlock(session, request)) return raising('40P01', 'deadlock detected');
    if (!isRepeatable) {
      return raising(REFUSED_CODE, refuse('waiting for an advisory lock inside a transaction'));
    }
    this.blockedBy = request;
    return raising(WAIT_CODE, 'waiting for an advisory lock');
  }
}
