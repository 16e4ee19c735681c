import type { Cause } from '../contract/schema/cluster.ts';
import { registersIn } from '../member/shared-settings.ts';
import { inspect, type RingWatch } from '../watch/ring-watch.ts';
import { type Availability, fails } from './availability.ts';
import { forgetBlockedReason } from './forgetting.ts';
import { judgePartitions, judgeQueries, judgeWrites } from './judgement.ts';
import { named, neededForQueries, unreadable } from './ring-words.ts';
import { assumptionsOf } from './settings-view.ts';
import { type ClusterSnapshot, isHealthy } from './snapshot.ts';

/** As `IsReady` of dskit's ring words it. */
const BLAMED = /instance (\S+) (?:past heartbeat timeout|in state)/;

/** The last advice to forget for each ring. Working it out builds another ring, which takes long in a large one. */
const forgetAdvice = new WeakMap<
  RingWatch,
  { readonly of: string; readonly causes: readonly Cause[] }
>();

/** Why requests fail, where a simple cause explains it. */
export function causesOf(snapshot: ClusterSnapshot, availability: Availability): readonly Cause[] {
  const seeds =
    snapshot.watch.lacksSeeds && snapshot.ring.stored.size === 0 ? [noSeeds(snapshot)] : [];
  if (availability.outage) return [outage(snapshot)];
  const blocking = blockingEntries(snapshot);
  if (!fails(availability)) return [...seeds, ...blocking];
  return [
    ...tooSmall(snapshot),
    ...partitionCauses(snapshot),
    ...(blocking.length > 0 ? blocking : forgetting(snapshot, availability)),
  ];
}

function noSeeds({ watch }: ClusterSnapshot): Cause {
  return {
    kind: 'no-seeds',
    cause: `${watch.kv.name} has no address to join, and no member has joined it.`,
    fix: 'Set -memberlist.join to the gossip address of a member, or give -product.config a URL: a file does not show the addresses that flags pass.',
  };
}

function outage({ observed, ring, everyone }: ClusterSnapshot): Cause {
  const { instances } = observed.inspection;
  if (instances.length === 0 && !ring.rules.isForeign) {
    const hasSidecars = everyone.some(
      ({ member, state }) => state === 'alive' && registersIn(member, ring.key),
    );
    const first = hasSidecars
      ? 'Repair the service: /ready of a sidecar says why its health check fails.'
      : 'Start its instances again.';
    return {
      kind: 'outage',
      cause: `No instance is registered in ${ring.key}, so no key has an owner.`,
      fix: `${first} If the service is scaled to zero on purpose, set -server.allow-empty-ring on this node.`,
    };
  }
  if (instances.length === 0) {
    return {
      kind: 'outage',
      cause: `No instance is registered in ${ring.key}, and ${ring.rules.product ?? 'its product'} needs that ring.`,
      fix: ring.hasHadInstances
        ? 'Start its instances again.'
        : 'Start its instances. If they run, compare their cluster label and join addresses with those of this node.',
    };
  }
  return {
    kind: 'outage',
    cause: 'Every instance of this ring is down, silent or not ACTIVE.',
    fix: 'Look at what they share, such as a rollout, storage or the network, and start them again.',
  };
}

function tooSmall({
  observed: { inspection },
  ring: { rules },
}: ClusterSnapshot): readonly Cause[] {
  const isWritten = rules.strategy.value === 'quorum';
  // Pyroscope asks its store-gateways by the rule for ingesters, although one replica has each block.
  const isQueried =
    rules.strategy.value === 'any' && rules.needs?.queries === 'quorum' && !rules.zones.value;
  if (!isWritten && !isQueried) return [];
  const { zones, instances } = inspection;
  const factor = rules.factor.value;
  const needed = isWritten ? inspection.needed : neededForQueries(factor);
  const lower = `or lower the replication factor${rules.factor.source === 'product-config' ? ` (${rules.factor.origin})` : ''}`;
  const need = `With replication factor ${factor}, a ${isWritten ? 'write' : 'query'} needs ${needed}`;
  if (instances.length < needed) {
    const cause = `There are too few instances. ${need}, and the ring has ${instances.length}.`;
    return [{ kind: 'few-instances', cause, fix: `Run at least ${factor} instances, ${lower}.` }];
  }
  // dskit places instances without a zone as if zone awareness were off.
  if (!rules.zones.value || zones.includes('') || zones.length >= needed) return [];
  const cause = `There are too few zones. ${need} zones, and the ring has ${zones.length}: ${named(zones)}.`;
  const fix = `Spread the instances over ${factor} zones, turn zone awareness off, ${lower}.`;
  return [{ kind: 'few-zones', cause, fix }];
}

