import { count, duration, keyShare, percent } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import {
  coverageOf,
  planRing,
  type RingPlan,
  sharesOf,
} from '../../src/verdicts/plan/ring-plan.ts';
import { keyUse } from '../../src/verdicts/ring-words.ts';
import type { Tone } from './condition.ts';
import { isPartitioned } from './verdict.ts';

/** One thing that follows from forgetting. */
export interface Consequence {
  readonly tone: Tone;
  readonly title: string;
  readonly text: string;
}

/** Less than this share of the keys is not worth a word. */
const VISIBLE = 1e-4;

/** Whether the node would forget an instance only by force. Forgetting such a one is nearly always a mistake. */
export function isAlive(instance: InstanceView): boolean {
  return instance.healthy || instance.mayBeAlive !== undefined;
}

/** A ring as the page knows it now. */
interface RingNow {
  readonly cluster: ClusterView;
  readonly instances: readonly InstanceView[];
  readonly plan: RingPlan;
}

/** What follows from forgetting some instances of a ring. */
export function consequencesOf(
  forgotten: readonly InstanceView[],
  { cluster, instances, plan }: RingNow,
): readonly Consequence[] {
  const isMany = forgotten.length > 1;
  const it = isMany ? 'they' : 'it';
  const isProduct = cluster.ring.product !== undefined;
  const tokens = isProduct
    ? `, with the old tokens if ${isMany ? 'they keep' : 'it keeps'} a tokens file`
    : '';
  return [
    reachability(forgotten, cluster),
    ...(cluster.ring.strategy === 'list'
      ? []
      : [replicas(forgotten, { cluster, instances, plan })]),
    ...(!isProduct || cluster.ring.strategy === 'list' || cluster.ring.takesWrites === false
      ? []
      : [leftovers(forgotten, cluster)]),
    {
      tone: 'ok',
      title: 'You can go back',
      text: `Started again, ${it} register${isMany ? '' : 's'} anew${tokens}.`,
    },
  ];
}

/** What stays on the disks. A key has at most one copy in a zone, or one at an instance if there are no zones. */
function leftovers(forgotten: readonly InstanceView[], { ring, total }: ClusterView): Consequence {
  const isMany = forgotten.length > 1;
  const hasZones = ring.zoneAware && ring.zones.length > 1;
  const places = new Set(forgotten.map(({ id, zone }) => (hasZones ? zone : id)));
  const copies = Math.min(ring.rf, hasZones ? ring.zones.length : total);
  const title = `What ${isMany ? 'they' : 'it'} had not flushed stays on ${isMany ? 'their disks' : 'its disk'}`;
  const keep = `Keep the ${isMany ? 'volumes' : 'volume'}`;
  return places.size < copies
    ? {
        tone: 'warn',
        title,
        text: `Other replicas hold copies. ${keep} until they have flushed.`,
      }
    : { tone: 'bad', title, text: `It may hold the only copy. ${keep}.` };
}

function reachability(
  forgotten: readonly InstanceView[],
  { now, issues }: ClusterView,
): Consequence {
  const isMany = forgotten.length > 1;
  const [they, them] = isMany ? ['They are', 'them'] : ['It is', 'it'];
  const alive = forgotten.find(isAlive);
  if (alive !== undefined && !isPartitioned(issues)) {
    return {
      tone: 'bad',
      title:
        alive.gossip?.state === 'alive'
          ? `${they} alive`
          : `${isMany ? 'They' : 'It'} may be alive`,
      text: `${alive.mayBeAlive ?? ''} A live instance is missing from the ring until its next heartbeat, and requests may fail meanwhile.`.trimStart(),
    };
  }
  if (isPartitioned(issues)) {
    return {
      tone: 'bad',
      title: 'This node is partitioned from the others',
      text: `Ask another node first whether it still hears from ${them}.`,
    };
  }
  const since = Math.max(...forgotten.map(({ gossip, ring }) => gossip?.since ?? ring.heartbeat));
  const isKnown = forgotten.every(({ gossip }) => gossip !== undefined);
  return {
    tone: 'ok',
    title: isKnown
      ? `Gossip gave up on ${them} ${duration(now - since)} ago`
      : `The last heartbeat arrived ${duration(now - since)} ago`,
    text: `No member has heard from ${them} since.`,
  };
}

function replicas(
  forgotten: readonly InstanceView[],
  { cluster, instances, plan }: RingNow,
): Consequence {
  const ids = new Set(forgotten.map(({ id }) => id));
  const zones = new Set(forgotten.map(({ zone }) => zone));
  const healthy = new Set(instances.flatMap((one) => (one.healthy ? [one.id] : [])));
  const rest = planRing(
    plan.holders.filter(({ id }) => !ids.has(id)),
    plan,
  );
  const [lost, , all] = coverageOf(rest, (id) => healthy.has(id));
  const [lostNow, , allNow] = cluster.keys;
  const sharesNow = sharesOf(plan);
  const gains = [...sharesOf(rest)]
    .map(([id, share]) => share - (sharesNow.get(id) ?? 0))
    .filter((gain) => gain > VISIBLE);
  const more = gains.reduce((sum, gain) => sum + gain, 0) / Math.max(1, gains.length);
  const { rf } = cluster.ring;
  const where = plan.zoneAware && zones.size === 1 ? ` of ${[...zones][0]}` : '';
  const text =
    gains.length === 0
      ? 'No other instance can take over.'
      : `${count(gains.length, 'instance')}${where} take${gains.length === 1 ? 's' : ''} over, with ${percent(more, 2)} of all keys more each.`;
  if (lost > lostNow + VISIBLE) {
    return {
      tone: 'bad',
      title: `${keyShare(lost)} of the keys could not be ${keyUse(cluster.ring)} any more`,
      text,
    };
  }
  if (lost < lostNow - VISIBLE) {
    return {
      tone: 'ok',
      title: `${keyShare(lostNow - lost)} of the keys can be ${keyUse(cluster.ring)} again`,
      text,
    };
  }
  return all > allNow + VISIBLE
    ? {
        tone: 'ok',
        title: `${keyShare(all)} of the keys will have ${rf} healthy replicas, now ${keyShare(allNow)}`,
        text,
      }
    : { tone: 'warn', title: 'No key gains a healthy replica', text };
}
