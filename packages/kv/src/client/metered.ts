import type { Histogram, PromRegistry, Registerer } from '@ml/metrics';
import { asRegisterer } from '@ml/metrics/internal';
import type { Clock } from '@ml/runtime';
import { checkOptions, interruptible } from '@ml/runtime/internal';
import { CasAbortedError } from '../errors.ts';
import type { KvClient } from './client.ts';

/** The operations as the metric names them. */
type Operation = 'GET' | 'CAS' | 'List' | 'Delete' | 'WatchKey' | 'WatchPrefix';
type Durations = Histogram<'operation' | 'status_code' | 'type' | 'role'>;

/** Options of {@link meteredKv}. */
export interface MeteredKvOptions {
  /** Where to register `kv_request_duration_seconds`. Add the label `kv_name` with `withMetricPrefix` of @ml/metrics. */
  readonly metrics: Registerer | PromRegistry;
  readonly clock: Clock;
  /** The kind of store: `memberlist`, `inmemory` or `multi`. */
  readonly type: string;
  /** Which store of a {@link multiKv} this client is. Use `primary` if there is no multi client. */
  readonly role: 'primary' | 'secondary';
}

/**
 * A client that records the latency of its operations. As the metrics client in dskit.
 *
 * The status code is 200, or 500 after an error. An error with a `statusCode` is counted with that. A CAS that ends with
 * a {@link CasAbortedError} counts as 200. A watch is measured when it ends.
 */
export function meteredKv<T>(client: KvClient<T>, options: MeteredKvOptions): KvClient<T> {
  checkOptions('meteredKv', options, { metrics: true, clock: true, type: true, role: true });
  const { clock, type, role } = options;
  const durations: Durations = asRegisterer(options.metrics).histogram({
    name: 'kv_request_duration_seconds',
    help: 'Time spent on key-value requests.',
    labels: ['operation', 'status_code', 'type', 'role'],
  });
  const observe = (operation: Operation, startedAt: number, error: unknown): void => {
    const status_code = error === undefined ? '200' : statusOf(operation, error);
    durations
      .labels({ operation, status_code, type, role })
      .observe((clock.now() - startedAt) / 1000);
  };
  const timed = async <R>(operation: Operation, run: () => Promise<R>): Promise<R> => {
    const startedAt = clock.now();
    let result: R;
    try {
      result = await run();
    } catch (error) {
      observe(operation, startedAt, error);
      throw error;
    }
    observe(operation, startedAt, undefined);
    return result;
  };
  async function* watched<R>(operation: Operation, source: AsyncIterable<R>): AsyncGenerator<R> {
    const startedAt = clock.now();
    let failure: unknown;
    try {
      yield* source;
    } catch (error) {
      failure = error;
      throw error;
    } finally {
      observe(operation, startedAt, failure);
    }
  }
  return {
    behindMs: client.behindMs,
    get: (key) => timed('GET', () => client.get(key)),
    list: (prefix) => timed('List', () => client.list(prefix)),
    delete: (key) => timed('Delete', () => client.delete(key)),
    cas: (key, update, wait) => timed('CAS', () => client.cas(key, update, wait)),
    watchKey: (key, given) =>
      interruptible(given, (wait) => watched('WatchKey', client.watchKey(key, wait))),
    watchPrefix: (prefix, given) =>
      interruptible(given, (wait) => watched('WatchPrefix', client.watchPrefix(prefix, wait))),
  };
}

function statusOf(operation: Operation, error: unknown): string {
  if (operation === 'CAS' && error instanceof CasAbortedError) return '200';
  if (error instanceof Error && 'statusCode' in error && typeof error.statusCode === 'number') {
    return String(error.statusCode);
  }
  return '500';
}
