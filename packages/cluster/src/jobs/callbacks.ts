import type { Runtime } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import type { Job } from './execution.ts';
import type { AnyOnceOptions, JobContext } from './types.ts';

type Rerun = NonNullable<AnyOnceOptions['rerun']>;

const CONTEXT_FIELDS: readonly PropertyKey[] = [
  'signal',
  'attempt',
  'token',
] satisfies (keyof JobContext)[];
/** The first parameter in a function's source, if it is a plain name. */
const FIRST_PARAMETER = /^(?:async\s+)?([\w$]+)\s*=>|^[^(]*\(\s*([\w$]+)\s*[,)]/;

/**
 * Calls a program's jobs and its option `rerun`. A job that takes its parameter for something other than the context,
 * or a `rerun` that ignores the job's name, runs but may do the wrong work. Each such callback that can be detected
 * gets one warning.
 */
export class Callbacks {
  readonly #log: LimitedLog;
  readonly #options: AnyOnceOptions;
  readonly #rerunIgnoresJob: boolean;
  /** The first restartable job that this process has scheduled. */
  #firstJob: string | undefined;

  constructor(runtime: Runtime, options: AnyOnceOptions) {
    this.#log = new LimitedLog(runtime, { intervalMs: Number.POSITIVE_INFINITY });
    this.#options = options;
    this.#rerunIgnoresJob = options.rerun ? ignoresFirstArgument(options.rerun) : false;
  }

  /** Notes a job that this process schedules, and that can be restarted. */
  scheduled(name: string): void {
    this.#firstJob ??= name;
    this.#checkRerun(name);
  }

  /** A job of `once.run()`. It gets the context only if it declares a parameter without a default value. */
  job(name: string, run: Job): Job {
    if (run.length === 0) return () => (run as () => unknown)();
    return async (context) => {
      let isRead = false;
      const get = (target: JobContext, field: PropertyKey): unknown => {
        isRead ||= CONTEXT_FIELDS.includes(field);
        return Reflect.get(target, field);
      };
      const result = await run(new Proxy(context, { get }));
      if (isRead) return result;
      this.#log.warn(
        { job: name },
        'a job has a parameter but did not use it as its context; if the parameter means something else, pass () => job()',
        name,
      );
      return result;
    };
  }

  /** The option `rerun` as the job of one run. Its third parameter may have a default value, as a job's first may. */
  rerun(name: string, at: number): Job | undefined {
    const { rerun } = this.#options;
    if (!rerun) return undefined;
    const withoutContext = rerun as (job: string, due: Date) => unknown;
    return (context) => {
      this.#checkRerun(name);
      return rerun.length > 2
        ? rerun(name, new Date(at), context)
        : withoutContext(name, new Date(at));
    };
  }

  #checkRerun(name: string): void {
    if (!this.#rerunIgnoresJob || name === this.#firstJob) return;
    this.#log.warn(
      { job: name },
      'rerun ignores its job argument, but it is called for every job, those of once.run() too; make it check the name',
    );
  }
}

function ignoresFirstArgument(rerun: Rerun): boolean {
  const source = Function.prototype.toString.call(rerun);
  if (/\barguments\b/.test(source)) return false;
  const [, bare, listed] = FIRST_PARAMETER.exec(source) ?? [];
  const name = bare ?? listed;
  if (name === undefined) return rerun.length === 0 && /^[^(]*\(\s*\)/.test(source);
  return source.split(/[^\w$]+/).filter((word) => word === name).length === 1;
}
