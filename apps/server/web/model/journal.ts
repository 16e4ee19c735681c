import { duration } from '../../src/contract/format.ts';
import type { RingSummary } from '../../src/contract/schema/cluster.ts';
import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import { withoutSuffix } from '../../src/member/member-name.ts';
import { compareNames, nextName } from '../../src/verdicts/plan/names.ts';
import type { Tone } from './condition.ts';

/** One line of the journal: an entry, or the same event for several instances. */
export interface Line {
  /** The newest first. */
  readonly entries: readonly JournalEntryView[];
  readonly subject: string;
  readonly predicate: string;
  /** Who did it or said so. */
  readonly by: string | undefined;
  readonly note: string;
}

/** The same thing within this time is one line. */
const SAME_MS = 10_000;
/** Restarts one after the other are one line if no longer than this lies between two of them. */
const ROLLING_MS = 5 * 60_000;
/** A restart of fewer instances is not a rolling one. */
const MIN_ROLLING = 3;

/** More names than this do not help anybody. */
const MAX_NAMES = 8;

const PREDICATES: Readonly<Record<string, string>> = {
  joined: 'joined the cluster',
  suspected: 'suspected',
  confirmed: 'suspected too',
  refuted: 'refuted the suspicion',
  accused: 'refuted a false suspicion',
  died: 'declared dead',
  left: 'left the cluster',
  instanceJoined: 'joined the ring',
  instanceChanged: 'changed state',
  instanceUnhealthy: 'unhealthy in the ring',
  instanceHealthy: 'healthy again',
  instanceLeft: 'left the ring',
  instanceDropped: 'dropped from the ring while down',
  instanceForgotten: 'forgotten',
  keyDeleted: 'deleted',
};

const TONES: Readonly<Record<string, Tone>> = {
  suspected: 'warn',
  confirmed: 'warn',
  refuted: 'ok',
  died: 'bad',
  unreachable: 'bad',
  conflicted: 'bad',
  instanceUnhealthy: 'bad',
  instanceDropped: 'bad',
  instanceMissing: 'bad',
  instanceHealthy: 'ok',
  verdictFail: 'bad',
  verdictUnknown: 'warn',
  verdictWork: 'ok',
};

/** How much an entry matters. */
export function toneOfEntry({ kind }: JournalEntryView): Tone {
  return TONES[kind] ?? 'move';
}

/** A change of verdict without its reason, for a page that gives that already. */
export function withoutReason(entry: JournalEntryView): JournalEntryView {
  return entry.kind.startsWith('verdict')
    ? { ...entry, text: entry.text.replace(/, because .*/, '.') }
    : entry;
}

/** What changed a key of the store: its deletions and, if it is a ring, what its instances did beside heartbeats. */
export function entriesOfKey(
  entries: readonly JournalEntryView[],
  key: string,
  rings: readonly Pick<RingSummary, 'name' | 'key'>[],
): readonly JournalEntryView[] {
  const ring = rings.find((one) => one.key === key);
  return entries.filter((entry) =>
    entry.ring === undefined
      ? entry.kind === 'keyDeleted' && entry.id === key
      : entry.ring === ring?.name,
  );
}

/** The journal as lines, the newest first. @param entries the newest first. */
export function linesOf(entries: readonly JournalEntryView[]): readonly Line[] {
  const groups: Group[] = [];
  // Each confirmation is shown in the entry that ends the suspicion.
  for (const entry of entries.filter(({ kind }) => kind !== 'confirmed')) {
    const group = groups.findLast((one) => isSame(one, entry));
    if (group === undefined) groups.push([entry]);
    else group.push(entry);
  }
  return groups.map(lineOf);
}

type Group = [JournalEntryView, ...JournalEntryView[]];

