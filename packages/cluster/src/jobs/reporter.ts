import type { Counter, Gauge } from '@ml/metrics';
import type { Clock, Logger } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import { CLOCK_SKEW_MS } from '../consensus/core/configuration.ts';
import type { FeatureContext } from '../peers/context.ts';
import { isComplete, isSuccess, type Run, type RunId } from './core/run.ts';
import { HISTORY_RUNS } from './core/run-table.ts';
import type { JobRun } from './types.ts';

/** The most job names that get a metric series of their own. Further names share one. */
const MAX_NAMES = 500;
const OTHER = '(other)';
const LOG_INTERVAL_MS = 60_000;

type Label = 'job_name';

/** Logs and counts what happens to runs. */
export class Reporter {
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #limitedLog: LimitedLog;
  readonly #counters: Readonly<Record<'runs' | 'failures' | 'skipped' | 'lost', Counter<Label>>>;
  readonly #lastSuccess: Gauge<Label>;
  /** The names that have series, with the time of their last success. */
  readonly #names = new Map<string, number>();

  constructor({ runtime, metrics }: Pick<FeatureContext, 'runtime' | 'metrics'>) {
    // Prometheus sets the label `job` itself.
    const labels = ['job_name'] as const;
    const counter = (name: string, help: string): Counter<Label> =>
      metrics.counter({ name, help, labels });
    this.#log = runtime.log;
    this.#clock = runtime.clock;
    this.#limitedLog = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#counters = {
      runs: counter('ml_cluster_job_runs_total', 'Attempts that this process has started.'),
      failures: counter('ml_cluster_job_failures_total', 'Runs in this process that threw.'),
      skipped: counter('ml_cluster_job_skipped_total', 'Runs skipped by noOverlap.'),
      lost: counter(
        'ml_cluster_job_lost_total',
        'Runs that were given up, or that this process could not confirm to have started anywhere.',
      ),
    };
    this.#lastSuccess = metrics.gauge({
      name: 'ml_cluster_job_last_success_timestamp_seconds',
      aggregator: 'max',
      help: 'When a run last succeeded in any process. Every node-cron task that ends counts, since node-cron reports no outcome.',
      labels,
    });
  }

  started(run: Run): void {
    this.#count('runs', run);
    if (run.attempt === 1) return;
    this.#log.warn({ ...fieldsOf(run), attempt: run.attempt }, 'restarting an interrupted run');
  }

  failed(run: RunId): void {
    this.#count('failures', run);
  }

  /** Takes a record that was just written as skipped or lost. */
  dropped(run: Run): void {
    if (run.state === 'lost') {
      this.lost(run, whyLost(run));
      return;
    }
    this.#count('skipped', run);
    this.#log.info(fieldsOf(run), 'skipped a run, because an earlier one is still going');
  }

  doubled(run: Run, other: string): void {
    const fields = { ...fieldsOf(run), members: [run.runner, other] };
    this.#log.error(fields, 'a run was granted on both sides of a partition');
  }

  lost(run: RunId, reason: string): void {
    this.#count('lost', run);
    this.#log.error({ ...fieldsOf(run), reason }, 'a scheduled run is lost');
  }

  /** This process has stopped trying, and cannot tell what the others have done. */
  missed(run: RunId, reason: string): void {
    this.#count('lost', run);
    const fields = { ...fieldsOf(run), reason };
    this.#log.error(fields, 'a scheduled run is lost, unless another process has started it');
  }

  skipped(job: string, count: number): void {
    this.#limitedLog.warn(
      { job, count },
      'scheduled runs are skipped, unless another process has started them: the event loop was blocked, or the clock has jumped',
      job,
    );
  }

  delayed(run: RunId, reason: string): void {
    this.#limitedLog.warn({ ...fieldsOf(run), reason }, 'scheduled runs are delayed');
  }

  /** Updates the job's time of last success, if the record is a success. */
  see({ job, state, endedAt }: Run): void {
    if (!isSuccess(state)) return;
    const name = this.#labelOf(job);
    // A success in the future, by a wrong clock, would keep alerts from firing.
    const latestUnixMs = this.#clock.unixMs() + CLOCK_SKEW_MS;
    const last = this.#names.get(name) ?? 0;
    if (endedAt > latestUnixMs || (endedAt <= last && last <= latestUnixMs)) return;
    this.#names.set(name, endedAt);
    this.#lastSuccess.labels({ job_name: name }).set(endedAt / 1000);
  }

  #count(counter: 'runs' | 'failures' | 'skipped' | 'lost', { job }: RunId): void {
    this.#counters[counter].labels({ job_name: this.#labelOf(job) }).inc();
  }

  #labelOf(job: string): string {
    const name = this.#names.has(job) || this.#names.size < MAX_NAMES ? job : OTHER;
    if (!this.#names.has(name)) {
      this.#names.set(name, 0);
      // `increase()` misses the first event of a series that did not exist before.
      for (const counter of Object.values(this.#counters))
        counter.labels({ job_name: name }).inc(0);
    }
    return name;
  }
}

export function fieldsOf({ job, at }: RunId): { readonly job: string; readonly due: string } {
  return { job, due: new Date(at).toISOString() };
}

/** A run as errors name it. */
export function nameOf(run: RunId): string {
  return `${run.job} of ${fieldsOf(run).due}`;
}

function whyLost({ atMostOnce, attempt, maxAttempts }: Run): string {
  if (atMostOnce) return 'it was interrupted, and atMostOnce jobs are not restarted';
  return attempt >= maxAttempts
    ? `it was interrupted ${attempt} times; check whether the job crashes or blocks its process`
    : 'it did not complete, and no process could restart it; the option rerun lets any process do so';
}

/** The newest runs of each job, newest first. */
export function historyOf(runs: readonly Run[], perJob: number = HISTORY_RUNS): JobRun[] {
  const counts = new Map<string, number>();
  const isRecent = ({ job }: Run): boolean => {
    const count = (counts.get(job) ?? 0) + 1;
    counts.set(job, count);
    return count <= perJob;
  };
  return runs
    .toSorted((a, b) => b.at - a.at)
    .filter(isRecent)
    .map((run) => ({
      job: run.job,
      due: new Date(run.at),
      member: run.runner,
      attempt: run.attempt,
      startedAt: new Date(run.startedAt),
      ...(isComplete(run) && { durationMs: Math.max(0, run.endedAt - run.startedAt) }),
      outcome: run.state === 'overdue' ? 'running' : run.state,
    }));
}
