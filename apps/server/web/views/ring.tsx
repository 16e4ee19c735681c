import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { grouped, hex, percent } from '../../src/contract/format.ts';
import { NO_TOKENS_YET } from '../../src/contract/new-instances.ts';
import type { OwnersView } from '../../src/contract/schema/owners.ts';
import { lostKeys, zonesOf } from '../../src/verdicts/plan/ring-plan.ts';
import { address, chosenRing, goTo, instanceLink, linkTo } from '../address.ts';
import { read } from '../data/api.ts';
import { type DrawnRing, liveRing, tonesOf, wordsOf } from '../data/ring-plan.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { type Answer, useAnswer } from '../data/use-answer.ts';
import { LoadPlot } from '../drawings/load-plot.tsx';
import { Ring } from '../drawings/ring.tsx';
import type { RingOrder } from '../drawings/ring-geometry.ts';
import type { KeyMark } from '../drawings/ring-marks.tsx';
import { RoleDrawing } from '../drawings/role-drawing.tsx';
import { useWidth } from '../drawings/use-width.ts';
import type { Tone } from '../model/condition.ts';
import { loadsOf } from '../model/load.ts';
import { TOKEN_SPACE } from '../model/tracks.ts';
import { asksForToken, KeySearch } from '../parts/key-search.tsx';
import { Partitions } from '../parts/partitions.tsx';
import { RingOrderChoice } from '../parts/ring-order-choice.tsx';
import type { ViewProps } from './view.ts';

const RING_SIZE = 620;
const ROLE_RING_SIZE = 440;
const REFRESH_MS = 2000;

/** Who holds a key, in which order, who was skipped and why; and whether the load is even. */
export function RingPage({ snapshot }: ViewProps): JSX.Element {
  const { cluster, instances } = snapshot;
  const { choices } = address.value;
  const key = choices.get('key') ?? undefined;
  const drawn = liveRing.value;
  const { answer: owners, problem } = useOwners(key, snapshot);
  const toneOf = useMemo(() => tonesOf(instances), [instances]);
  const loads = useMemo(() => loadsOf(instances, cluster.ring.zoneAware), [instances, cluster]);
  const order = choices.get('by') === 'instance' && key === undefined ? 'instance' : 'key';
  const lost = useMemo(() => {
    const healthy = new Set(instances.flatMap((one) => (one.healthy ? [one.id] : [])));
    if (drawn === undefined || drawn.tracks.length === 0 || drawn.plan.strategy === 'list')
      return [];
    return lostKeys(drawn.plan, (id) => healthy.has(id));
  }, [drawn, instances]);
  const search = (
    <KeySearch
      text={key}
      owners={owners}
      problem={problem?.detail}
      drawn={drawn}
      lostAt={lost[Math.floor(lost.length / 2)]}
      snapshot={snapshot}
    />
  );
  if (cluster.ring.strategy === 'list') {
    const hasKeys = cluster.partitions !== undefined;
    return (
      <div class="grid">
        <h1 class="unseen">Ring</h1>
        <section class={hasKeys ? 'grid aside-right' : 'grid'}>
          <div class="card pad">
            <RoleDrawing
              snapshot={snapshot}
              size={ROLE_RING_SIZE}
              pointed={owners?.walk.map(({ id }) => id) ?? []}
            />
          </div>
          {hasKeys && search}
        </section>
        <Partitions snapshot={snapshot} />
      </div>
    );
  }
  return (
    <section class="grid aside-right">
      <h1 class="unseen">Ring</h1>
      <div class="card ring-card">
        {drawn !== undefined && drawn.tracks.length > 0 ? (
          <>
            <Drawing drawn={drawn} snapshot={snapshot} order={order} owners={owners} lost={lost} />
            <Tokenless snapshot={snapshot} />
          </>
        ) : (
          <NoKeys snapshot={snapshot} />
        )}
      </div>
      <div class="grid aside">
        {search}
        <div class="card">
          <div class="card-head">
            <h2>Is the load even?</h2>
          </div>
          <div class="pad">
            <LoadPlot
              loads={loads}
              zones={drawn === undefined ? [] : zonesOf(drawn.plan)}
              toneOf={toneOf}
              isLow
            />
          </div>
        </div>
      </div>
    </section>
  );
}

/** Who holds a key, as the node answers now. */
function useOwners(key: string | undefined, { cluster }: Snapshot): Answer<OwnersView | undefined> {
  const tenant = address.value.choices.get('tenant') ?? undefined;
  const query = { ring: chosenRing.value, key, tenant, hash: asksForToken() ? 'token' : undefined };
  const ask = async (signal: AbortSignal) =>
    key === undefined ? undefined : await read<OwnersView>('owners', query, signal);
  return useAnswer(JSON.stringify(query), REFRESH_MS, ask, cluster.ring.version);
}

