import type { JSX } from 'preact';
import { clock } from '../../src/contract/format.ts';
import { linkTo } from '../address.ts';
import { type Line, toneOfEntry } from '../model/journal.ts';
import { Icon, type IconName } from './icon.tsx';

const ICONS: Readonly<Record<string, IconName>> = {
  refuted: 'check',
  instanceHealthy: 'check',
  joined: 'plus',
  instanceJoined: 'plus',
  left: 'minus',
  instanceLeft: 'minus',
  instanceDropped: 'bad',
  instanceMissing: 'bad',
  instanceSettled: 'check',
  instanceForgotten: 'cross',
  keyDeleted: 'cross',
  suspected: 'warn',
  confirmed: 'warn',
  died: 'bad',
  unreachable: 'bad',
  conflicted: 'bad',
  instanceUnhealthy: 'bad',
  verdictFail: 'bad',
  verdictUnknown: 'warn',
  verdictWork: 'check',
};

/** One line of the journal. It leads to that moment. */
export function EventRow({
  line,
  href,
  current = false,
  later = false,
}: {
  readonly line: Line;
  readonly href: string;
  /** Whether this is the last thing that had happened at the moment that is shown. */
  readonly current?: boolean;
  readonly later?: boolean;
}): JSX.Element | null {
  const [newest] = line.entries;
  if (newest === undefined) return null;
  const tone = toneOfEntry(newest);
  return (
    <a class="event" href={href} data-later={later} aria-current={current ? 'time' : undefined}>
      <time class="mono mute" dateTime={new Date(newest.t).toISOString()}>
        {clock(newest.t)}
      </time>
      <Icon name={ICONS[newest.kind] ?? 'move'} colour={tone === 'move' ? 'mute' : tone} />
      <span>
        {line.subject !== '' && (
          <span class={line.entries.length === 1 ? 'mono name' : 'name'}>{line.subject}</span>
        )}{' '}
        {line.predicate}
        {line.by !== undefined && (
          <>
            {' '}
            by <span class="mono">{line.by}</span>
          </>
        )}
        {line.note !== '' && <small>{line.note}</small>}
      </span>
    </a>
  );
}

/** Lines that each link to their moment in the journal. */
export function EventList({ lines }: { readonly lines: readonly Line[] }): JSX.Element {
  return (
    <div class="events">
      {lines.map((line) => {
        const t = line.entries[0]?.t ?? 0;
        const key = `${t} ${line.subject} ${line.predicate}`;
        return <EventRow key={key} line={line} href={linkTo('journal', { t })} />;
      })}
      {lines.length === 0 && <p class="pad small mute">Nothing since this node started.</p>}
    </div>
  );
}
