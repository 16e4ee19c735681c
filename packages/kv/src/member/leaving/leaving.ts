import type { Memberlist } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import { sleep, type Timers } from '@ml/runtime';
import type { ShutdownBudget } from '@ml/runtime/internal';
import { counterCodec } from '../../codecs/counter.ts';
import { RESETS_KEY } from '../../counters/reset-shares.ts';
import type { HandoverError } from '../../errors.ts';
import type { KvStore } from '../../store/store.ts';
import type { DigestExchange } from '../../sync/digest-exchange.ts';
import { VALUES_KEY } from '../../values/codec.ts';
import type { MemberValues } from '../../values/member-values.ts';
import type { AllKvOptions } from '../options.ts';
import { finalPush } from './final-push.ts';

/** How often a leaving member checks whether its changes are sent. */
const FLUSH_POLL_MS = 50;

/** Limits for `await using`: rings get `drainMs` to stop, and the whole leave gets `limitMs`. */
export const QUICK_LEAVE = { drainMs: 1000, limitMs: 1500 } as const;

interface LeavingParts {
  readonly memberlist: Memberlist;
  readonly store: KvStore;
  readonly digests: DigestExchange;
  readonly closed: AbortSignal;
  readonly budget: () => ShutdownBudget | undefined;
  /**
   * Set for a quick leave, as at the end of `await using`. The leave is then sent to all members at once instead of
   * being gossiped, and every wait uses these timers instead of the runtime's.
   */
  readonly quickTimers: Timers | undefined;
  readonly values: Pick<MemberValues, 'hasFile' | 'wouldBeLost' | 'warnIfLost'>;
  /** Whether other members may be running although this one knows of none. */
  readonly mayBePartitioned: () => boolean;
}

/** Gossips the last changes and the leave, and pushes the store to peers. Returns what no peer confirmed. Never rejects. */
export async function leaveCluster(
  parts: LeavingParts,
  options: AllKvOptions,
): Promise<HandoverError | undefined> {
  const { memberlist, store, digests, closed, quickTimers } = parts;
  const { flushTimeoutMs, leaveTimeoutMs } = options;
  const { clock, timers, random, log } = options.runtime;
  const runtime = { clock, timers: quickTimers ?? timers, random, log };
  /**
   * During a shutdown, caps a step's time limit at the remaining time divided by the number of steps left, so that the
   * later steps get their share. A limit of 0 means none.
   */
  const capped = (limitMs: number, stepsLeft: number): number => {
    const shareMs = (parts.budget()?.timeFor('leave') ?? 0) / stepsLeft;
    return shareMs > 0 && !(limitMs > 0 && limitMs < shareMs) ? shareMs : limitMs;
  };
  store.leave();
  gossipPortOf(memberlist).hasten();
  if (quickTimers === undefined) {
    await flushChanges(parts, { ...options, flushTimeoutMs: capped(flushTimeoutMs, 3) });
    await announceLeave(memberlist, { ...options, leaveTimeoutMs: capped(leaveTimeoutMs, 2) });
  } else {
    memberlist.leave().catch((_closed) => {});
    memberlist.wakeGossip({ toAll: true });
  }
  const err = await finalPush(
    { memberlist, store, digests, runtime, signal: closed },
    capped(flushTimeoutMs, 1),
  );
  const hasPeers = memberlist.members().some(({ name }) => name !== memberlist.self.name);
  // No warning if this was the cluster's last member, since the store is expected to end with it.
  if (err !== undefined && (hasPeers || parts.mayBePartitioned())) {
    const fields = { keys: err.keys.length, reason: err.message };
    err.mayLoseData = err.keys.some((key) => hasData(parts, key));
    if (err.mayLoseData)
      log.warn(fields, 'values may be lost: they could not be handed over before leaving');
    else if (parts.values.hasFile)
      log.info(fields, 'no peer has confirmed the last changes: keep the values file');
  }
  // The warning that the plain values are lost is given only if this member had no peers. A peer that did not confirm
  // the values in time may hold them nonetheless.
  if (!hasPeers && err?.keys.includes(VALUES_KEY)) parts.values.warnIfLost();
  return err;
}

/**
 * Whether a key holds data that would be lost if this member were the last to stop. That is not so for what a values
 * file keeps, or for values with heartbeats, such as rings, which their writers rebuild.
 */
function hasData({ store, values }: LeavingParts, key: string): boolean {
  if (key === VALUES_KEY) return values.wouldBeLost;
  const entry = store.get(key);
  if (values.hasFile && (key === RESETS_KEY || entry?.codecId === counterCodec.id)) return false;
  return entry?.deleted === false && store.codecs.get(entry.codecId).heartbeats === undefined;
}

/** Waits until this member's changes have reached their retransmit limit, for at most `flushTimeoutMs`. K-33 */
async function flushChanges(
  parts: LeavingParts,
  { runtime, flushTimeoutMs }: AllKvOptions,
): Promise<void> {
  const { memberlist, store, closed } = parts;
  const { clock, log } = runtime;
  const startedAt = clock.now();
  const waiting = () => (memberlist.memberCount > 1 ? store.outbox.size('local') : 0);
  while (waiting() > 0 && !closed.aborted) {
    if (flushTimeoutMs > 0 && clock.now() - startedAt >= flushTimeoutMs) {
      log.warn({ messages: waiting() }, 'own changes could not all be sent before leaving');
      return;
    }
    await sleep(runtime, FLUSH_POLL_MS);
  }
}

/** Gossips this member's leave, for at most `leaveTimeoutMs`. Never rejects. */
export async function announceLeave(
  memberlist: Memberlist | undefined,
  { runtime, leaveTimeoutMs }: AllKvOptions,
): Promise<void> {
  try {
    gossipPortOf(memberlist)?.hasten();
    await memberlist?.leave({ timeoutMs: Math.max(0, leaveTimeoutMs) });
  } catch (err) {
    runtime.log.warn({ err }, 'leaving did not reach everyone');
  }
}