function Drawing({
  drawn,
  snapshot: { instances },
  order,
  owners,
  lost,
}: {
  readonly drawn: DrawnRing;
  readonly snapshot: Snapshot;
  readonly order: RingOrder;
  readonly owners: OwnersView | undefined;
  readonly lost: readonly number[];
}): JSX.Element {
  const [box, width] = useWidth<HTMLDivElement>();
  const toneOf = useMemo(() => tonesOf(instances), [instances]);
  const words = useMemo(() => wordsOf(instances), [instances]);
  const mark = useMemo(() => owners && markOf(owners, drawn, toneOf), [owners, drawn, toneOf]);
  const { tracks, plan } = drawn;
  const hasBad = instances.some(({ id }) => toneOf(id) === 'bad');
  const hasMoving = instances.some(({ id }) => toneOf(id) === 'move');
  const onPick = (id: string, place: number): void =>
    order === 'key'
      ? goTo(linkTo('ring', { key: hex(Math.floor(place * TOKEN_SPACE)) }))
      : goTo(instanceLink(id));
  return (
    <>
      <div class="row spread wrap ring-head">
        <ul class="legend" aria-label="Colours">
          {tracks.map(({ name }, circle) => (
            <li key={name}>
              <i class="swatch" data-fill={`zone-${circle % 4}`} />
              {name === '' ? 'no zone' : name}
              {zonesOf(plan).length === 0 && ' replica'}
            </li>
          ))}
          {hasMoving && (
            <li>
              <i class="swatch" data-fill="faint" />
              joining or leaving
            </li>
          )}
          {hasBad && (
            <li>
              <i class="swatch" data-fill="bad-fill" />
              unhealthy
            </li>
          )}
          {lost.length > 0 && order === 'key' && (
            <li>
              <i class="swatch thin" data-fill="bad-fill" />
              too few replicas
            </li>
          )}
        </ul>
        <RingOrderChoice
          order={order}
          onChoose={(next) =>
            goTo(linkTo('ring', next === 'instance' ? { by: next } : {}), { replace: true })
          }
        />
      </div>
      <div ref={box} class="drawing">
        {width > 0 && (
          <Ring
            tracks={tracks}
            size={Math.min(RING_SIZE, width)}
            order={order}
            label={labelOf(owners, instances.length)}
            toneOf={toneOf}
            wordsOf={words}
            lost={lost}
            keyMark={mark}
            onPick={onPick}
          >
            {owners === undefined ? (
              <>
                <b>{instances.length}</b>
                <span>instances, {grouped(plan.placement.tokens.length)} tokens</span>
              </>
            ) : (
              <>
                <b class="mono">{hex(owners.token)}</b>
                <span>token of this key, {percent(owners.token / TOKEN_SPACE)} along the ring</span>
              </>
            )}
          </Ring>
        )}
      </div>
    </>
  );
}

function labelOf(owners: OwnersView | undefined, total: number): string {
  if (owners === undefined) return `The ring of ${total} instances, by the keys that they hold`;
  const ids = owners.walk.flatMap((step) => ('replica' in step ? [step.id] : []));
  return `The key lies at ${hex(owners.token)} and belongs to ${ids.join(', ')}`;
}

/** Where the replicas of a key are drawn: each on the circle of its zone, or of its rank. */
function markOf(
  { token, walk }: OwnersView,
  { plan, tracks }: DrawnRing,
  toneOf: (id: string) => Tone,
): KeyMark {
  const zones = new Map(plan.holders.map(({ id, zone }) => [id, zone]));
  const hasZones = zonesOf(plan).length > 0;
  const replicas = walk.flatMap((step) => {
    if (!('replica' in step)) return [];
    const { id, replica: rank } = step;
    const isHealthy = step.healthy && toneOf(id) !== 'bad';
    const circle = hasZones ? tracks.findIndex(({ name }) => name === zones.get(id)) : rank - 1;
    return circle < 0 || circle >= tracks.length ? [] : [{ circle, rank, isHealthy }];
  });
  return { place: token / TOKEN_SPACE, replicas };
}

function Tokenless({ snapshot: { instances } }: ViewProps): JSX.Element | false {
  const ids = instances.flatMap(({ id, tokens, ring }) =>
    tokens === 0 && ring.healthy && ring.state === 'ACTIVE' ? id : [],
  );
  return (
    ids.length > 0 && (
      <p class="pad small mute">
        No tokens yet: <span class="mono">{ids.join(', ')}</span>. {NO_TOKENS_YET}
      </p>
    )
  );
}

function NoKeys({ snapshot: { instances } }: ViewProps): JSX.Element {
  return (
    <div class="empty">
      <h2>
        {instances.length === 0
          ? 'This ring has no instances'
          : 'This ring has members but no keys'}
      </h2>
      <p class="small mute">
        {instances.length === 0
          ? 'They show up here as soon as they register.'
          : 'No instance has tokens yet, so none holds any key:'}
      </p>
      <div class="chips">
        {instances.map(({ id }) => (
          <a key={id} class="chip mono" href={instanceLink(id)}>
            {id}
          </a>
        ))}
      </div>
    </div>
  );
}
