import { onAbort, type Runtime } from '@ml/runtime';
import type { Link } from '../liveness/core/messages.ts';
import { BUSY_LAG_MS, TICK_MS, TURNS } from '../liveness/core/timing.ts';
import type { Health } from '../liveness/health.ts';

// A program can hold two versions of this package, and pass the cluster of one to an adapter of the other.
// In place of `members.health`, the context of release 0.3.0 has `members.load` and `lease`.

interface Load extends Pick<Health, 'clock' | 'admit'> {
  readonly loop: { readonly sustainedLagMs: number };
  lagMsWith(ids: readonly string[]): number;
}

interface Lease {
  readonly awaited: Health['untilLeased'];
  readonly doubt: Health['untilConfirmed'];
  readonly watch: Health['watchAbsence'];
}

interface EarlierContext {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  readonly lease?: Lease;
  readonly members: { readonly load: Load };
  readonly messages: { readonly transport: { connectionNumber(id: string): Link['connection'] } };
}

/** Adds what the adapters of release 0.3.0 read to a context of this version. */
export function serveEarlierAdapters(context: {
  readonly members: { readonly health: Health };
}): void {
  const { health } = context.members;
  const load: Load = {
    clock: health.clock,
    loop: health.core.loop,
    admit: (waiting) => health.admit(waiting),
    lagMsWith: (ids) => health.extraMs('rebalance', ids) / TURNS.rebalance,
  };
  const lease: Lease = {
    awaited: (now) => health.untilLeased(now),
    doubt: () => health.untilConfirmed(),
    watch: (watcher) => health.watchAbsence(watcher),
  };
  Object.assign(context.members, { load });
  Object.assign(context, { lease });
}

/** Adds what the adapters of this version read to a context of release 0.3.0. Release 0.4.0 lacks only `isEvicted`. */
export function adoptEarlierContext(context: EarlierContext): void {
  const { runtime, signal, lease, members, messages } = context;
  const { health: given } = Object(members);
  if (given !== undefined) given.isEvicted ??= () => false;
  if (lease === undefined || given !== undefined) return;
  const { load } = members;
  const { transport } = messages;
  const health: Partial<Health> = {
    clock: load.clock,
    admit: (waiting) => load.admit(waiting),
    untilLeased: (now) => lease.awaited(now),
    untilConfirmed: () => lease.doubt(),
    watchAbsence: (watcher) => lease.watch(watcher),
    watchTicks: (watcher) => {
      const timer = runtime.timers.every(TICK_MS, () => watcher(runtime.clock.now()));
      onAbort(signal, () => timer[Symbol.dispose]());
    },
    isEvicted: () => false,
    hasLongTurns: (minMs = 1) => load.loop.sustainedLagMs >= minMs,
    isSlow: (ids = []) => load.lagMsWith(ids) >= BUSY_LAG_MS,
    extraMs: (wait, ids = []) => TURNS[wait] * load.lagMsWith(ids),
  };
  // That release does not say from when its peers may evict a member.
  const core = { holder: { safeUntil: Number.POSITIVE_INFINITY } };
  Object.assign(members, { health: { ...health, core } });
  Object.assign(transport, {
    linkState: (id: string) => ({ connection: transport.connectionNumber(id) }),
  });
}
