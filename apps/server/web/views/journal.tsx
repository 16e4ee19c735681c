import { computed } from '@preact/signals';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { clock } from '../../src/contract/format.ts';
import type { Problem } from '../../src/contract/schema/common.ts';
import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import { isMemberOf } from '../../src/member/member-name.ts';
import { address, chosenRing, goTo, linkTo } from '../address.ts';
import { problemIn } from '../data/api.ts';
import { live } from '../data/live.ts';
import { drawnRing, tonesOf, wordsOf } from '../data/ring-plan.ts';
import { readSnapshot, type Snapshot } from '../data/snapshot.ts';
import { Ring } from '../drawings/ring.tsx';
import { Scrubber } from '../drawings/scrubber.tsx';
import { useWidth } from '../drawings/use-width.ts';
import type { Tone } from '../model/condition.ts';
import {
  entriesOfKey,
  type Line,
  linesOf,
  type Rolling,
  withoutRolling,
} from '../model/journal.ts';
import { Empty } from '../parts/empty.tsx';
import { EventRow } from '../parts/event-row.tsx';
import { Icon } from '../parts/icon.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import type { ViewProps } from './view.ts';

const RING_SIZE = 360;
/** On a phone, so that the newest events are in sight below it. */
const SMALL_RING_SIZE = 220;
const MINUTE_MS = 60_000;
/** How far back the scrubber goes at most. */
const MAX_SPAN_MS = 120 * MINUTE_MS;
/** Play shows a minute and a half in each second. */
const SPEED = 90;
const FRAME_MS = 100;
/** The address follows the scrubber when it rests. */
const REST_MS = 300;
const TICK_MS = 5000;

/** The end of the scrubber. It moves in steps, so that a long journal is not drawn anew each second. */
const recently = computed(() => Math.floor(live.now.value / TICK_MS) * TICK_MS);

/** What happened when, and the ring as it was. */
export function JournalPage({ snapshot }: ViewProps): JSX.Element {
  const given = address.value.choices.get('t');
  const asked = given === null ? undefined : Number(given);
  // The clock of this page can be a moment behind that of the node.
  if (asked === undefined || (asked > 0 && asked <= live.now.peek() + TICK_MS))
    return <Journal snapshot={snapshot} asked={asked && Math.floor(asked)} />;
  return (
    <Empty title="No such moment">
      <span class="mono">{given}</span> is not a past time in Unix milliseconds.{' '}
      <a class="link" href={linkTo('journal')}>
        Show the present
      </a>
    </Empty>
  );
}

function Journal({
  snapshot,
  asked,
}: ViewProps & { readonly asked: number | undefined }): JSX.Element {
  const journal = live.journal.value;
  const { choices } = address.value;
  const id = choices.get('id') ?? undefined;
  const key = choices.get('k') ?? undefined;
  const { rings } = snapshot.cluster;
  const startedAt = journal?.startedAt ?? snapshot.cluster.startedAt;
  const [chosen, choose] = useScrubbing(asked);
  const to = Math.max(recently.value, chosen ?? 0, journal?.entries[0]?.t ?? 0, startedAt);
  const from = Math.max(startedAt, Math.min(to - MAX_SPAN_MS, asked ?? to));
  const t = chosen ?? to;
  const past = usePast(chosen, snapshot);
  const ofRing = live.ringEntries.value;
  const entries = useMemo(() => {
    if (key !== undefined) return entriesOfKey(journal?.entries ?? [], key, rings);
    return id === undefined ? ofRing : ofRing.filter((entry) => isMemberOf(entry.id, id));
  }, [journal, ofRing, id, key, rings]);
  const { rest, rolling } = useMemo(() => withoutRolling(entries), [entries]);
  const lines = useMemo(() => linesOf(rest), [rest]);
  const moments = [...lines.map(timeOf), ...rolling.map((one) => one.from)].sort((a, b) => a - b);
  return (
    <section class="grid">
      <h1 class="unseen">Journal</h1>
      <div class="card">
        <div class="card-head centred">
          <h2>
            {chosen === undefined ? (
              'As it is now'
            ) : (
              <>
                As it was at <span class="mono">{clock(t)}</span> UTC
                {dayOf(t) !== dayOf(to) && ` on ${dayOf(t)}`}
              </>
            )}
          </h2>
          <Controls t={t} range={[from, to]} moments={moments} onChoose={choose} />
        </div>
        {t < startedAt && (
          <p class="small warn-text younger" role="status">
            This node started at {clock(startedAt)} and knows nothing earlier.
          </p>
        )}
        <Scrubber from={from} to={to} t={t} entries={entries} onChoose={choose} />
      </div>
      <div class="grid aside-left">
        {past.snapshot !== undefined ? (
          <Then snapshot={past.snapshot} />
        ) : past.problem?.status === 404 ? (
          <p class="card pad small" role="alert">
            <b>The ring at this moment is not known.</b> {past.problem.detail}
          </p>
        ) : (
          <Unanswered what="ring" problem={past.problem} />
        )}
        <Events lines={lines} rolling={rolling} t={t}>
          {key !== undefined && (
            <Filter>
              {rings.some((ring) => ring.key === key) ? (
                <>
                  Only what changed <span class="mono">{key}</span>, without heartbeats.
                </>
              ) : (
                <>
                  Only deletions of <span class="mono">{key}</span>. This node does not record who
                  writes it.
                </>
              )}
            </Filter>
          )}
          {key === undefined && id !== undefined && (
            <Filter>
              Only what happened to <span class="mono">{id}</span>.
            </Filter>
          )}
        </Events>
      </div>
    </section>
  );
}

