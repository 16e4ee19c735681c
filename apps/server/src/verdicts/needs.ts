import type { Needs } from '../products/facts.ts';
import type { RingRules } from '../watch/ring-rules.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** What the verdict on the product needs of a ring. Undefined if the ring is no part of it. */
export function needsOf({ watch, ring }: ClusterSnapshot): Needs | undefined {
  const { product, isForeign, needs } = ring.rules;
  const main = watch.ring();
  if (product === undefined) {
    if (ring === main) return ownNeeds(ring.rules);
    // A cluster of our own does not depend on a product that shares its gossip.
    if (!isForeign || main?.rules.isForeign !== true) return undefined;
  }
  return isNeeded(needs) && !isRuledOut({ watch, key: ring.key }) ? needs : undefined;
}

/** For a ring that is judged by itself. */
export function ownNeeds({ reads }: RingRules): Needs {
  return { writes: 1, queries: reads && 'quorum' };
}

export function isNeeded(needs: Needs | undefined): needs is Needs {
  return Boolean(needs?.writes || needs?.queries || needs?.voters);
}

/** Whether the configuration left the architecture open, and the data goes through another ring than this one. */
export function isRuledOut({
  watch,
  key,
}: Pick<ClusterSnapshot, 'watch'> & { key: string }): boolean {
  const { dataRing, knowledge } = watch;
  const facts = knowledge.product?.rings.find((ring) => ring.key === key)?.facts;
  return facts?.takesData === true && dataRing !== undefined && dataRing.key !== key;
}

/** Whether a ring is needed, and each of its instances is expected to stay. */
export function holdsData(snapshot: ClusterSnapshot): boolean {
  const needs = needsOf(snapshot);
  return needs !== undefined && needs.isStateless !== true;
}