function isSame(group: Group, entry: JournalEntryView): boolean {
  const last = group.at(-1);
  if (last === undefined || last.t - entry.t > SAME_MS) return false;
  if (predicateOf(entry) === undefined || predicateOf(last) === undefined) return false;
  return last.kind === entry.kind && last.ring === entry.ring && last.state === entry.state;
}

/** What happened, in words that follow the subject. Rare things have a sentence of their own instead. */
function predicateOf({ id, kind, state }: JournalEntryView): string | undefined {
  if (id === '') return undefined;
  return kind === 'instanceChanged' && state === 'ok' ? 'became active' : PREDICATES[kind];
}

function lineOf(entries: Group): Line {
  const [newest] = entries;
  const predicate = predicateOf(newest);
  if (predicate === undefined) {
    return { entries, subject: '', predicate: newest.text, by: undefined, note: newest.note ?? '' };
  }
  const ids = [...new Set(entries.map(({ id }) => id))];
  const isOne = ids.length === 1;
  const [by, ...others] = new Set(entries.map((entry) => entry.by));
  const notes = [
    isOne ? '' : rangeOf(ids),
    common(entries, ({ note = '' }) => note),
    common(entries, ({ confirmedBy = [] }) =>
      confirmedBy.length > 0 ? `confirmed by ${confirmedBy.join(', ')}` : '',
    ),
    isOne && newest.kind === 'instanceChanged' ? newest.text : '',
  ];
  return {
    entries,
    subject: isOne ? newest.id : `${ids.length} ${pluralOf(newest)}`,
    predicate,
    by: others.length > 0 || by === newest.id ? undefined : by,
    note: notes.filter((note) => note !== '').join(', '),
  };
}

/** Not every member has an instance in a ring: an observer has none. */
function pluralOf({ kind }: JournalEntryView): string {
  if (kind === 'keyDeleted') return 'keys';
  return kind.startsWith('instance') ? 'instances' : 'members';
}

/** What is the same for all entries; otherwise nothing. */
function common(entries: Group, textOf: (entry: JournalEntryView) => string): string {
  const text = textOf(entries[0]);
  return entries.every((entry) => textOf(entry) === text) ? text : '';
}

/** Names in short: `ingester-1, ingester-40 to 45`. */
export function rangeOf(ids: readonly string[]): string {
  const runs: string[][] = [];
  for (const id of ids.toSorted(compareNames)) {
    const run = runs.at(-1);
    if (run !== undefined && nextName(run) === id) run.push(id);
    else runs.push([id]);
  }
  const parts = runs.flatMap((run) =>
    run.length < 3 ? run : [`${run[0]} to ${run.at(-1)?.replace(/^.*\D(?=\d)/, '')}`],
  );
  const shown = parts.slice(0, MAX_NAMES).join(', ');
  return parts.length > MAX_NAMES ? `${shown} and more` : shown;
}

/** A rolling restart: instances that went and came back one after the other. */
export interface Rolling {
  readonly from: number;
  readonly to: number;
  readonly ids: readonly string[];
  readonly entries: readonly JournalEntryView[];
}

/**
 * Takes rolling restarts out of the journal, since each gives many entries and none of them matters alone.
 * @param entries the newest first.
 */
export function withoutRolling(entries: readonly JournalEntryView[]): {
  readonly rest: readonly JournalEntryView[];
  readonly rolling: readonly Rolling[];
} {
  const restarts = restartsOf(entries);
  const runs: Restart[][] = [];
  for (const restart of restarts) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    const isNext =
      last !== undefined &&
      restart.from - last.to <= ROLLING_MS &&
      restart.failuresBefore === last.failuresBefore;
    // A rollout restarts each instance once.
    if (isNext && run?.every(({ id }) => id !== restart.id)) run.push(restart);
    else runs.push([restart]);
  }
  const rolling = runs
    .filter((run) => run.length >= MIN_ROLLING)
    .map((run) => ({
      from: run[0]?.from ?? 0,
      to: Math.max(...run.map(({ to }) => to)),
      ids: run.map(({ id }) => id),
      entries: run.flatMap((restart) => restart.entries).sort((a, b) => b.t - a.t),
    }));
  const taken = new Set(rolling.flatMap((one) => one.entries));
  return { rest: entries.filter((entry) => !taken.has(entry)), rolling };
}