/** The chosen moment; undefined: now. It moves at once, and the address follows when it rests. */
function useScrubbing(
  asked: number | undefined,
): readonly [number | undefined, (t: number | undefined) => void] {
  const [chosen, set] = useState(asked);
  useEffect(() => set(asked), [asked]);
  useEffect(() => {
    if (chosen === asked) return;
    const timer = setTimeout(() => {
      const { t: _, ...others } = Object.fromEntries(address.peek().choices);
      goTo(linkTo('journal', { ...others, t: chosen }), { replace: true });
    }, REST_MS);
    return () => clearTimeout(timer);
  }, [chosen, asked]);
  return [chosen, set];
}

interface Past {
  readonly snapshot?: Snapshot;
  readonly problem?: Problem;
}

/** The ring at an earlier moment. While the scrubber moves, the last answer stays until the next one arrives. */
function usePast(t: number | undefined, now: Snapshot): Past {
  const [past, set] = useState<Past>({});
  const wanted = useRef(t);
  const isReading = useRef<boolean>(false);
  const ring = chosenRing.value;
  // A failed request is repeated.
  const retry = past.problem === undefined ? 0 : recently.value;
  useEffect(() => {
    wanted.current = t;
    if (t === undefined) set({});
    if (t === undefined || isReading.current) return;
    const read = async (): Promise<void> => {
      isReading.current = true;
      let tokens = now.tokens;
      let at: number | undefined;
      // Only one question at a time: when its answer comes, the newest moment is asked for.
      while (wanted.current !== undefined && wanted.current !== at) {
        at = wanted.current;
        const answer: Past = await readSnapshot({ ring, at }, tokens).then(
          (snapshot) => ({ snapshot }),
          (error: unknown) => ({ problem: problemIn(error) }),
        );
        tokens = answer.snapshot?.tokens ?? tokens;
        if (wanted.current !== undefined) set(answer);
      }
      isReading.current = false;
    };
    void read();
  }, [t, ring, retry]);
  return t === undefined ? { snapshot: now } : past;
}

function dayOf(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(0, 10);
}

interface ControlsProps {
  readonly t: number;
  readonly range: readonly [from: number, to: number];
  /** When something happened, oldest first. */
  readonly moments: readonly number[];
  readonly onChoose: (t: number | undefined) => void;
}

function Controls({ t, range: [from, to], moments, onChoose }: ControlsProps): JSX.Element {
  const [isPlaying, play] = useState(false);
  const latest = useRef({ t, to });
  latest.current = { t, to };
  useEffect(() => {
    if (!isPlaying) return;
    const timer = setInterval(() => {
      const now = latest.current;
      const next = now.t + SPEED * FRAME_MS;
      if (next < now.to) return onChoose(Math.floor(next));
      onChoose(undefined);
      play(false);
    }, FRAME_MS);
    return () => clearInterval(timer);
  }, [isPlaying]);
  const before = moments.findLast((one) => one < t);
  const next = moments.find((one) => one > t);
  return (
    <div class="row">
      <button
        type="button"
        class="button square"
        aria-label="Event before"
        disabled={before === undefined}
        onClick={() => onChoose(before)}
      >
        <Icon name="before" />
      </button>
      <button
        type="button"
        class="button square"
        aria-label="Next event"
        disabled={next === undefined}
        onClick={() => onChoose(next)}
      >
        <Icon name="next" />
      </button>
      <button
        type="button"
        class="button"
        onClick={() => {
          if (!isPlaying && t >= to - MINUTE_MS) onChoose(Math.max(from, to - 16 * MINUTE_MS));
          play(!isPlaying);
        }}
      >
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button type="button" class="button" onClick={() => onChoose(undefined)}>
        Now
      </button>
    </div>
  );
}

