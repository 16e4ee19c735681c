import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { unreadable } from '../../src/verdicts/ring-words.ts';
import { goTo, instanceLink } from '../address.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { roleTracks } from '../model/role-tracks.ts';
import { Ring } from './ring.tsx';
import { useWidth } from './use-width.ts';

/** Draws a ring whose tokens place nothing: the owners of partitions, segment writers, or a list of processes. */
export function RoleDrawing({
  snapshot: { cluster, instances },
  size,
  pointed = [],
}: {
  readonly snapshot: Snapshot;
  readonly size: number;
  readonly pointed?: readonly string[];
}): JSX.Element {
  const [box, width] = useWidth<HTMLDivElement>();
  const { partitions = [], healthy, total, ring } = cluster;
  const { tracks, vacancies } = useMemo(() => roleTracks(cluster, instances), [cluster, instances]);
  const byId = useMemo(() => new Map(instances.map((one) => [one.id, one])), [instances]);
  const tones = useMemo(
    () => (id: string) => {
      const instance = byId.get(id);
      return vacancies.get(id) ?? (instance === undefined ? 'bad' : toneOf(instance));
    },
    [byId, vacancies],
  );
  const chosen = pointed.join('\n');
  const isChosen = useMemo(
    () => (chosen === '' ? undefined : (id: string) => pointed.includes(id)),
    [chosen],
  );
  const wordsOf = (id: string): string => {
    const instance = byId.get(id);
    if (instance === undefined) return 'no owner';
    const owned = partitions.find(({ owners }) => owners.some((owner) => owner.id === id));
    return `${conditionWord(instance)}${owned ? `, owns partition ${owned.id}` : ''}`;
  };
  const queried = partitions.filter((partition) => partition.queried).length;
  const [good, all, what] =
    partitions.length > 0
      ? [queried - unreadable(partitions).length, queried, 'partitions readable']
      : [healthy, total, 'instances healthy'];
  const caption =
    partitions.length > 0
      ? 'One circle per zone, one sector per partition. A query needs one owner in every sector.'
      : `One arc per instance.${ring.writesToAny ? ' A write tries one after another.' : ''}`;
  return (
    <div ref={box} class="drawing">
      {width > 0 && tracks.length > 0 && (
        <Ring
          tracks={tracks}
          size={Math.min(size, width)}
          label={`${good} of ${all} ${what}`}
          toneOf={tones}
          wordsOf={wordsOf}
          isChosen={isChosen}
          showBeats
          onPick={(id) => byId.has(id) && goTo(instanceLink(id))}
        >
          <b>
            {good}
            <small> / {all}</small>
          </b>
          <span>{what}</span>
        </Ring>
      )}
      <p class="tiny mute">{tracks.length > 0 ? caption : 'There is no instance to draw.'}</p>
    </div>
  );
}
