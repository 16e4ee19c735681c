import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { clock, keyShare } from '../../src/contract/format.ts';
import type { ClusterView, ProductView } from '../../src/contract/schema/cluster.ts';
import type { VerdictsView } from '../../src/contract/schema/history.ts';
import { zonesOf } from '../../src/verdicts/plan/ring-plan.ts';
import {
  conflictOf,
  elsewhereWords,
  findingsOf,
  ifDownWords,
  isOnAndOff,
  named,
  nodeName,
  podWords,
  productFails,
  replayCaveat,
  warningWords,
} from '../../src/verdicts/ring-words.ts';
import { chosenRing, goTo, instanceLink, linkTo } from '../address.ts';
import { read } from '../data/api.ts';
import { live } from '../data/live.ts';
import { liveRing, tonesOf, wordsOf } from '../data/ring-plan.ts';
import { tasks } from '../data/tasks.ts';
import { useAnswer } from '../data/use-answer.ts';
import { LoadPlot } from '../drawings/load-plot.tsx';
import { Ring } from '../drawings/ring.tsx';
import { RoleDrawing } from '../drawings/role-drawing.tsx';
import { useWidth } from '../drawings/use-width.ts';
import type { Tone } from '../model/condition.ts';
import { lastTrouble, linesOf, withoutReason, withoutRolling } from '../model/journal.ts';
import { loadsOf } from '../model/load.ts';
import { explainsVerdict, isSideRing, lastOutage, ofRingAlone, PATHS } from '../model/paths.ts';
import { safeWords, troublesOf, type Verdict, verdictOf } from '../model/verdict.ts';
import { ActionBox } from '../parts/action-box.tsx';
import { Ago } from '../parts/ago.tsx';
import { CoverageBar } from '../parts/coverage-bar.tsx';
import { EventList } from '../parts/event-row.tsx';
import { ForgetButton } from '../parts/forget-button.tsx';
import { Icon } from '../parts/icon.tsx';
import { FindingRow, IssueRow } from '../parts/issue-row.tsx';
import { Partitions } from '../parts/partitions.tsx';
import { Pill } from '../parts/pill.tsx';
import { Playground } from '../parts/playground.tsx';
import { Assumed, Settings } from '../parts/settings.tsx';
import { LastHour } from './last-hour.tsx';
import { ProductPaths } from './product-paths.tsx';
import type { ViewProps } from './view.ts';

const LAST_LINES = 5;
const RING_SIZE = 360;
const REFRESH_MS = 15_000;

/** Is anything wrong? If so: what, since when, who says so, what to do, and what may be restarted now. */
export function Overview({ snapshot: whole }: ViewProps): JSX.Element {
  const isSide = isSideRing(whole.cluster);
  const snapshot = useMemo(() => ({ ...whole, cluster: ofRingAlone(whole) }), [whole]);
  const { cluster, instances } = snapshot;
  const [pointed, point] = useState<readonly string[]>([]);
  const drawn = liveRing.value;
  const toneOf = useMemo(() => tonesOf(instances), [instances]);
  const loads = useMemo(() => loadsOf(instances, cluster.ring.zoneAware), [instances, cluster]);
  const placesKeys = cluster.ring.strategy !== 'list';
  const product = cluster.product?.name === undefined ? undefined : cluster.product;
  const showsRing =
    product === undefined || chosenRing.value !== undefined || explainsVerdict(cluster);
  const history = useVerdicts(cluster.product);
  const verdicts = isSide ? undefined : history;
  return (
    <div class="grid">
      <Playground self={cluster.self} />
      {isSide && (
        <p class="small mute">
          This page is about the ring {cluster.ring.name} alone.{' '}
          <a
            class={productFails(whole.cluster.product) ? 'link bad' : 'link'}
            href={linkTo('', { ring: undefined })}
          >
            {productFails(whole.cluster.product)
              ? `Requests to ${whole.cluster.product?.name} fail: see why`
              : `See ${whole.cluster.product?.name} as a whole`}
          </a>
        </p>
      )}
      <section class={showsRing ? 'card hero' : 'card hero alone'}>
        <Answer snapshot={snapshot} verdicts={verdicts} showsRing={showsRing} onPoint={point} />
        {showsRing && (
          <div class="picture">
            {placesKeys ? (
              <Drawing snapshot={snapshot} pointed={pointed} />
            ) : (
              <RoleDrawing snapshot={snapshot} size={RING_SIZE} pointed={pointed} />
            )}
            {product === undefined && <OtherRings cluster={cluster} />}
          </div>
        )}
      </section>
      {product !== undefined && (
        <ProductPaths cluster={cluster} product={product} verdicts={verdicts}>
          <OtherRings cluster={cluster} />
        </ProductPaths>
      )}
      <Partitions snapshot={snapshot} />
      {!showsRing && (
        <section class="grid">
          <LatestEvents />
        </section>
      )}
      <LastHour ring={cluster.ring} instances={instances} />
      {showsRing && (
        <section class={placesKeys ? 'grid two' : 'grid'}>
          {placesKeys && (
            <div class="card">
              <div class="card-head">
                <h2>Is the load even?</h2>
                <a class="small mute link" href={linkTo('ring')}>
                  Ring
                </a>
              </div>
              <div class="pad">
                <LoadPlot loads={loads} zones={drawn ? zonesOf(drawn.plan) : []} toneOf={toneOf} />
              </div>
            </div>
          )}
          <LatestEvents />
        </section>
      )}
      <Settings ring={cluster.ring} />
    </div>
  );
}

