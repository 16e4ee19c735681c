import { ownRingOf, type RingFlags } from './ring.ts';

/** Describes in a few sentences what a crash means for the keys of a member's ring. */
export function afterCrash(flags: RingFlags): string {
  const { replicationFactor, heartbeatTimeoutMs, readinessCheckRingHealth, lifecycler } = flags;
  if (heartbeatTimeoutMs === 0)
    return 'Heartbeats never time out: an instance that crashes keeps its keys until it is back or somebody forgets it.';
  const timeoutS = heartbeatTimeoutMs / 1000;
  const forgets = lifecycler === 'basic' && flags.unregisterOnShutdown && !flags.joinForeign;
  const until = forgets
    ? `until it is back, or has been silent for ${10 * timeoutS} s`
    : 'until it is back or somebody forgets it';
  const stays = `An instance that crashes stays in the ring ${until}.`;
  const replicated = ownRingOf(flags).strategy.canExpand
    ? `Each key has ${replicationFactor} replicas, and the next healthy one owns it ${timeoutS} s after a crash at the latest. ${stays}`
    : `Each key has ${replicationFactor} replicas, a majority of which must be healthy. ${stays}`;
  const keys =
    replicationFactor === 1
      ? `Each key has one owner: after a crash the keys of an instance have none ${until}.`
      : replicated;
  const blocks = lifecycler === 'classic' && readinessCheckRingHealth;
  return blocks ? `${keys} No new instance gets ready meanwhile.` : keys;
}
