import type { JSX } from 'preact';
import type { PartitionView } from '../../src/contract/schema/cluster.ts';
import { unreadable } from '../../src/verdicts/ring-words.ts';
import { instanceLink } from '../address.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { Icon } from './icon.tsx';
import { Pill } from './pill.tsx';

/** Each partition with its owners by zone. Those that need attention come first. */
export function Partitions({
  snapshot: { cluster, instances },
}: {
  readonly snapshot: Snapshot;
}): JSX.Element | null {
  const { partitions, ring } = cluster;
  if (partitions === undefined) return null;
  const broken = new Set(unreadable(partitions));
  const byId = new Map(instances.map((one) => [one.id, one]));
  const healthyOf = ({ owners }: PartitionView): number =>
    owners.filter((one) => one.healthy).length;
  const most = Math.max(ring.zones.length, ...partitions.map(healthyOf));
  const rankOf = (one: PartitionView): number =>
    broken.has(one) ? 0 : one.queried && healthyOf(one) < most ? 1 : 2;
  const zones = partitions.some(({ owners }) => owners.some(({ zone }) => zone === undefined))
    ? [...ring.zones, undefined]
    : ring.zones;
  const owner = (id: string): JSX.Element => {
    const instance = byId.get(id);
    const tone = instance === undefined ? 'bad' : toneOf(instance);
    return (
      <div key={id} class="row">
        <Icon name={tone} colour={tone} />
        {instance === undefined ? (
          <span class="mono">{id}</span>
        ) : (
          <a class="mono link" href={instanceLink(id)}>
            {id}
          </a>
        )}
        {instance !== undefined && tone !== 'ok' && (
          <span class="mute">{conditionWord(instance)}</span>
        )}
      </div>
    );
  };
  return (
    <section class="card">
      <div class="card-head">
        <h2>Partitions and their owners</h2>
        <span class="small mute mono wide-only">{ring.partitions}</span>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <div class="partitions" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th scope="col">Partition</th>
              <th scope="col">Queries</th>
              {zones.map((zone) => (
                <th key={zone} scope="col">
                  {zone === undefined ? 'Not in the ring' : zone || 'Owners'}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {partitions
              .toSorted((a, b) => rankOf(a) - rankOf(b))
              .map((partition) => (
                <tr key={partition.id}>
                  <th scope="row">
                    {partition.id} <span class="mute">{partition.state}</span>
                  </th>
                  <td>
                    <Reads
                      partition={partition}
                      rank={rankOf(partition)}
                      healthy={healthyOf(partition)}
                    />
                  </td>
                  {zones.map((zone) => {
                    const owners = partition.owners.filter((one) => one.zone === zone);
                    return (
                      <td key={zone}>
                        {owners.map(({ id }) => owner(id))}
                        {owners.length === 0 && zone !== undefined && (
                          <span class="mute">none</span>
                        )}
                      </td>
                    );
                  })}
                </tr>
              ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Reads({
  partition,
  rank,
  healthy,
}: {
  readonly partition: PartitionView;
  readonly rank: number;
  readonly healthy: number;
}): JSX.Element {
  if (!partition.queried) return <span class="mute">Not queried</span>;
  if (rank === 0) return <Pill tone="bad">Fail</Pill>;
  if (rank === 1)
    return <Pill tone="warn">{healthy === 1 ? 'Last owner' : `${healthy} owners`}</Pill>;
  return <span class="mute">Work</span>;
}
