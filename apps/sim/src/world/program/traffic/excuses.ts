import { assertNever } from '@ml/runtime/internal';
import { DNS, PEERS } from '../activity.ts';
import type { Disruption } from '../disruption.ts';
import type { SimProcess } from '../process.ts';

/** A request that has just failed, or was slow. */
export interface Trouble {
  readonly atMs: number;
  readonly endMs: number;
  /** Whether the client has given up. */
  readonly hasTimedOut: boolean;
  /** The process that it was sent to. */
  readonly owner: SimProcess;
  /** The dependencies that the process used meanwhile, and those that such a request usually needs. */
  readonly needs: ReadonlySet<string>;
}

/** `hung`: it waited for something that this fault had silenced, for as long as the client did. */
export type Judgement =
  { readonly type: 'excused' | 'hung'; readonly by: Disruption } | { readonly type: 'unexplained' };

/** A request may take this long to reach the call that hangs. */
const LEAD_MS = 1000;

/** Which of the faults that were in force, or had recently ended, can have caused a trouble. The latest comes first. */
export function judge(trouble: Trouble, recent: readonly Disruption[]): Judgement {
  const causes = recent.filter((each) => canCause(each, trouble)).reverse();
  const silence = causes.find((each) => silenced(each, trouble));
  // A fault that was over when the request came does not explain why it hung.
  const others = causes.filter(
    (each) => !silenced(each, trouble) && (each.fault.endMs ?? trouble.atMs) >= trouble.atMs,
  );
  if (silence !== undefined && others.length === 0) return { type: 'hung', by: silence };
  const by = others[0] ?? causes[0];
  return by === undefined ? { type: 'unexplained' } : { type: 'excused', by };
}

/** The same for a request that found no replica ready. `candidates`: the processes that have been ready, and still should be. */
export function judgeOutage(
  candidates: readonly SimProcess[],
  recent: readonly Disruption[],
): Judgement {
  const causeOf = (owner: SimProcess): Disruption | undefined => {
    const { now } = owner.scheduler;
    const needs = owner.activity.usedSince(0);
    const trouble = { atMs: now, endMs: now, hasTimedOut: false, owner, needs };
    return recent.findLast((each) => canCause(each, trouble));
  };
  const causes = candidates.length === 0 ? [recent.at(-1)] : candidates.map(causeOf);
  const [by] = causes;
  return by === undefined || causes.includes(undefined)
    ? { type: 'unexplained' }
    : { type: 'excused', by };
}

function canCause({ fault, reach }: Disruption, { owner, needs }: Trouble): boolean {
  switch (reach.type) {
    case 'replicas':
      return (
        fault.replicas.includes(owner.name) ||
        needs.has(PEERS) ||
        [...reach.busyWith].some((dependency) => needs.has(dependency))
      );
    case 'links':
      return needs.has(PEERS) || (reach.cuts(owner.name) && owner.activity.hasUsed(PEERS));
    case 'dependency':
      // Also at other replicas: one that cannot reach it cannot release a lock in it.
      return needs.has(reach.name);
    case 'dns':
      return needs.has(DNS) || needs.has(PEERS);
    case 'service':
      return true;
    default:
      return assertNever(reach);
  }
}

/** Whether a fault kept something silent that the request needed, until its client gave up. */
function silenced(
  { fault, reach }: Disruption,
  { atMs, endMs, hasTimedOut, owner }: Trouble,
): boolean {
  const coversWait = fault.startMs <= atMs + LEAD_MS && (fault.endMs ?? endMs) >= endMs;
  if (!hasTimedOut || !coversWait || !('isSilent' in reach) || !reach.isSilent) return false;
  const isNamed = fault.replicas.includes(owner.name);
  if (reach.type === 'dependency') return isNamed || fault.replicas.length === 0;
  // Members of a cluster always talk to each other, so that tells nothing about one request.
  if (owner.activity.isClustered || !owner.activity.usedSince(atMs).has(PEERS)) return false;
  return reach.type === 'links' || !isNamed;
}