interface Restart {
  readonly id: string;
  readonly from: number;
  readonly to: number;
  /** How many entries before it tell of a failure. */
  readonly failuresBefore: number;
  readonly entries: readonly JournalEntryView[];
}

/** From leaving to healthy again, while nothing in the cluster fails. Oldest first. */
function restartsOf(entries: readonly JournalEntryView[]): readonly Restart[] {
  const open = new Map<string, JournalEntryView[]>();
  const done: Restart[] = [];
  const failingPaths = new Set<string>();
  let failuresBefore = 0;
  for (const entry of entries.toReversed()) {
    const { t, kind, state, ring } = entry;
    const id = withoutSuffix(entry.id);
    const known = open.get(id);
    if (kind === 'verdictFail') failingPaths.add(id);
    else if (kind.startsWith('verdict')) failingPaths.delete(id);
    if (TONES[kind] === 'bad' || failingPaths.size > 0) {
      failuresBefore += 1;
      open.clear();
    } else if (TONES[kind] === 'warn') open.delete(id);
    else if (known === undefined) {
      if (state === 'moving' || state === 'gone') open.set(id, [entry]);
    } else {
      known.push(entry);
      // The member comes back before its instance does.
      const isBack = state === 'ok' && (ring !== undefined || known[0]?.ring === undefined);
      if (!isBack) continue;
      open.delete(id);
      // The first start is no restart.
      const [{ t: from, kind: begin } = entry] = known;
      if (begin !== 'instanceJoined')
        done.push({ id, from, to: t, failuresBefore, entries: known });
    }
  }
  return done.sort((a, b) => a.from - b.from);
}

/** How many members or instances were unhealthy from a given time. */
export interface Trouble {
  readonly t: number;
  /** Unhealthy or gone. */
  readonly bad: number;
  /** All that were not active, the unhealthy ones included. */
  readonly notActive: number;
}

/** The journal as a curve. @param entries the newest first. */
export function troubleOver(entries: readonly JournalEntryView[]): readonly Trouble[] {
  const states = new Map<string, JournalEntryView['state']>();
  const curve: Trouble[] = [];
  for (const { t, id: name, kind, state } of entries.toReversed()) {
    if (state === undefined) continue;
    const id = withoutSuffix(name);
    // A graceful leave or a forget does not count as unhealthy.
    const isOver: boolean =
      state === 'ok' ||
      ['left', 'instanceLeft', 'instanceSettled', 'instanceForgotten'].includes(kind);
    if (isOver) states.delete(id);
    else states.set(id, state);
    const bad = [...states.values()].filter((one) => one === 'unhealthy' || one === 'gone').length;
    curve.push({ t, bad, notActive: states.size });
  }
  return curve;
}

/** What the entry that ends an incident records about it. */
const TROUBLES: Readonly<Record<string, (id: string) => string>> = {
  died: (id) => `the death of ${id}`,
  refuted: (id) => `a suspicion of ${id}, which it refuted,`,
  instanceHealthy: (id) => `${id}, which recovered`,
};

/** The last resolved incident, in a sentence. @param entries the newest first. */
export function lastTrouble(entries: readonly JournalEntryView[], now: number): string {
  for (const { kind, id, t, state } of entries) {
    // The entry of a process that its instance has outlived has no state.
    const who = kind === 'died' && state === undefined ? `an earlier process of ${id}` : id;
    const what = TROUBLES[kind]?.(who);
    if (what !== undefined) return `The last incident was ${what} ${duration(now - t)} ago.`;
  }
  return 'This node has seen no incident since it started.';
}
