/** The guarantees of rings, with the times that docs/reference/guarantees.md states. */
import type { RingView } from './ring-sample.ts';
import type { Finding, Rule, Sample } from './watch.ts';

/** For a new instance to be known to all, and for members to agree after any change. */
export const JOIN_MS = 5000;
const LEAVE_MS = 1000;
/** Failover takes this much longer than the heartbeat timeout. */
const FAILOVER_MARGIN_MS = 5000;
const DEFAULT_TIMEOUT_MS = 10_000;
/** Until an instance finds that nobody can reach it. The oldest one keeps its keys for longer. */
const UNREACHABLE_MS = 30_000;
const UNREACHABLE_KEYS_MS = 55_000;

export const RING_RULES: readonly Rule[] = [
  {
    text: 'ready members that reach each other name the same owners',
    *judge(sample) {
      for (const [a, b] of connectedViews(sample)) {
        if (!b.isReady || [...a.owners].every(([at, id]) => b.owners.get(at) === id)) continue;
        const { isCalm, hasSteppedHeartbeats } = sample.network;
        const limitMs = isCalm && !hasSteppedHeartbeats ? JOIN_MS : failoverMs(a);
        yield wrong(`${nameOf(a)} and ${nameOf(b)} named different owners`, limitMs);
      }
    },
  },
  {
    text: 'a ready instance that can be reached keeps its keys',
    *judge(sample) {
      for (const [viewer, instance] of connectedViews(sample)) {
        const { id, position, isReady, ring } = instance;
        const { state, readOnly } = ring.joined.lifecycler?.entry ?? {};
        if (!isReady || position === undefined || state !== 'ACTIVE' || readOnly) continue;
        const text = `${nameOf(viewer)} did not give ${id} its keys`;
        // A newcomer can judge a clock that is behind only by the second heartbeat, and the first may expire before. R-38
        const isLearning =
          instance.member.skewMs < viewer.member.skewMs &&
          sample.network.ageMs(viewer.member) < JOIN_MS;
        // The same holds for the first heartbeat of a process whose clock was stepped back since the last process.
        const isStepped =
          sample.network.hasSteppedHeartbeats && sample.network.ageMs(instance.member) < JOIN_MS;
        yield {
          text,
          isWrong: viewer.owners.get(position) !== id,
          limitMs: JOIN_MS,
          staysRight: !isLearning && !isStepped,
        };
      }
    },
  },
  {
    text: 'an instance gets no keys before it is ready',
    *judge(sample) {
      for (const { viewer, owner, isRestarted } of namedOwners(sample)) {
        // A classic lifecycler is ready only after the ring has taken it in.
        if (
          owner.isReady ||
          !owner.member.isResponsive ||
          owner.ring.options.lifecycler === 'classic'
        )
          continue;
        if (!sample.network.areConnected(viewer.member, owner.member)) continue;
        const limitMs = isRestarted ? failoverMs(viewer) : JOIN_MS;
        yield wrong(`${nameOf(viewer)} gave keys to ${owner.id}, which was not ready,`, limitMs);
      }
    },
  },
  {
    text: 'an instance that leaves, crashes or is cut off loses its keys in time',
    *judge(sample) {
      const { network } = sample;
      for (const { viewer, owner, isHeard } of namedOwners(sample)) {
        const hasLeft = owner.ring.joined.lifecycler?.entry.state === 'LEAVING';
        const isResending = network.isResending(viewer.member, owner.member);
        if (hasLeft && !isResending && network.areConnected(viewer.member, owner.member))
          yield wrong(`${nameOf(viewer)} gave keys to ${owner.id}, which had left,`, LEAVE_MS);
        else if (!isHeard) {
          // If a short partition heals after a crash in it, the failover counts from the crash.
          const isDue = network.sinceLastNewsMs(viewer.member, owner.member) >= failoverMs(viewer);
          yield wrong(
            `${nameOf(viewer)} gave keys to ${owner.id}, which was silent,`,
            isDue ? failoverMs(viewer) : Number.POSITIVE_INFINITY,
          );
        }
      }
    },
  },
  {
    text: 'an instance that nobody can reach is not ready, and has no keys',
    *judge(sample) {
      const { network, rings } = sample;
      const isUnreachable = ({ member }: RingView): boolean =>
        member.hasHadDns && network.isUnreachable(member);
      for (const view of rings.flat()) {
        if (view.isReady && isUnreachable(view))
          yield wrong(`${nameOf(view)} was ready`, UNREACHABLE_MS);
      }
      for (const { viewer, owner } of namedOwners(sample)) {
        if (viewer !== owner && isUnreachable(owner))
          yield wrong(`${nameOf(viewer)} gave keys to ${owner.id}`, UNREACHABLE_KEYS_MS);
      }
    },
  },
  {
    text: 'no instance starts a ring of its own while DNS fails',
    *judge({ rings }) {
      for (const view of rings.flat()) {
        const { hasHadDns, members } = view.member;
        if (view.isReady && !hasHadDns && members.size === 1)
          yield wrong(`${nameOf(view)} was ready alone`, 0);
      }
    },
  },
];

/** A finding of a rule that reports only what is wrong. */
export function wrong(text: string, limitMs: number): Finding {
  return { text, isWrong: true, limitMs };
}

/** Each ready view with each view of its ring that it is connected to, itself included. */
function* connectedViews({ network, rings }: Sample): Generator<readonly [RingView, RingView]> {
  for (const views of rings) {
    for (const a of views.filter(({ isReady }) => isReady)) {
      for (const b of views) if (network.areConnected(a.member, b.member)) yield [a, b];
    }
  }
}

interface NamedOwner {
  readonly viewer: RingView;
  /** Of several processes with the id that the viewer names, the one that is ready, or else the newest. */
  readonly owner: RingView;
  /** Whether the entry may be that of an earlier process. */
  readonly isRestarted: boolean;
  readonly isHeard: boolean;
}

function* namedOwners({ network, rings }: Sample): Generator<NamedOwner> {
  for (const views of rings) {
    for (const viewer of views.filter(({ isReady }) => isReady)) {
      const heard = network.heardBy(viewer.member);
      for (const id of new Set(viewer.owners.values())) {
        const lives = id === undefined ? [] : views.filter((view) => view.id === id);
        const owner = lives.find(({ isReady }) => isReady) ?? lives.at(-1);
        if (owner)
          yield { viewer, owner, isRestarted: lives.length > 1, isHeard: heard.has(owner.member) };
      }
    }
  }
}

/** As `joinRing()` derives the timeout. With a timeout of 0 no heartbeat expires. */
export function failoverMs({ ring }: RingView): number {
  const { heartbeatPeriodMs = 0, heartbeatTimeoutMs } = ring.options.config ?? {};
  const timeoutMs = heartbeatTimeoutMs ?? Math.max(DEFAULT_TIMEOUT_MS, 4 * heartbeatPeriodMs);
  return (timeoutMs || Number.POSITIVE_INFINITY) + FAILOVER_MARGIN_MS;
}

function nameOf({ member }: RingView): string {
  return member.owner.name;
}
