import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { percent } from '../../src/contract/format.ts';
import type { InstanceDetails } from '../../src/contract/schema/instances.ts';
import { isMemberOf } from '../../src/member/member-name.ts';
import { keyUse } from '../../src/verdicts/ring-words.ts';
import { address, chosenRing, goTo, instanceLink, linkTo } from '../address.ts';
import { read } from '../data/api.ts';
import { heartbeatOf, live } from '../data/live.ts';
import { liveRing, tonesOf, wordsOf } from '../data/ring-plan.ts';
import { type Answer, useAnswer } from '../data/use-answer.ts';
import { Heartbeats } from '../drawings/heartbeats.tsx';
import { Ring } from '../drawings/ring.tsx';
import type { RingOrder } from '../drawings/ring-geometry.ts';
import { RoleDrawing } from '../drawings/role-drawing.tsx';
import { useWidth } from '../drawings/use-width.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { linesOf } from '../model/journal.ts';
import { excessWords, loadsOf } from '../model/load.ts';
import { type Listed, listedIn } from '../model/missing.ts';
import { Ago } from '../parts/ago.tsx';
import { EventList } from '../parts/event-row.tsx';
import { ForgetButton } from '../parts/forget-button.tsx';
import { IssueRow } from '../parts/issue-row.tsx';
import { Pill } from '../parts/pill.tsx';
import { RingOrderChoice } from '../parts/ring-order-choice.tsx';
import type { ViewProps } from './view.ts';

const RING_SIZE = 360;
const REFRESH_MS = 5000;

/** One instance: what gossip and what the ring say of it, its heartbeats, and what happened to it. */
export function InstancePage({ snapshot }: ViewProps): JSX.Element {
  const [, id = ''] = address.value.path;
  const instance = listedIn(snapshot).find((one) => one.id === id);
  if (instance === undefined) return <Unknown id={id} />;
  if (instance.missing !== undefined) return <Missing instance={instance} snapshot={snapshot} />;
  return <Instance key={id} instance={instance} snapshot={snapshot} />;
}

function Instance({ instance, snapshot }: InstanceProps & ViewProps): JSX.Element {
  const { id } = instance;
  const group = snapshot.cluster.issues.find(({ ids }) => ids.includes(id));
  const details = useDetails(id, group?.kind);
  // The issue of a group has the member, the time and the accuser of its first instance.
  const isShared = group?.ids.length === 1 || group?.kind === 'address' || group?.kind === 'drift';
  const issue = isShared ? group : group && details.answer?.issue;
  return (
    <section class="grid">
      <Title instance={instance} />
      <div class="grid aside-right narrow">
        <div class="grid">
          {issue !== undefined && (
            <div class="card">
              <IssueRow issue={issue} isHere />
            </div>
          )}
          <HeartbeatCard instance={instance} snapshot={snapshot} details={details} />
          <div class="grid two">
            <GossipCard instance={instance} />
            <RingCard instance={instance} />
          </div>
          <HistoryCard instance={instance} />
        </div>
        <HoldsCard instance={instance} snapshot={snapshot} />
      </div>
    </section>
  );
}

interface InstanceProps {
  readonly instance: Listed;
}

function Missing({ instance, snapshot }: InstanceProps & ViewProps): JSX.Element {
  const { id, ring } = instance;
  const group = snapshot.cluster.issues.find(
    ({ kind, ids }) => kind === 'missing' && ids.includes(id),
  );
  return (
    <section class="grid">
      <Title instance={instance} />
      {group !== undefined && (
        <div class="card">
          <IssueRow
            issue={{ ...group, ids: [id], since: ring.heartbeat, sinceEach: undefined }}
            isHere
          />
        </div>
      )}
      <HistoryCard instance={instance} />
    </section>
  );
}

function Unknown({ id }: { readonly id: string }): JSX.Element {
  return (
    <section class="card empty">
      <h1 class="sub">
        <span class="mono">{id}</span> is not in the ring
      </h1>
      <p class="small mute">It left, was forgotten, or never joined. The journal may know more.</p>
      <a class="button" href={linkTo('journal', { id })}>
        Open the journal
      </a>
    </section>
  );
}

function Title({ instance }: InstanceProps): JSX.Element {
  const { id } = instance;
  return (
    <div class="row spread wrap">
      <div>
        <a class="small mute link" href={linkTo('members')}>
          Members
        </a>
        <div class="row wrap">
          <h1 class="mono sub">{id}</h1>
          <Pill tone={toneOf(instance)}>{conditionWord(instance)}</Pill>
        </div>
      </div>
      <div class="row">
        {instance.missing === undefined && (
          <a class="button" href={linkTo('what-if', { do: 'remove', i: id })}>
            What if it goes?
          </a>
        )}
        <ForgetButton ids={[id]} />
      </div>
    </div>
  );
}

function useDetails(id: string, revision: string | undefined): Answer<InstanceDetails> {
  const ring = chosenRing.value;
  const path = `instances/${encodeURIComponent(id)}`;
  const ask = (signal: AbortSignal) => read<InstanceDetails>(path, { ring }, signal);
  return useAnswer(`${ring} ${path}`, REFRESH_MS, ask, revision);
}

