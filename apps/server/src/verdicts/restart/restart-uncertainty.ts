import type { ProductView } from '../../contract/schema/cluster.ts';
import { toldRing } from '../../member/shared-settings.ts';
import { isBlind } from '../availability.ts';
import { sharedAddresses } from '../issues.ts';
import { conflictOf } from '../ring-words.ts';
import { assumptionsOf, assumptionText } from '../settings-view.ts';
import { type ClusterSnapshot, isPartitioned } from '../snapshot.ts';

/** Why this node cannot tell what is safe to restart. */
export interface Uncertainty {
  readonly reason: string;
  readonly next: string;
}

export function uncertaintyOf(snapshot: ClusterSnapshot): Uncertainty | undefined {
  if (isBlind(snapshot) || isPartitioned(snapshot)) {
    const reason = 'this node sees no other member, or none reaches it';
    return { reason, next: 'Wait until it has joined, or ask another node.' };
  }
  const reason = reasonOf(snapshot);
  if (reason === undefined) return undefined;
  return { reason, next: assumptionText(assumptionsOf(snapshot)) ?? 'See ml-server ring show.' };
}

/** Conflicting evidence may hide an outage, which a restart would make worse. */
export function possibleOutage(product: ProductView): Uncertainty | undefined {
  const conflict = conflictOf(product);
  return (
    conflict && {
      reason: `requests may be failing: ${conflict.reason}`,
      next: `${conflict.next} If requests work, pass --skip-ready (skipReady=true).`,
    }
  );
}

function reasonOf(snapshot: ClusterSnapshot): string | undefined {
  const { ring, observed, members, judged } = snapshot;
  const { rules } = ring;
  const { instances } = observed.inspection;
  if (assumptionsOf(snapshot).length > 0) return `settings of the ring ${ring.name} are assumed`;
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
  return `the member ${snapshot.watch.instanceNames.of(missing.member.name)} is ${missing.state}, and may be an instance of this ring`;
}
