import type { Logger, Runtime } from '@ml/runtime';
import { checkOptions, type OptionRules, optionRules } from '@ml/runtime/internal';
import type { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';
import { POSITIVE_INTEGER, REFUSAL } from '../option-rules.ts';
import { Silences } from './silences.ts';

/** How many decisions are kept. */
const MAX_EVENTS = 100;
const DEFAULT_TIMEOUTS = 10;
const DEFAULT_MAX_SHARE = 1 / 3;

/** Options of {@link createAutoForget}. */
export interface AutoForgetOptions {
  /** This instance, which is never forgotten. */
  readonly instanceId: string;
  /** After this time without a heartbeat an instance is not healthy, in milliseconds; above 0. */
  readonly heartbeatTimeoutMs: number;
  /** An instance is forgotten after this many timeouts without a heartbeat; at least 1. Default 10. */
  readonly timeouts?: number;
  /** Forgetting is held back while fewer than this many instances are healthy and ACTIVE. */
  readonly replicationFactor: number;
  /**
   * Forgetting is held back while more than this fraction of the ring would be removed together, since a local network
   * fault is then the likelier cause. One instance may always be removed. 1: no limit. Default 1/3.
   */
  readonly maxShare?: number;
  /** Forgetting is held back for at most this many timeouts; `Infinity`: without limit. Default 10. */
  readonly holdTimeouts?: number;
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
 * heartbeat, so clock skew cannot make a live instance look dead. Unlike dskit's auto-forget, it waits for a while when
 * so many are silent that a partition is the likelier cause. Every member of a ring may run it.
 * @throws {RingOptionsError} when the options are invalid
 */
export function createAutoForget(options: AutoForgetOptions): RecordedAutoForget {
  checkOptions('createAutoForget', options, {
    instanceId: true,
    heartbeatTimeoutMs: true,
    timeouts: true,
    replicationFactor: true,
    maxShare: true,
    holdTimeouts: true,
    dryRun: true,
    runtime: true,
  });
  checkValues(options);
  const events: AutoForgetEvent[] = [];
  const heartbeats = new Silences({
    clock: options.runtime.clock,
    instanceId: options.instanceId,
    heartbeatTimeoutMs: options.heartbeatTimeoutMs,
    overdueAfterMs: (options.timeouts ?? DEFAULT_TIMEOUTS) * options.heartbeatTimeoutMs,
  });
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
      heartbeats.see(ring, nowUnixMs);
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

function checkValues(options: AutoForgetOptions): void {
  const { heartbeatTimeoutMs, timeouts = DEFAULT_TIMEOUTS, replicationFactor } = options;
  const { maxShare = DEFAULT_MAX_SHARE, holdTimeouts = DEFAULT_TIMEOUTS } = options;
  const values = { heartbeatTimeoutMs, timeouts, holdTimeouts, replicationFactor, maxShare };
  const rules: OptionRules<typeof values> = {
    heartbeatTimeoutMs: [(value) => typeof value === 'number' && value > 0, 'a number above 0'],
    timeouts: optionRules.atLeast(1),
    holdTimeouts: optionRules.atLeast(0),
    replicationFactor: POSITIVE_INTEGER,
    maxShare: [
      (value) => typeof value === 'number' && value > 0 && value <= 1,
      'a fraction above 0, up to 1',
    ],
  };
  checkOptions('auto-forget', values, rules, REFUSAL);
}

/** What to do with the silent instances of a ring; `undefined` when there are none. */
function decide(
  seen: {
    readonly ring: RingDesc;
    readonly heartbeats: Silences;
    readonly nowUnixMs: number;
  },
  options: AutoForgetOptions,
): AutoForgetEvent | undefined {
  const { ring, heartbeats, nowUnixMs } = seen;
  const { heartbeatTimeoutMs, holdTimeouts = DEFAULT_TIMEOUTS, dryRun = false } = options;
  const instances = ring.instances.filter((one) => heartbeats.overdueMs(one) !== undefined);
  if (instances.length === 0) return undefined;
  const healthy = ring.instances.filter(
    (instance) =>
      instance.state === 'ACTIVE' && heartbeats.silenceMs(instance) <= heartbeatTimeoutMs,
  ).length;
  const most = Math.max(1, Math.floor(ring.size * (options.maxShare ?? DEFAULT_MAX_SHARE)));
  const areTooFew = healthy < options.replicationFactor;
  if (!areTooFew && instances.length <= most) {
    return { type: 'forgotten', unixMs: nowUnixMs, dryRun, instances };
  }
  const expired = instances.filter(
    (one) => (heartbeats.overdueMs(one) ?? 0) >= holdTimeouts * heartbeatTimeoutMs,
  );
  // The `expired` instances have been held back for `holdTimeouts`, and are now forgotten anyway. The exception is if
  // our clock is ahead. The instances may be alive behind a partition, and their tombstones would carry our clock's
  // time. When the partition heals, those tombstones would win the merge against their heartbeats, and keep them out.
  if (expired.length > 0 && !heartbeats.isOwnClockAhead) {
    return { type: 'forgotten', unixMs: nowUnixMs, dryRun, instances: expired };
  }
  const reason = areTooFew ? 'too-few-healthy' : 'too-many';
  return { type: 'held-back', unixMs: nowUnixMs, reason, instances };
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