function HeartbeatCard({
  instance,
  snapshot,
  details: { answer, problem },
}: InstanceProps & ViewProps & { readonly details: Answer<InstanceDetails> }): JSX.Element {
  const arrivals = answer?.heartbeats;
  const last = heartbeatOf(instance);
  const zone = snapshot.cluster.ring.zones.indexOf(instance.zone);
  return (
    <div class="card">
      <div class="card-head">
        <h2>Heartbeats</h2>
        <span class="small mute">
          last <Ago since={last} /> ago
        </span>
      </div>
      <div class="pad">
        {arrivals === undefined && <p class="small mute">{problem?.detail}</p>}
        {arrivals !== undefined && (
          <Heartbeats
            arrivals={arrivals}
            last={last}
            isSilent={!instance.ring.healthy}
            zone={Math.max(0, zone)}
          />
        )}
      </div>
    </div>
  );
}

function GossipCard({ instance: { gossip } }: InstanceProps): JSX.Element {
  return (
    <div class="card pad">
      <h2>Gossip says</h2>
      {gossip === undefined ? (
        <p class="small mute">
          It knows no member of this name. A member belongs to an instance if it has the same name,
          or that name with a dash and eight hex digits.
        </p>
      ) : (
        <dl class="facts">
          <dt>State</dt>
          <dd>{gossip.state}</dd>
          <dt>Member</dt>
          <dd class="mono">{gossip.name}</dd>
          <dt>Address</dt>
          <dd class="mono">{gossip.addr}</dd>
          <dt>Incarnation</dt>
          <dd>{gossip.incarnation}</dd>
          <dt>Round trip</dt>
          <dd>{gossip.rttMs === undefined ? 'not measured' : `${gossip.rttMs.toFixed(1)} ms`}</dd>
        </dl>
      )}
    </div>
  );
}

function RingCard({ instance: { ring, addr, tokens, zone } }: InstanceProps): JSX.Element {
  return (
    <div class="card pad">
      <h2>The ring says</h2>
      <dl class="facts">
        <dt>State</dt>
        <dd>
          {ring.state}
          {!ring.healthy && ', but its heartbeat is too old'}
          {ring.readOnly && ', read only'}
        </dd>
        <dt>Zone</dt>
        <dd>{zone === '' ? 'none' : zone}</dd>
        <dt>Address</dt>
        <dd class="mono">{addr}</dd>
        <dt>Tokens</dt>
        <dd>{tokens}</dd>
        <dt>Registered</dt>
        <dd>
          {ring.registered === 0 ? (
            'not known'
          ) : (
            <>
              <Ago since={ring.registered} /> ago
            </>
          )}
        </dd>
      </dl>
    </div>
  );
}

function HistoryCard({ instance: { id, gossip } }: InstanceProps): JSX.Element {
  const lines = linesOf(
    live.ringEntries.value.filter((entry) => isMemberOf(entry.id, id) || entry.id === gossip?.name),
  );
  return (
    <div class="card">
      <div class="card-head">
        <h2>What happened to it</h2>
      </div>
      <EventList lines={lines.slice(0, 20)} />
    </div>
  );
}

function HoldsCard({ instance, snapshot }: InstanceProps & ViewProps): JSX.Element {
  const { id, holds, lostIfDown } = instance;
  const { instances, cluster } = snapshot;
  const [box, width] = useWidth<HTMLDivElement>();
  const [order, setOrder] = useState<RingOrder>('key');
  const drawn = liveRing.value;
  const toneOfId = useMemo(() => tonesOf(instances), [instances]);
  const words = useMemo(() => wordsOf(instances), [instances]);
  const isChosen = useMemo(() => (other: string) => other === id, [id]);
  const load = loadsOf(instances, cluster.ring.zoneAware).find((one) => one.id === id);
  const digits = instances.length > 100 ? 2 : 1;
  if (cluster.ring.strategy === 'list') {
    return (
      <div class="card pad">
        <RoleDrawing snapshot={snapshot} size={RING_SIZE} pointed={[id]} />
        <p class="small mute">
          {instance.safeToRestart === true ? 'It is' : 'It is not known to be'} safe to restart now.
        </p>
      </div>
    );
  }
  return (
    <div class="card pad">
      <div ref={box} class="drawing">
        {drawn !== undefined && drawn.tracks.length > 0 && width > 0 && (
          <Ring
            tracks={drawn.tracks}
            size={Math.min(RING_SIZE, width)}
            order={order}
            label={`${id} holds ${percent(holds, digits)} of all keys`}
            toneOf={toneOfId}
            wordsOf={words}
            isChosen={isChosen}
            onPick={(other) => goTo(instanceLink(other))}
          >
            <b>{percent(holds, digits)}</b>
            <span>of all keys</span>
          </Ring>
        )}
        {load === undefined ? (
          <p class="small mute">It has no tokens, so it holds no keys.</p>
        ) : (
          <p class="small mute">
            Holds <b>{percent(holds, digits)}</b> of all keys, {excessWords(load.excess)}.{' '}
            {lostIfDown > 0 &&
              `If it goes down, ${percent(lostIfDown, digits)} of the keys can no longer be ${keyUse(cluster.ring)}.`}
            {instance.safeToRestart === true && 'It is safe to restart now.'}
            {lostIfDown === 0 &&
              instance.healthy &&
              instance.safeToRestart === false &&
              'It is not known to be safe to restart now.'}
          </p>
        )}
        <RingOrderChoice order={order} onChoose={setOrder} />
      </div>
    </div>
  );
}
