import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { address, goTo, linkTo } from '../address.ts';
import { live } from '../data/live.ts';
import { toneOf } from '../model/condition.ts';
import { listedIn } from '../model/missing.ts';
import type { View } from '../views/view.ts';
import { Icon } from './icon.tsx';
import { Palette } from './palette.tsx';
import { RingChoice } from './ring-choice.tsx';
import { SilenceBar } from './silence-bar.tsx';
import { ThemeButton } from './theme-button.tsx';

type Place = Pick<View, 'path' | 'title' | 'key'>;

/** How long after `g` the next key still chooses a view. */
const SECOND_KEY_MS = 900;

/** The bar at the top: where one is, where one can go, and the search. */
export function Header({ views }: { readonly views: readonly Place[] }): JSX.Element {
  const [isFinding, find] = useState(false);
  useShortcuts(views, () => find(true));
  const now = live.snapshot.value;
  const [place = ''] = address.value.path;
  const down = now === undefined ? 0 : listedIn(now).filter((one) => toneOf(one) === 'bad').length;
  return (
    <header>
      <div class="bar">
        <a class="brand" href={linkTo('')} aria-label="ml-server">
          <Icon name="logo" />
          <span class="wide-only">ml-server</span>
        </a>
        {now !== undefined && <RingChoice cluster={now.cluster} />}
        <Navigation views={views} place={place} down={down} />
        <button type="button" class="button find" onClick={() => find(true)}>
          <Icon name="find" />
          <span>Find instance or key</span>
          <kbd>/</kbd>
        </button>
        <ThemeButton />
      </div>
      <SilenceBar />
      {isFinding && <Palette views={views} onClose={() => find(false)} />}
    </header>
  );
}

function Navigation({
  views,
  place,
  down,
}: {
  readonly views: readonly Place[];
  readonly place: string;
  readonly down: number;
}): JSX.Element {
  const current = useRef<HTMLAnchorElement>(null);
  // On a phone the list is wider than the screen, and the badge makes it wider still.
  useEffect(
    () => current.current?.scrollIntoView({ block: 'nearest', inline: 'center' }),
    [place, down > 0],
  );
  return (
    <nav class="views" aria-label="Views">
      {views.map(({ path, title }) => (
        <a
          key={path}
          ref={path === place ? current : undefined}
          href={linkTo(path)}
          aria-current={path === place ? 'page' : undefined}
        >
          {title}
          {path === 'members' && down > 0 && (
            <span class="badge">
              {down}
              <span class="unseen"> down</span>
            </span>
          )}
        </a>
      ))}
    </nav>
  );
}

/** `/` opens the search, `g` and then a letter another view. */
function useShortcuts(views: readonly Place[], openSearch: () => void): void {
  const wentAt = useRef(Number.NEGATIVE_INFINITY);
  // Before the first paint, or the first keys would be lost.
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const { target, key } = event;
      // A dialog that has just closed keeps the focus until the next frame.
      const isTyping =
        target instanceof Element &&
        target.closest('input, textarea, select, dialog') !== null &&
        target.closest('dialog:not([open])') === null;
      const isSecond = event.timeStamp - wentAt.current < SECOND_KEY_MS;
      wentAt.current = Number.NEGATIVE_INFINITY;
      if (isTyping || event.ctrlKey || event.altKey || (event.metaKey && key !== 'k')) return;
      if (key === '/' || (event.metaKey && key === 'k')) {
        event.preventDefault();
        openSearch();
      } else if (key === 'g') {
        wentAt.current = event.timeStamp;
      } else if (isSecond) {
        const view = views.find((one) => one.key === key);
        if (view !== undefined) goTo(linkTo(view.path));
      }
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, [views]);
}
