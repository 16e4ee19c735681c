import type { ComponentChildren, JSX } from 'preact';
import { clock, keyShare } from '../../src/contract/format.ts';
import type { ClusterView, ProductView } from '../../src/contract/schema/cluster.ts';
import type { VerdictsView } from '../../src/contract/schema/history.ts';
import { limitWords, pathWords } from '../../src/verdicts/ring-words.ts';
import { linkTo } from '../address.ts';
import { live } from '../data/live.ts';
import { VerdictStrip } from '../drawings/verdict-strip.tsx';
import { PATHS, POD_TONES, podWord, type Step, stepsOf } from '../model/paths.ts';
import { Icon } from '../parts/icon.tsx';

const TITLES = { writes: 'Writes', queries: 'Queries' } as const;
const TONES = { work: 'ok', fail: 'bad', unknown: 'move' } as const;
/** Pods that get a mark of their own, the troubled ones first. */
const MAX_MARKS = 24;
const DAY_MS = 86_400_000;

/** The write path and the query path of a product, where each breaks, and how they have fared. */
export function ProductPaths({
  cluster,
  product,
  verdicts,
  children,
}: {
  readonly cluster: ClusterView;
  readonly product: ProductView;
  readonly verdicts: VerdictsView | undefined;
  readonly children?: ComponentChildren;
}): JSX.Element {
  const now = live.now.value;
  const from = Math.max(cluster.startedAt, now - DAY_MS);
  return (
    <section class="card paths" aria-label={`The paths of ${product.name}`}>
      {PATHS.map((path) => (
        <div key={path} class="path">
          <h2 class="state" data-tone={TONES[product[path].state]}>
            <Icon name={TONES[product[path].state]} colour={TONES[product[path].state]} />
            {pathWords(product, path, keyShare)}
          </h2>
          <ol class="hops" aria-label={`The path of ${path}`}>
            {stepsOf(cluster, product, path).map((step) => (
              <StepBox key={step.name} step={step} />
            ))}
          </ol>
        </div>
      ))}
      <div class="path strips small mute">
        {PATHS.flatMap((path) => [
          <span key={`${path} title`}>{TITLES[path]}</span>,
          <VerdictStrip
            key={path}
            title={TITLES[path]}
            periods={verdicts?.[path] ?? []}
            range={[from, now]}
          />,
        ])}
        <p class="tiny">
          <span>
            {from === cluster.startedAt
              ? `${clock(from)} UTC, when this node started`
              : '24 hours ago'}
          </span>
          <span>now</span>
        </p>
      </div>
      <div class="path">
        <p class="small mute">{limitWords(product).join(' ')}</p>
        {children}
      </div>
    </section>
  );
}

function StepBox({
  step: { name, tone, summary, pods, ring, component },
}: {
  readonly step: Step;
}): JSX.Element {
  const order = Object.keys(POD_TONES);
  const marks = pods.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  const hasPage = ring !== undefined || pods.length > 0;
  const href = hasPage
    ? linkTo('members', ring === undefined ? { component } : { ring })
    : undefined;
  return (
    <li data-tone={tone}>
      <span class="joint">
        <Icon name={tone === 'bad' ? 'cross' : 'next'} colour={tone === 'bad' ? 'bad' : 'mute'} />
      </span>
      <a class="hop" href={href}>
        <b>{name}</b>
        <span class="small">{summary}</span>
        {tone === 'bad' && <strong class="small">Breaks here</strong>}
        <span class="marks">
          {marks.slice(0, MAX_MARKS).map((pod) => (
            <span key={pod.id} title={`${pod.id} ${podWord(pod)}`}>
              <Icon name={POD_TONES[pod.state]} colour={POD_TONES[pod.state]} />
            </span>
          ))}
          {marks.length > MAX_MARKS && <small>+{marks.length - MAX_MARKS}</small>}
        </span>
      </a>
    </li>
  );
}
