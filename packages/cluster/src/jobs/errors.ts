import { MlError } from '@ml/runtime';

/** What a process lacks for a quorum. */
interface Minority {
  readonly votes: number;
  readonly needed: number;
  readonly silent: readonly string[];
}

const NAMES_SHOWN = 20;

/**
 * No quorum could grant a run, so it has not started here. In a partition it may have started on the other side. The
 * message says what to do.
 */
export class NoMajorityError extends MlError<'ML_ONCE_NO_MAJORITY'> {
  /** Ids and addresses of processes that do not answer. `once.forget()` takes them. */
  readonly silent: readonly string[];

  /** @param run the job and its due time @param advice what to do, or whether this process knows no other */
  /** @internal */
  constructor(run: string, minority: Minority, advice: string | boolean) {
    const text = typeof advice === 'string' ? advice : 'Check join and label';
    super('ML_ONCE_NO_MAJORITY', `${run} does not run here: ${describeMinority(minority)}${text}`);
    this.silent = minority.silent;
    // node-cron logs this error, and its stack says nothing.
    Object.defineProperty(this, Symbol.for('nodejs.util.inspect.custom'), {
      value: () => `${this.name}: ${this.message}`,
    });
  }
}

export function describeMinority({ votes, needed, silent }: Minority): string {
  const more = silent.length > NAMES_SHOWN ? ` and ${silent.length - NAMES_SHOWN} more` : '';
  const names = `no answer from ${silent.slice(0, NAMES_SHOWN).join(', ')}${more}`;
  if (votes >= needed) return silent.length === 0 ? '' : `${names}. `;
  return `it has ${votes} of ${needed} votes needed${silent.length === 0 ? '' : `, and ${names}`}. `;
}

/**
 * A scheduled run cannot be claimed: the job's name is invalid, or the due time is missing, too old or in the future. The
 * run has not started here. A programming error, unless this process was paused for long.
 */
export class FireError extends MlError<'ML_ONCE_FIRE'> {
  constructor(job: string, problem: string) {
    super('ML_ONCE_FIRE', `${job} cannot run: ${problem}`);
  }
}

/** The database of the option `store` could not be used; `cause` has its error. No job starts without it. */
export class JobStoreError extends MlError<'ML_ONCE_STORE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_ONCE_STORE', message, options);
  }
}
