import { KvClosedError } from '@ml/kv';
import { Deferred, type Runtime, TimeoutError, untilAborted } from '@ml/runtime';
import type { TurnEnd } from '../messages/turn-end.ts';
import type { MapWriteOptions } from './cluster-map.ts';

/** Longer than the failure detector needs for a lost machine. */
const DEFAULT_TIMEOUT_MS = 10_000;

interface AcknowledgementsOptions {
  readonly runtime: Runtime;
  readonly turnEnd: TurnEnd;
  /** What a timeout says. */
  readonly what: string;
  /** To a member that is on its way out, the others look gone, so no wait succeeds unless this is true at its end. */
  readonly isRunning: () => boolean;
  /** Resolves when all writes to a map so far are acknowledged. `writtenAt`: when the wait of the first began. */
  readonly flush: (map: string, writtenAt: number) => Promise<unknown>;
}

/** The waits of writes for other members. As in a group commit, the writes of one turn of the event loop share a flush and a timer. */
export class Acknowledgements {
  readonly #options: AcknowledgementsOptions;
  /** By timeout and map. */
  readonly #groups = new Map<string, Promise<unknown>>();

  constructor(options: AcknowledgementsOptions) {
    this.#options = options;
  }

  /** @throws {TimeoutError} @throws {KvClosedError} @throws what `flush` throws */
  of(map: string, { timeoutMs = DEFAULT_TIMEOUT_MS, signal }: MapWriteOptions): Promise<unknown> {
    const name = `${timeoutMs} ${map}`;
    const group = this.#groups.get(name) ?? this.#begin(name, map, timeoutMs);
    return signal === undefined ? group : untilAborted(group, signal, this.#options.what);
  }

  #begin(name: string, map: string, limitMs: number): Promise<unknown> {
    const { runtime, turnEnd, what, isRunning, flush } = this.#options;
    const result = new Deferred<unknown>();
    const writtenAt = runtime.clock.now();
    this.#groups.set(name, result.promise);
    turnEnd.add(() => {
      this.#groups.delete(name);
      // No `timeoutSignal`: an AbortController costs as much as the rest of a write.
      const limit =
        limitMs > 0 && Number.isFinite(limitMs)
          ? runtime.timers.after(limitMs, () => result.reject(new TimeoutError(what, limitMs)))
          : undefined;
      flush(map, writtenAt).then(
        (done) => {
          limit?.[Symbol.dispose]();
          if (isRunning()) result.resolve(done);
          else result.reject(new KvClosedError());
        },
        (error: unknown) => {
          limit?.[Symbol.dispose]();
          result.reject(error);
        },
      );
    });
    return result.promise;
  }
}
