import { MlError } from '@ml/runtime';
import type { Minority } from './core/context.ts';

/**
 * Too few processes agreed that a job may run here. It has not run here, and nowhere if all processes say so. To be
 * expected in the first two seconds of a cluster, and while most processes are gone or cut off.
 */
export class NoMajorityError extends MlError<'ML_ONCE_NO_MAJORITY'> {
  /** Ids of members that have a vote and do not answer. */
  readonly silent: readonly string[];

  /** @param fire the job, and when it was due @param alone whether this process knows no other */
  constructor(fire: string, { votes, needed, silent }: Minority, alone: boolean) {
    const missing = silent.length === 0 ? '' : `, and no answer from ${silent.join(', ')}`;
    super(
      'ML_ONCE_NO_MAJORITY',
      `${fire} does not run here: it has ${votes} of ${needed} votes${missing}. ${adviceFor(needed, alone)}`,
    );
    this.silent = silent;
    // node-cron logs this error. One line is enough: the code is not to blame, so nobody needs the stack.
    Object.defineProperty(this, Symbol.for('nodejs.util.inspect.custom'), {
      value: () => `${this.name}: ${this.message}`,
    });
  }
}

function adviceFor(needed: number, alone: boolean): string {
  if (needed === 1) return 'This is normal in the first two seconds';
  return alone
    ? 'This process has found no other: if others run, check join and label; if it is the only one, set voters to 1'
    : `This is normal until ${needed} processes have run for two seconds. Later, start more processes, or set voters to how many there are`;
}

/**
 * Processes cannot agree on a fire: its job has no name or one of more than 1024 characters, or it has no time, is too old
 * or not due yet. It has not run. A mistake in the program, or this process stood still for more than a minute.
 */
export class FireError extends MlError<'ML_ONCE_FIRE'> {
  constructor(job: string, problem: string) {
    super('ML_ONCE_FIRE', `${job} cannot run: ${problem}`);
  }
}