/** Asks again as soon as a verdict changes. */
function useVerdicts(product: ProductView | undefined): VerdictsView | undefined {
  const ask = (signal: AbortSignal) => read<VerdictsView>('verdicts', {}, signal);
  const revision = `${product?.writes.since} ${product?.queries.since}`;
  return useAnswer('verdicts', REFRESH_MS, ask, revision).answer;
}

function Answer({
  snapshot: { cluster, instances },
  verdicts,
  showsRing,
  onPoint,
}: ViewProps & {
  readonly verdicts: VerdictsView | undefined;
  readonly showsRing: boolean;
  readonly onPoint: (ids: readonly string[]) => void;
}): JSX.Element {
  const ofRing = verdictOf(cluster, tasks.isUnread.value);
  const verdict =
    showsRing || ofRing.tone !== 'ok'
      ? ofRing
      : { ...ofRing, headline: `Writes and queries of ${cluster.product?.name} work`, detail: '' };
  const { ring, keys, product, action } = cluster;
  const { causes, issues } = findingsOf(cluster);
  // While requests fail or may, the only restart to think of is that of the action.
  const isUrgent =
    product?.name !== undefined && (productFails(product) || conflictOf(product) !== undefined);
  const ifDown = product?.unreachable ? undefined : ifDownWords(cluster, keyShare);
  const elsewhere = elsewhereWords(cluster);
  const hasKeys = keys.some((share) => share > 0);
  const { replicas } = verdictOf(cluster);
  return (
    <div class="answer">
      <div class="row wrap">
        <Pill tone={verdict.tone}>{verdict.word}</Pill>
        {verdict.unchecked !== undefined && (
          <span class="pill">Not checked: {verdict.unchecked}</span>
        )}
        <Since cluster={cluster} verdict={verdict} />
      </div>
      <h1>{verdict.headline}</h1>
      {verdict.detail !== '' && <p class="mute">{verdict.detail}</p>}
      {action !== undefined && <ActionBox action={action} />}
      {warningWords(product).map((text) => (
        <Assumed key={text} text={text} />
      ))}
      {ifDown !== undefined && <p class="safe assumed">{ifDown}</p>}
      <Assumed text={cluster.assumed} />
      {hasKeys && showsRing && (
        <CoverageBar
          keys={replicas === undefined ? keys : [0, 0, 1]}
          rf={replicas ?? ring.rf}
          needed={ring.needed}
          cluster={cluster}
        />
      )}
      {!isUrgent && (hasKeys || (ring.strategy === 'list' && cluster.total > 0)) && (
        <p class="safe">
          <b>Safe to restart now:</b> {safeWords(cluster, instances)} {replayCaveat(cluster)}
        </p>
      )}
      {causes.map(({ cause }) => (
        <FindingRow key={cause} tone="bad" title={cause} />
      ))}
      {issues.map((issue) => (
        <IssueRow key={`${issue.kind} ${issue.ids[0]}`} issue={issue} onPoint={onPoint} />
      ))}
      {podWords(product).map(({ count, troubles }) => (
        <FindingRow key={count} tone="warn" title={count} text={troubles} />
      ))}
      <OtherRingFindings cluster={cluster} />
      {action === undefined && elsewhere === undefined && verdict.tone === 'ok' && (
        <NothingToDo verdicts={verdicts} />
      )}
    </div>
  );
}

/** A process can have an entry in several rings, and each ring must forget its own. */
function OtherRingFindings({ cluster }: { readonly cluster: ClusterView }): JSX.Element {
  const { product, ring } = cluster;
  const all = product?.unreachable === undefined ? (product?.unavailable ?? []) : [];
  const dead = all.filter((one) => one.hasStopped && one.ring !== ring.name);
  const unavailable = all.filter((one) => !dead.includes(one));
  const others = elsewhereWords({ ring, product: product && { ...product, unavailable } });
  return (
    <>
      {others !== undefined && <FindingRow tone="warn" title={others} />}
      {[...Map.groupBy(dead, (one) => one.ring)].map(([name, entries]) => {
        const ids = entries.map(({ id }) => id);
        return (
          <FindingRow
            key={name}
            tone="bad"
            title={`The ring ${name} still holds ${named(ids)}, which ${ids.length === 1 ? 'is' : 'are'} down`}
          >
            <ForgetButton ids={ids} ring={name} />
          </FindingRow>
        );
      })}
    </>
  );
}

