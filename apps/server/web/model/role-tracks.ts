import type { ClusterView, PartitionView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { unreadable } from '../../src/verdicts/ring-words.ts';
import type { Tone } from './condition.ts';
import type { Track } from './tracks.ts';

/** The circles of a ring whose tokens place nothing. */
export interface RoleTracks {
  readonly tracks: readonly Track[];
  /** The arcs that stand for a missing owner, by their label. */
  readonly vacancies: ReadonlyMap<string, Tone>;
}

/**
 * With partitions: a circle for each zone and a sector for each partition, so that a partition's owners lie on a line.
 * Otherwise one circle with an equal arc for each instance.
 */
export function roleTracks(
  { ring, partitions }: Pick<ClusterView, 'ring' | 'partitions'>,
  instances: readonly Pick<InstanceView, 'id'>[],
): RoleTracks {
  const vacancies = new Map<string, Tone>();
  if (partitions === undefined || partitions.length === 0) {
    const sectors = instances.map(({ id }) => [id]);
    return { tracks: sectors.length === 0 ? [] : [trackOf('', sectors)], vacancies };
  }
  const broken = new Set(unreadable(partitions));
  const sectorOf = (partition: PartitionView, zone: string): readonly string[] => {
    const ids = partition.owners.filter((owner) => owner.zone === zone).map(({ id }) => id);
    if (ids.length > 0) return ids;
    const label = `Partition ${partition.id}${zone === '' ? '' : ` in ${zone}`}`;
    vacancies.set(label, broken.has(partition) ? 'bad' : partition.queried ? 'warn' : 'move');
    return [label];
  };
  const tracks = (ring.zones.length > 0 ? ring.zones : ['']).map((zone) =>
    trackOf(
      zone,
      partitions.map((partition) => sectorOf(partition, zone)),
    ),
  );
  return { tracks, vacancies };
}

/** Sectors of one size, each shared by its instances. */
function trackOf(name: string, sectors: readonly (readonly string[])[]): Track {
  const arcs = sectors.flatMap((ids, sector) =>
    ids.map((id, part) => {
      const from = (sector + part / ids.length) / sectors.length;
      const to = (sector + (part + 1) / ids.length) / sectors.length;
      return { id, from, movedFrom: to, to };
    }),
  );
  const slices = arcs.map(({ id, from, to }) => ({
    id,
    from,
    to,
    home: from,
    homeTo: to,
    moved: false,
  }));
  return { name, slices, arcs };
}