function partitionCauses({ judged, isDown }: ClusterSnapshot): readonly Cause[] {
  const partitions = judgePartitions(judged, isDown);
  if (partitions === undefined) return [];
  const broken = unreadable(partitions);
  const causes: Cause[] = [];
  if (partitions.every(({ state }) => state !== 'Active')) {
    causes.push({
      kind: 'partitions',
      cause: 'No partition is active, so distributors have nowhere to write.',
      fix: 'Start their owners, which activate pending partitions, or activate one on the partition ring page.',
    });
  }
  if (broken.length === 0) return causes;
  const isOne = broken.length === 1;
  const owners = broken.flatMap((partition) => partition.owners.map(({ id }) => id));
  const them = isOne ? 'it' : 'each';
  causes.push({
    kind: 'partitions',
    cause: `${isOne ? 'Partition' : 'Partitions'} ${named(broken.map(({ id }) => `${id}`))} ${isOne ? 'has' : 'have'} no ${owners.length > 0 ? 'healthy ' : ''}owner, and every query needs one.`,
    fix:
      owners.length > 0
        ? `Bring back one owner of ${them}: ${named(owners)}.`
        : `Start an instance that owns ${them}: an instance owns the partition whose number ends its name.`,
  });
  return causes;
}

/** A starting ingester waits for every entry of its ring to be healthy, and its `/ready` names one that is not. */
function blockingEntries(snapshot: ClusterSnapshot): readonly Cause[] {
  const { ring, observed, members } = snapshot;
  const { inspection, unixMs } = observed;
  const dead = inspection.instances.filter(
    ({ id }, at) =>
      !inspection.isFresh(at, unixMs) && forgetBlockedReason(snapshot, id) === undefined,
  );
  const blamed = new Set(
    inspection.instances.map(({ id }) => BLAMED.exec(members.get(id)?.probe?.body ?? '')?.[1]),
  );
  if (!dead.some(({ id, addr }) => blamed.has(id) || blamed.has(addr))) return [];
  const ids = dead.map(({ id }) => id);
  const cause = `The dead ring ${ids.length === 1 ? 'entry' : 'entries'} of ${named(ids)} ${ids.length === 1 ? 'keeps' : 'keep'} running pods unready.`;
  return [
    {
      kind: 'forget',
      ids,
      cause,
      fix: `Run ml-server ring forget --ring=${ring.name} with ${named(ids)}.`,
    },
  ];
}

/** Whether taking the dead instances out of the ring would restore writes or queries. */
function forgetting(snapshot: ClusterSnapshot, now: Availability): readonly Cause[] {
  const { ring, observed, judged, mayBeDown } = snapshot;
  const { rules } = ring;
  if (!observed.isNow || rules.strategy.value === 'list' || assumptionsOf(snapshot).length > 0)
    return [];
  const { instances, desc } = observed.inspection;
  const unhealthy = instances.filter(({ id }, at) => !isHealthy(snapshot, at) || mayBeDown(id));
  const ids = unhealthy
    .map(({ id }) => id)
    .filter((id) => forgetBlockedReason(snapshot, id) === undefined);
  if (ids.length === 0) return [];
  const of = JSON.stringify([observed.version, ids, unhealthy.map(({ id, state }) => id + state)]);
  const known = forgetAdvice.get(ring);
  if (known?.of === of) return known.causes;
  const dead = new Set(ids);
  const inspection = inspect(
    desc.filter(({ id }) => !dead.has(id)),
    rules,
    observed.unixMs,
  );
  const after = { ...judged, inspection };
  const restored = [
    ...((now.failingWrites ?? 0) > 0 && judgeWrites(after, mayBeDown) === 0 ? ['writes'] : []),
    ...(now.queries === 'fail' && judgeQueries(after, mayBeDown) === true ? ['queries'] : []),
  ];
  const isOne = ids.length === 1;
  const advice: Cause = {
    kind: 'forget',
    ids,
    cause: `Forgetting ${named(ids)} would restore ${restored.join(' and ')}.`,
    fix: `Do so with ml-server ring forget --ring=${ring.name} and ${isOne ? 'its name' : 'their names'} if ${isOne ? 'it' : 'they'} cannot return soon. Queries then miss what only ${isOne ? 'it holds' : 'they hold'}.`,
  };
  const causes = restored.length > 0 && inspection.instances.length > 0 ? [advice] : [];
  forgetAdvice.set(ring, { of, causes });
  return causes;
}
