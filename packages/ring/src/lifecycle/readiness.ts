import type { RingDesc } from '../model/desc.ts';
import { type InstanceDesc, isHeartbeatFresh } from '../model/instance.ts';
import { NotReadyError } from './errors.ts';
import type { CommonLifecyclerOptions, LifecyclerConfig } from './types.ts';

/** Whether an instance and its ring are ready for work. R-43 */
export class Readiness {
  readonly #options: CommonLifecyclerOptions & { readonly config: LifecyclerConfig };
  /** Since when all checks have passed, on the monotonic clock. Undefined if the last check failed. */
  #healthySince: number | undefined;
  /**
   * The last "waiting" error, which is reused while its message stays the same: `ready()` checks ten times a second,
   * and a stack trace is costly.
   */
  #waiting: NotReadyError | undefined;

  constructor(options: CommonLifecyclerOptions & { readonly config: LifecyclerConfig }) {
    this.#options = options;
  }

  /**
   * @param joinFailure why the instance could not take tokens the last time it tried.
   * @throws {NotReadyError} what is missing
   */
  async check(own: InstanceDesc, joinFailure: unknown): Promise<void> {
    const { runtime, config } = this.#options;
    try {
      if (own.tokens.isEmpty) {
        throw new NotReadyError('no-tokens', 'the instance holds no tokens yet', {
          cause: joinFailure,
        });
      }
      checkRing(await this.#readRing(), { id: own.id, config, nowUnixMs: runtime.clock.unixMs() });
    } catch (error) {
      this.#healthySince = undefined;
      throw error;
    }
    const now = runtime.clock.now();
    this.#healthySince ??= now;
    const leftMs = config.minReadyDurationMs - (now - this.#healthySince);
    if (leftMs > 0) {
      const message = `the ring is healthy; ready in ${Math.ceil(leftMs / 1000)} s if it stays so`;
      if (this.#waiting?.message !== message) this.#waiting = new NotReadyError('waiting', message);
      throw this.#waiting;
    }
  }

  async #readRing(): Promise<RingDesc | undefined> {
    const { client, key } = this.#options;
    try {
      return await client.get(key);
    } catch (error) {
      throw new NotReadyError('kv-error', 'the ring cannot be read from the KV store', {
        cause: error,
      });
    }
  }
}

/**
 * Whether the ring is healthy, or this instance alone if the configuration says so. Checks in the order of
 * `CheckReady` of dskit's Lifecycler. R-43
 * @throws {NotReadyError} the first thing that is missing
 */
function checkRing(ring: RingDesc | undefined, own: ReadinessInput): void {
  if (ring === undefined) throw new NotReadyError('no-ring', 'the KV store holds no ring yet');
  if (!own.config.readinessCheckRingHealth) {
    const instance = ring.get(own.id);
    if (instance === undefined) {
      throw new NotReadyError(
        'instance-missing',
        `the ring does not hold instance ${JSON.stringify(own.id)}`,
      );
    }
    checkInstance(instance, own);
    return;
  }
  for (const instance of ring.instances) checkInstance(instance, own);
  if (ring.instances.every((instance) => instance.tokens.isEmpty)) {
    throw new NotReadyError('ring-without-tokens', 'no instance of the ring holds tokens');
  }
}

interface ReadinessInput {
  readonly id: string;
  readonly config: Pick<LifecyclerConfig, 'readinessCheckRingHealth' | 'heartbeatTimeoutMs'>;
  readonly nowUnixMs: number;
}

function nameOf({ id, addr }: InstanceDesc): string {
  return `instance ${JSON.stringify(id)} (${addr})`;
}

function checkInstance(instance: InstanceDesc, { config, nowUnixMs }: ReadinessInput): void {
  if (!isHeartbeatFresh(instance, nowUnixMs, config.heartbeatTimeoutMs)) {
    throw new NotReadyError(
      'heartbeat-stale',
      `the last heartbeat of ${nameOf(instance)} is too old`,
    );
  }
  if (instance.state !== 'ACTIVE') {
    throw new NotReadyError(
      'wrong-state',
      `${nameOf(instance)} is in state ${instance.state}, not ACTIVE`,
    );
  }
}