function Since({
  cluster,
  verdict,
}: {
  readonly cluster: ClusterView;
  readonly verdict: Verdict;
}): JSX.Element {
  const { issues, failingSince, product } = cluster;
  const firstIssue = Math.min(...troublesOf(issues).map((issue) => issue.since));
  const onsetOf = (state: 'fail' | 'unknown'): number =>
    Math.min(
      ...PATHS.flatMap((path) =>
        product?.[path].state === state ? (product[path].since ?? []) : [],
      ),
    );
  // The first issue can be much older than the failure.
  const since = ['Failing', 'Outage'].includes(verdict.word)
    ? (failingSince?.t ?? onsetOf('fail'))
    : verdict.word === 'Unsure' && conflictOf(product)
      ? onsetOf('unknown')
      : firstIssue;
  const orEarlier = since === failingSince?.t && failingSince.orEarlier ? ' or earlier' : '';
  return (
    <span class="small mute">
      {verdict.tone !== 'ok' && Number.isFinite(since) && (
        <>
          {isOnAndOff(product) && 'on and off '}since {clock(since)} UTC{orEarlier},{' '}
          <Ago since={since} />,{' '}
        </>
      )}
      as {nodeName(cluster)} sees it
    </span>
  );
}

function NothingToDo({ verdicts }: { readonly verdicts: VerdictsView | undefined }): JSX.Element {
  const outage = verdicts && lastOutage(verdicts, live.now.value);
  const entries = live.ringEntries.value;
  return (
    <article class="issue">
      <Icon name="check" colour="ok" />
      <div>
        <h3>Nothing that was checked needs attention</h3>
        <p>{outage ?? lastTrouble(entries, live.now.value)}</p>
      </div>
    </article>
  );
}

function Drawing({
  snapshot: { cluster, instances },
  pointed,
}: ViewProps & { readonly pointed: readonly string[] }): JSX.Element | null {
  const [box, width] = useWidth<HTMLDivElement>();
  const drawn = liveRing.value;
  const toneOf = useMemo(() => tonesOf(instances), [instances]);
  const words = useMemo(() => wordsOf(instances), [instances]);
  const isChosen = useMemo(
    () => (pointed.length === 0 ? undefined : (id: string) => pointed.includes(id)),
    [pointed],
  );
  if (drawn === undefined) return null;
  const { total, healthy } = cluster;
  const hasZones = zonesOf(drawn.plan).length > 0;
  return (
    <div ref={box} class="drawing">
      {width > 0 && drawn.tracks.length > 0 && (
        <Ring
          tracks={drawn.tracks}
          size={Math.min(RING_SIZE, width)}
          label={`${healthy} of ${total} instances are healthy`}
          toneOf={toneOf}
          wordsOf={words}
          isChosen={isChosen}
          showBeats
          onPick={(id) => goTo(instanceLink(id))}
        >
          <b>
            {healthy}
            <small> / {total}</small>
          </b>
          <span>instances healthy</span>
        </Ring>
      )}
      <p class="tiny mute">
        {drawn.tracks.length === 0
          ? 'There is nothing to draw before an instance has tokens.'
          : hasZones
            ? 'One circle per zone, one arc per instance. Every key has a replica in each circle.'
            : 'One circle per replica, one arc per instance.'}
      </p>
    </div>
  );
}

/** The other rings in the store, and the partition rings. */
function OtherRings({ cluster }: { readonly cluster: ClusterView }): JSX.Element | null {
  const others = cluster.rings.filter(({ name }) => name !== cluster.ring.name);
  if (others.length + cluster.partitionRings.length === 0) return null;
  return (
    <ul class="other-rings" aria-label="Other rings">
      {cluster.product?.name !== undefined && <li>Other rings:</li>}
      {others.map(({ name, host, total, healthy, failing }) => (
        <li key={name}>
          <a href={linkTo('', { ring: name })}>
            <ToneIcon
              tone={failing ? 'bad' : total === 0 ? 'move' : healthy < total ? 'warn' : 'ok'}
            />
            {host === undefined ? name : `${host} (in ${name})`}{' '}
            {healthy === total ? total : `${healthy} of ${total}`}
          </a>
        </li>
      ))}
      {cluster.partitionRings.map(({ key, partitions, active, unreadable }) => (
        <li key={key}>
          <a href={linkTo('store', { k: key })}>
            <ToneIcon tone={unreadable ? 'bad' : unreadable === 0 && active > 0 ? 'ok' : 'move'} />
            {key}:{' '}
            {unreadable
              ? `${unreadable} of ${partitions} without a healthy owner`
              : `${active} of ${partitions} partitions active`}
          </a>
        </li>
      ))}
    </ul>
  );
}

function ToneIcon({ tone }: { readonly tone: Tone }): JSX.Element {
  return <Icon name={tone === 'ok' ? 'check' : tone} colour={tone} />;
}

function LatestEvents(): JSX.Element {
  const entries = live.ringEntries.value;
  const lines = linesOf(withoutRolling(entries).rest.map(withoutReason)).slice(0, LAST_LINES);
  return (
    <div class="card first">
      <div class="card-head">
        <h2>What happened last</h2>
        <a class="small mute link" href={linkTo('journal')}>
          Journal
        </a>
      </div>
      <EventList lines={lines} />
    </div>
  );
}
