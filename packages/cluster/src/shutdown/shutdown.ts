import {
  isRecord,
  optionRules,
  type Runtime,
  TimeoutError,
  timeoutSignal,
  untilAborted,
} from '@ml/runtime';
import { checkRules } from '../arguments.ts';
import type { DrainableServer } from './drainable-server.ts';
import { drainServer, httpServerOf } from './node-drain-server.ts';

/** Kubernetes kills a pod 30 seconds after SIGTERM. */
const DEFAULT_TIMEOUT_MS = 25_000;
/** The end of the timeout that draining cannot take from leaving, and that the handover cannot take from the goodbye. */
const LEAVE_RESERVE_MS = 5000;
const GOODBYE_RESERVE_MS = 1000;

/** Options of `Cluster.shutdown`. */
export interface ShutdownOptions {
  /**
   * The timeout of the whole shutdown, in milliseconds; 0: none. Keep it below the platform's grace period. Draining has
   * to end 5 seconds before it, or after two thirds if that is later. Default 25,000.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * The program's HTTP or HTTPS server, its Socket.IO server, or several. Requests in flight are answered, keep-alive
   * clients are told to reconnect, and WebSockets are closed, all while the cluster still works.
   */
  readonly server?: DrainableServer | readonly DrainableServer[] | undefined;
  /**
   * Finishes the program's other work, for example by stopping a queue consumer. It runs while jobs drain and the cluster
   * still works. `signal` aborts at its deadline. A failure is logged, and the shutdown continues.
   */
  readonly drain?: ((signal: AbortSignal) => unknown) | undefined;
}

/** The steps of a shutdown. A `timeoutMs` of 0 means no limit. */
interface Steps {
  readonly runtime: Runtime;
  drainJobs(timeoutMs: number): Promise<void>;
  leave(timeoutMs: number): Promise<void>;
  close(): Promise<void>;
}

/** @throws {ClusterOptionsError} */
export function checkShutdownOptions(given: ShutdownOptions | undefined): ShutdownOptions {
  // As a signal listener, `shutdown` gets the name of the signal.
  const options: ShutdownOptions = isRecord(given) ? given : {};
  checkRules('shutdown', options, {
    timeoutMs: optionRules.nonNegative,
    drain: optionRules.function,
    server: [
      (value) => [value].flat().every(httpServerOf),
      'a server of node:http, node:https or Socket.IO, as app.listen() returns it',
    ],
  });
  return options;
}

/** Drains, leaves and closes, each within its share of the timeout. */
export async function shutDown(steps: Steps, options: ShutdownOptions): Promise<void> {
  const { runtime } = steps;
  const { timeoutMs = DEFAULT_TIMEOUT_MS, drain, server = [] } = options;
  const totalMs = timeoutMs || Number.POSITIVE_INFINITY;
  const endsAt = runtime.clock.now() + totalMs;
  /** The time that is left before a reserve, which is at most a third of it. 0: no limit. */
  const timeBefore = (reserveMs: number): number => {
    const leftMs = endsAt - runtime.clock.now();
    if (!Number.isFinite(leftMs)) return 0;
    return Math.max(1, Math.round(leftMs - Math.min(reserveMs, leftMs / 3)));
  };
  const step = async (
    what: string,
    limitMs: number,
    work: (signal: AbortSignal) => unknown,
  ): Promise<void> => {
    using limit = timeoutSignal(runtime, { limitMs, what });
    try {
      await untilAborted(Promise.resolve(work(limit.signal)), limit.signal, what);
    } catch (err) {
      if (err instanceof TimeoutError && limit.signal.aborted) {
        runtime.log.warn({ step: what, limitMs }, 'shutdown ran out of time: raise its timeoutMs');
      } else {
        runtime.log.error({ step: what, err }, 'a step of the shutdown failed');
      }
    }
  };

  const drainMs = timeBefore(LEAVE_RESERVE_MS);
  await Promise.all([
    step('draining jobs', drainMs, () => steps.drainJobs(drainMs)),
    drain && step('the drain function', drainMs, drain),
    ...[server]
      .flat()
      .map((each) =>
        step('draining the server', drainMs, (signal) => drainServer(each, { runtime, signal })),
      ),
  ]);
  await step('leaving', timeBefore(0), () => steps.leave(timeBefore(GOODBYE_RESERVE_MS)));
  await step('closing', timeBefore(0), () => steps.close());
}
