import { batch, computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import type { Problem } from '../../src/contract/schema/common.ts';
import type { EventData } from '../../src/contract/schema/events.ts';
import type { JournalView } from '../../src/contract/schema/history.ts';
import { chosenRing } from '../address.ts';
import { isSideRing } from '../model/paths.ts';
import { isNoAnswer, problemIn, read, urlOf } from './api.ts';
import { readSnapshot, type Snapshot } from './snapshot.ts';
import { readStream } from './stream.ts';

/** After this time without a word from the node the page says so. */
const SILENCE_MS = 5000;
const RETRY_MS = 2000;
/** The journal keeps no more entries than this one, so that a page that stays open for days does not grow. */
const MAX_ENTRIES = 2000;

const snapshot = signal<Snapshot | undefined>(undefined);
/** What was chosen when {@link snapshot} was read. */
const readFor = signal<{ readonly ring: string | undefined } | undefined>(undefined);
const isChosen = computed(
  () => readFor.value !== undefined && readFor.value.ring === chosenRing.value,
);
const ringName = computed(() => snapshot.value?.cluster.ring.name);
const isSide = computed(() => snapshot.value !== undefined && isSideRing(snapshot.value.cluster));
const journal = signal<JournalView | undefined>(undefined);
const problem = signal<Problem | undefined>(undefined);
const beats = signal<readonly string[]>([]);
const clock = signal({ now: Date.now(), heardAt: Date.now() });

/** What the node said last, and what its stream of events changed since. */
export const live: {
  /** The chosen ring now; undefined until the first answer. */
  readonly snapshot: ReadonlySignal<Snapshot | undefined>;
  /** False while {@link snapshot} is still that of the ring chosen before. */
  readonly isChosen: ReadonlySignal<boolean>;
  readonly journal: ReadonlySignal<JournalView | undefined>;
  /** The journal without the events of other rings, and on a side ring without verdicts; the newest first. */
  readonly ringEntries: ReadonlySignal<JournalView['entries']>;
  /** Why the node cannot answer at all, for example because it knows no such ring. */
  readonly problem: ReadonlySignal<Problem | undefined>;
  /** The instances whose heartbeats arrived within the last second. */
  readonly beats: ReadonlySignal<readonly string[]>;
  /** The clock of the node in Unix milliseconds. Moves once a second. */
  readonly now: ReadonlySignal<number>;
  /** When the node said something for the last time, if it is silent for too long. */
  readonly silentSince: ReadonlySignal<number | undefined>;
} = {
  snapshot,
  isChosen,
  journal,
  ringEntries: computed(() =>
    (journal.value?.entries ?? []).filter(
      ({ kind, ring = ringName.value }) =>
        ring === ringName.value && !(isSide.value && kind.startsWith('verdict')),
    ),
  ),
  problem,
  beats,
  now: computed(() => clock.value.now),
  silentSince: computed(() => {
    const { now, heardAt } = clock.value;
    return now - heardAt > SILENCE_MS ? heardAt : undefined;
  }),
};

/** When the last heartbeat of each instance arrived, according to the event stream. */
const heartbeats = new Map<string, number>();

/** The last heartbeat of an instance in Unix milliseconds. */
export function heartbeatOf(instance: {
  readonly id: string;
  readonly ring: { readonly heartbeat: number };
}): number {
  return Math.max(instance.ring.heartbeat, heartbeats.get(instance.id) ?? 0);
}

type Change = (now: Snapshot) => Snapshot;

/** What events have changed since the current read began. Its answer may be older than they are. */
let changedDuringRead: Change[] | undefined;

/** By how much the clock of the node is ahead of ours. */
let aheadMs = 0;

/** Reads the chosen ring and keeps it fresh for as long as the page is open. */
export function follow(): void {
  setInterval(() => {
    clock.value = { ...clock.value, now: Date.now() + aheadMs };
  }, 1000);
  effect(() => {
    const ring = chosenRing.value;
    const stop = new AbortController();
    heartbeats.clear();
    problem.value = undefined;
    followRing(ring, stop.signal);
    return () => stop.abort();
  });
}

function followRing(ring: string | undefined, signal: AbortSignal): void {
  // One read at a time, or an older answer could replace a newer one.
  let reading = Promise.resolve();
  let isQueued = false;
  const readAll = (): void => {
    if (isQueued || signal.aborted) return;
    isQueued = true;
    reading = reading.then(async () => {
      isQueued = false;
      await readEverything(ring, signal, readAll);
    });
  };
  // What was missed before a stream opens is read anew.
  const handlers: Record<string, (text: string) => void> = { open: readAll };
  const on = <K extends keyof EventData>(name: K, apply: (data: EventData[K]) => void): void => {
    handlers[name] = (text) =>
      batch(() => {
        heard();
        apply(JSON.parse(text));
      });
  };
  readAll();
  on('missed', readAll);
  on('topology', readAll);
  on('heartbeat', ({ t, ids }) => {
    heard(t);
    for (const id of ids) heartbeats.set(id, t);
    beats.value = ids;
  });
  on('cluster', (cluster) => change((now) => ({ ...now, cluster })));
  on('instance', (instance) =>
    change((now) => ({
      ...now,
      instances: now.instances.map((one) => (one.id === instance.id ? instance : one)),
    })),
  );
  on('journal', (entry) => {
    const known = journal.value;
    if (known === undefined) return;
    journal.value = { ...known, entries: [entry, ...known.entries.slice(0, MAX_ENTRIES - 1)] };
  });
  readStream({ url: urlOf('events', { ring }) }, handlers, signal);
}

async function readEverything(
  ring: string | undefined,
  signal: AbortSignal,
  retry: () => void,
): Promise<void> {
  if (signal.aborted) return;
  const changes: Change[] = [];
  changedDuringRead = changes;
  try {
    const [now, story] = await Promise.all([
      // Two rings can have tokens of the same version.
      readSnapshot({ ring }, isChosen.peek() ? snapshot.peek()?.tokens : undefined, signal),
      read<JournalView>('journal', { limit: MAX_ENTRIES }, signal),
    ]);
    if (signal.aborted) return;
    batch(() => {
      heard(now.cluster.now);
      readFor.value = { ring };
      snapshot.value = changes.reduce((before, next) => next(before), now);
      journal.value = story;
      problem.value = undefined;
    });
  } catch (error) {
    if (signal.aborted) return;
    // While the node is silent, its last state stays, and the bar at the top says so.
    const reason = problemIn(error);
    if (!(isNoAnswer(reason) && isChosen.peek())) problem.value = reason;
    setTimeout(retry, RETRY_MS);
  } finally {
    if (changedDuringRead === changes) changedDuringRead = undefined;
  }
}

function change(next: Change): void {
  changedDuringRead?.push(next);
  if (snapshot.value !== undefined && isChosen.value) snapshot.value = next(snapshot.value);
}

/** @param nodeNow what the clock of the node says. */
function heard(nodeNow?: number): void {
  if (nodeNow !== undefined) aheadMs = nodeNow - Date.now();
  const now = Date.now() + aheadMs;
  clock.value = { now, heardAt: now };
}