const COUNTED: readonly (readonly [Tone, string, string])[] = [
  ['bad', 'bad-fill', 'unhealthy'],
  ['warn', 'warn-fill', 'suspected'],
  ['move', 'faint', 'joining or leaving'],
];

function Then({ snapshot }: ViewProps): JSX.Element {
  const { instances, cluster, tokens } = snapshot;
  const [box, width] = useWidth<HTMLDivElement>();
  const states = instances.map(({ id, ring }) => `${id} ${ring.state}`).join('\n');
  const drawn = useMemo(() => drawnRing(snapshot), [tokens, states, cluster.ring.rf]);
  const toneOf = useMemo(() => tonesOf(instances), [instances]);
  const words = useMemo(() => wordsOf(instances), [instances]);
  const sizeOf = (tone: Tone): number => instances.filter(({ id }) => toneOf(id) === tone).length;
  const active = sizeOf('ok');
  return (
    <div class="card pad">
      <div ref={box} class="drawing">
        {width > 0 && drawn.tracks.length > 0 && (
          <Ring
            tracks={drawn.tracks}
            size={width < RING_SIZE ? SMALL_RING_SIZE : RING_SIZE}
            label={`${active} of ${instances.length} instances were active at ${clock(cluster.now)}`}
            toneOf={toneOf}
            wordsOf={words}
          >
            <b>
              {active}
              <small> / {instances.length}</small>
            </b>
            <span>active</span>
          </Ring>
        )}
        <ul class="legend" aria-label="Colours">
          {COUNTED.map(([tone, fill, text]) => (
            <li key={tone}>
              <i class="swatch" data-fill={fill} />
              <b>{sizeOf(tone)}</b> {text}
            </li>
          ))}
        </ul>
      </div>
    </div>
  );
}

/** Says what the journal is limited to. */
function Filter({ children }: { readonly children: ComponentChildren }): JSX.Element {
  return (
    <p class="pad small mute">
      {children}{' '}
      <a class="link" href={linkTo('journal')}>
        Show all
      </a>
    </p>
  );
}

function Events({
  lines,
  rolling,
  t,
  children,
}: {
  readonly lines: readonly Line[];
  readonly rolling: readonly Rolling[];
  readonly t: number;
  /** What stands above the events. */
  readonly children: ComponentChildren;
}): JSX.Element {
  const rows = [
    ...lines.map((line) => ({ t: timeOf(line), line, run: undefined })),
    ...rolling.map((run) => ({ t: run.from, line: undefined, run })),
  ].sort((a, b) => b.t - a.t);
  const current = rows.find((row) => row.t <= t);
  return (
    <div class="card events">
      {children}
      {rows.map((row) =>
        row.run === undefined ? (
          <EventRow
            key={`${row.t} ${row.line.subject} ${row.line.predicate}`}
            line={row.line}
            href={momentLink(row.t)}
            current={row === current}
            later={row.t > t}
          />
        ) : (
          <RollingRow key={row.t} run={row.run} t={t} />
        ),
      )}
      {rows.length === 0 && <p class="pad small mute">Nothing noted since this node started.</p>}
    </div>
  );
}

function RollingRow({ run, t }: { readonly run: Rolling; readonly t: number }): JSX.Element {
  const { from, to, ids, entries } = run;
  return (
    <details>
      <summary class="event" data-later={from > t}>
        <time class="mono mute">{clock(from)}</time>
        <Icon name="move" colour="mute" />
        <span>
          <span class="name">{ids.length} instances restarted one after the other</span>
          <small>until {clock(to)}, all came back. Show each</small>
        </span>
      </summary>
      {linesOf(entries).map((line) => (
        <EventRow
          key={`${timeOf(line)} ${line.subject}`}
          line={line}
          href={momentLink(timeOf(line))}
          later={timeOf(line) > t}
        />
      ))}
    </details>
  );
}

function momentLink(t: number): string {
  const { t: _, ...others } = Object.fromEntries(address.value.choices);
  return linkTo('journal', { ...others, t });
}

function timeOf({ entries }: { readonly entries: readonly JournalEntryView[] }): number {
  return entries[0]?.t ?? 0;
}
