import type { JSX } from 'preact';
import { useEffect, useMemo } from 'preact/hooks';
import { clock } from '../src/contract/format.ts';
import { nodeName } from '../src/verdicts/ring-words.ts';
import { address } from './address.ts';
import { live } from './data/live.ts';
import { tasks } from './data/tasks.ts';
import { toneOf } from './model/condition.ts';
import { listedIn } from './model/missing.ts';
import { iconTone } from './model/tones.ts';
import { verdictOf } from './model/verdict.ts';
import { ForgetQuestion } from './parts/forget-button.tsx';
import { Header } from './parts/header.tsx';
import { Problem } from './parts/problem.tsx';
import { ReplacedWrites } from './parts/replaced-writes.tsx';
import { StatusLine } from './parts/status-line.tsx';
import { hideTip, Tooltip } from './parts/tooltip.tsx';
import { ROOT } from './root.ts';
import { VIEWS, viewOf } from './views/index.ts';

/** The whole page: what is the same everywhere, and the view that the address names. */
export function App(): JSX.Element {
  const { path } = address.value;
  const { title, Page } = viewOf(path);
  const now = live.snapshot.value;
  const shown = live.isChosen.value ? now : undefined;
  const problem = live.problem.value;
  const isOffered = VIEWS.map(
    (view) => view.path === path[0] || now === undefined || (view.isOffered?.(now.cluster) ?? true),
  );
  const views = useMemo(() => VIEWS.filter((_, at) => isOffered[at]), [isOffered.join()]);
  useTitle(title);
  useEffect(hideTip, [path.join('/')]);
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <Header views={views} />
      <main id="main" tabIndex={-1}>
        <ReplacedWrites />
        {problem !== undefined && <Problem problem={problem} />}
        {problem === undefined && shown === undefined && <p class="waiting">Asking the node …</p>}
        {problem === undefined && shown !== undefined && <Page snapshot={shown} />}
      </main>
      {now !== undefined && <Footer self={nodeName(now.cluster)} />}
      <ForgetQuestion />
      <Tooltip />
      <StatusLine />
    </>
  );
}

function Footer({ self }: { readonly self: string }): JSX.Element {
  const silentSince = live.silentSince.value;
  return (
    <footer>
      <span>
        Seen from {self}, {silentSince === undefined ? 'live' : `as of ${clock(silentSince)} UTC`}
      </span>
      <a href={`${ROOT}ring`}>/ring</a>
      <a href={`${ROOT}memberlist`}>/memberlist</a>
      <a href={`${ROOT}config`}>Configuration</a>
      <a href={`${ROOT}admin`}>All pages</a>
    </footer>
  );
}

/** The title and the icon of the tab show the state too. */
function useTitle(title: string): void {
  const now = live.snapshot.value;
  const instances = now === undefined ? [] : listedIn(now).map(toneOf);
  const down = instances.filter((one) => one === 'bad').length;
  const ring = now === undefined ? 'move' : verdictOf(now.cluster, tasks.isUnread.value).tone;
  const tone = iconTone({ ring, instances, tasks: tasks.view.value, isHidden: document.hidden });
  useEffect(() => {
    document.title = `${down > 0 ? `${down} down, ` : ''}${title} · ml-server`;
  }, [title, down]);
  useEffect(() => {
    const colour = { ok: '37a477', move: '8a93a2', warn: 'd98a12', bad: 'd13a31' }[tone];
    const icon = `<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><circle cx='8' cy='8' r='6' fill='none' stroke='#${colour}' stroke-width='3.4'/></svg>`;
    document
      .querySelector('link[rel=icon]')
      ?.setAttribute('href', `data:image/svg+xml,${encodeURIComponent(icon)}`);
  }, [tone]);
}
