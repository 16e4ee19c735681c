import { type Logger, type Runtime, warnUnknownOptions } from '@ml/runtime';
import { RingOptionsError } from '../lookup/errors.ts';
import type { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';

/** How many decisions are kept. */
const MAX_EVENTS = 100;
const DEFAULT_TIMEOUTS = 10;
const DEFAULT_MAX_SHARE = 1 / 3;

export interface AutoForgetOptions {
  /** This instance, which is never forgotten. */
  readonly instanceId: string;
  /** After this time without a heartbeat an instance is not healthy, in milliseconds; above 0. */
  readonly heartbeatTimeoutMs: number;
  /** An instance is forgotten after this many timeouts without a heartbeat; at least 1. Default 10. */
  readonly timeouts?: number;
  /** No instance is forgotten while fewer than this many are healthy and ACTIVE. */
  readonly replicationFactor: number;
  /**
   * No instance is forgotten while more than this fraction of the ring would be removed together, since a local network
   * fault is then the likelier cause. One instance may always be removed. 1: no limit. Default 1/3.
   */
  readonly maxShare?: number;
  /** Only record which instances would be forgotten. Default false. */
  readonly dryRun?: boolean;
  readonly runtime: Pick<Runtime, 'clock' | 'log'>;
}

/**
 * A decision about silent instances:
 * - `forgotten`: they were taken out of the ring; in a dry run they would have been
 * - `held-back`: they are silent for long enough, but too few others are healthy, or too many would go at once
 */
export type AutoForgetEvent =
  | {
      readonly type: 'forgotten';
      readonly unixMs: number;
      readonly dryRun: boolean;
      readonly instances: readonly InstanceDesc[];
    }
  | {
      readonly type: 'held-back';
      readonly unixMs: number;
      readonly reason: 'too-few-healthy' | 'too-many';
      readonly instances: readonly InstanceDesc[];
    };

/** Decides which instances to remove from a ring. A basic lifecycler calls it with each heartbeat. */
export interface AutoForget {
  /** The ring without the instances that are forgotten now. */
  forget(ring: RingDesc, nowUnixMs: number): RingDesc;
}

/** An {@link AutoForget} that records its decisions. */
export interface RecordedAutoForget extends AutoForget {
  /** The latest 100 decisions, oldest first. A decision that is repeated is recorded once. */
  readonly events: readonly AutoForgetEvent[];
}

/**
 * Forgets instances whose heartbeat has not changed for many heartbeat timeouts. It counts from when it saw the last
 * heartbeat, so clock skew cannot make a live instance look dead. Unlike dskit's auto-forget it also holds back when too
 * few healthy instances would be left. Every member of a ring may run it. R-77
 * @throws {RingOptionsError} when the options are invalid
 */
export function createAutoForget(options: AutoForgetOptions): RecordedAutoForget {
  warnUnknownOptions(
    'createAutoForget',
    options,
    {
      instanceId: true,
      heartbeatTimeoutMs: true,
      timeouts: true,
      replicationFactor: true,
      maxShare: true,
      dryRun: true,
      runtime: true,
    },
    options.runtime.log,
  );
  checkOptions(options);
  const events: AutoForgetEvent[] = [];
  const heartbeats = new SeenHeartbeats(options.heartbeatTimeoutMs);
  const record = (event: AutoForgetEvent): void => {
    if (events.some((known) => isRepeated(known, event))) return;
    events.push(event);
    if (events.length > MAX_EVENTS) events.shift();
    logEvent(options.runtime.log, event);
  };
  return {
    get events() {
      return [...events];
    },
    forget: (ring, nowUnixMs) => {
      heartbeats.see(ring, { nowMs: options.runtime.clock.now(), nowUnixMs });
      const event = decide({ ring, heartbeats, nowUnixMs }, options);
      if (event !== undefined) record(event);
      if (event?.type !== 'forgotten' || event.dryRun) return ring;
      const gone = new Set(event.instances);
      return ring.filter((instance) => !gone.has(instance));
    },
  };
}

function logEvent(log: Logger, event: AutoForgetEvent): void {
  const fields = { instances: event.instances.map(({ id }) => id).slice(0, 10) };
  if (event.type === 'held-back') {
    const { reason } = event;
    log.warn({ ...fields, reason }, 'instances without heartbeats are kept');
  } else {
    const { dryRun } = event;
    log.info({ ...fields, dryRun }, 'instances without heartbeats are forgotten');
  }
}

function checkOptions(options: AutoForgetOptions): void {
  const { heartbeatTimeoutMs, timeouts = DEFAULT_TIMEOUTS, replicationFactor } = options;
  const { maxShare = DEFAULT_MAX_SHARE } = options;
  if (!(heartbeatTimeoutMs > 0)) {
    throw new RingOptionsError(
      `auto-forget with a heartbeat timeout of ${heartbeatTimeoutMs} ms; it must be above 0`,
    );
  }
  if (!(timeouts >= 1)) {
    throw new RingOptionsError(`auto-forget after ${timeouts} timeouts; it must be 1 or more`);
  }
  if (!(Number.isInteger(replicationFactor) && replicationFactor > 0)) {
    throw new RingOptionsError(
      `auto-forget with replication factor ${replicationFactor}; it must be a positive integer`,
    );
  }
  if (!(maxShare > 0 && maxShare <= 1)) {
    throw new RingOptionsError(
      `auto-forget of a fraction of ${maxShare}; it must be above 0 and at most 1`,
    );
  }
}

/** The latest heartbeat of an instance. */
interface SeenHeartbeat {
  readonly heartbeatUnixS: number;
  /** When it was first seen, on the monotonic clock. */
  readonly atMs: number;
  /** How old it was then, if it is the first one that we saw of the instance. */
  readonly ageMs: number;
}

/**
 * How long each instance has been silent. This counts from when we first saw its latest heartbeat, on the
 * monotonic clock, so wrong clocks do not matter.
 *
 * If we have seen only one heartbeat of an instance, and no other for a whole timeout, the age of that heartbeat by its
 * timestamp is added. Otherwise processes that run only for a short time would never forget an instance.
 */
class SeenHeartbeats {
  readonly #heartbeatTimeoutMs: number;
  #seen: ReadonlyMap<string, SeenHeartbeat> = new Map();
  #nowMs = 0;

  constructor(heartbeatTimeoutMs: number) {
    this.#heartbeatTimeoutMs = heartbeatTimeoutMs;
  }

  see(ring: RingDesc, { nowMs, nowUnixMs }: { nowMs: number; nowUnixMs: number }): void {
    this.#nowMs = nowMs;
    this.#seen = new Map(
      ring.instances.map(({ id, heartbeatUnixS }) => {
        const known = this.#seen.get(id);
        if (known?.heartbeatUnixS === heartbeatUnixS) return [id, known];
        const ageMs = known === undefined ? Math.max(0, nowUnixMs - heartbeatUnixS * 1000) : 0;
        return [id, { heartbeatUnixS, atMs: nowMs, ageMs }];
      }),
    );
  }

  /** How long an instance had been silent at the last look, in milliseconds. */
  silenceMs({ id }: InstanceDesc): number {
    const { atMs = this.#nowMs, ageMs = 0 } = this.#seen.get(id) ?? {};
    const seenMs = this.#nowMs - atMs;
    return seenMs > this.#heartbeatTimeoutMs ? seenMs + ageMs : seenMs;
  }
}

/** What to do with the silent instances of a ring; `undefined` when there are none. */
function decide(
  seen: {
    readonly ring: RingDesc;
    readonly heartbeats: SeenHeartbeats;
    readonly nowUnixMs: number;
  },
  options: AutoForgetOptions,
): AutoForgetEvent | undefined {
  const { ring, heartbeats, nowUnixMs } = seen;
  const { heartbeatTimeoutMs, timeouts = DEFAULT_TIMEOUTS, dryRun = false } = options;
  const instances = ring.instances.filter(
    (instance) =>
      instance.id !== options.instanceId &&
      heartbeats.silenceMs(instance) > timeouts * heartbeatTimeoutMs,
  );
  if (instances.length === 0) return undefined;
  const healthy = ring.instances.filter(
    (instance) =>
      instance.state === 'ACTIVE' && heartbeats.silenceMs(instance) <= heartbeatTimeoutMs,
  ).length;
  const most = Math.max(1, Math.floor(ring.size * (options.maxShare ?? DEFAULT_MAX_SHARE)));
  if (healthy < options.replicationFactor) {
    return { type: 'held-back', unixMs: nowUnixMs, reason: 'too-few-healthy', instances };
  }
  if (instances.length > most) {
    return { type: 'held-back', unixMs: nowUnixMs, reason: 'too-many', instances };
  }
  return { type: 'forgotten', unixMs: nowUnixMs, dryRun, instances };
}

/** Whether both are the same decision about the same instances with the same last heartbeats. */
function isRepeated(known: AutoForgetEvent, event: AutoForgetEvent): boolean {
  return (
    known.type === event.type &&
    (known.type !== 'held-back' || event.type !== 'held-back' || known.reason === event.reason) &&
    known.instances.length === event.instances.length &&
    known.instances.every(({ id, heartbeatUnixS }, i) => {
      const other = event.instances[i];
      return other?.id === id && other.heartbeatUnixS === heartbeatUnixS;
    })
  );
}
