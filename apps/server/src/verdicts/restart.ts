import { toldRing } from '../member/shared-settings.ts';
import { sharedAddresses } from './issues.ts';
import { judgeRestarts } from './judgement.ts';
import { assumptionsOf } from './settings-view.ts';
import { type ClusterSnapshot, isPartitioned } from './snapshot.ts';

/** What can restart now. With `unknown`, which says why this node cannot tell, nothing is listed. */
export type Restarts = ReturnType<typeof judgeRestarts> & { readonly unknown?: string };

/** Suspected and unconfirmed instances count as down. */
export function restartsOf(snapshot: ClusterSnapshot): Restarts {
  const unknown = unknownReasonOf(snapshot);
  if (unknown !== undefined) return { instances: new Set(), zones: [], unknown };
  const restarts = judgeRestarts(snapshot.judged, snapshot.mayBeDown);
  if (restarts.instances.size === 0 || !isPartitioned(snapshot)) return restarts;
  return { instances: new Set(), zones: [], unknown: 'this node is partitioned from the others' };
}

/** Why this node cannot tell what is safe to restart, apart from being partitioned. */
export function unknownReasonOf(snapshot: ClusterSnapshot): string | undefined {
  const { ring, observed, members, judged } = snapshot;
  const { rules } = ring;
  const { instances } = observed.inspection;
  if (assumptionsOf(snapshot).length > 0) return 'settings of this ring are assumed';
  if (rules.partitions !== undefined && judged.partitions === undefined) {
    return `this node has no partition ring ${rules.partitions}`;
  }
  if (sharedAddresses(snapshot).length > 0) return 'instances share an address';
  const disagrees = instances.some(({ id }) => {
    const told = snapshot.isDown(id) ? undefined : toldRing(members.get(id)?.member, ring.key);
    if (told === undefined) return false;
    const isSameTimeout = Math.abs(told.timeoutMs - rules.timeoutMs.value) < 1;
    return told.factor !== rules.factor.value || told.zones !== rules.zones.value || !isSameTimeout;
  });
  if (disagrees) {
    return 'the nodes disagree on replication factor, zone awareness or heartbeat timeout';
  }
  const isUnmatched = instances.some(
    ({ id }, at) =>
      members.get(id) === undefined && observed.inspection.isFresh(at, observed.unixMs),
  );
  const missing = members.others.find(
    ({ state, sinceUnixMs = 0 }) =>
      state === 'suspect' ||
      (state === 'dead' && observed.unixMs - sinceUnixMs < rules.timeoutMs.value),
  );
  if (!isUnmatched || missing === undefined) return undefined;
  return `the member ${missing.member.name} is ${missing.state}, and may be an instance of this ring`;
}
