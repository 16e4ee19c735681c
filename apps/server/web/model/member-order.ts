import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { compareNames } from '../../src/verdicts/plan/names.ts';
import { conditionOf, toneOf } from './condition.ts';

const COLUMNS = ['id', 'state', 'since', 'holds', 'heartbeat', 'gossip', 'addr'] as const;

/** What a table of instances can be sorted by. */
export type Column = (typeof COLUMNS)[number];

export function isColumn(text: string): text is Column {
  return COLUMNS.some((column) => column === text);
}

const TONES = ['bad', 'warn', 'move', 'ok'] as const;

/** Sorts instances. Those that are equal stay in the order of their names. */
export function sortMembers(
  instances: readonly InstanceView[],
  {
    column,
    isDown,
    heartbeatOf,
    entries,
  }: {
    readonly column: Column;
    /** From the greatest to the smallest. */
    readonly isDown: boolean;
    readonly heartbeatOf: (instance: InstanceView) => number;
    /** Of the journal, the newest first. */
    readonly entries: readonly JournalEntryView[];
  },
): readonly InstanceView[] {
  const compare = {
    id: (a, b) => compareNames(a.id, b.id),
    state: (a, b) => TONES.indexOf(toneOf(a)) - TONES.indexOf(toneOf(b)),
    since: (a, b) => sinceOf(a, entries) - sinceOf(b, entries),
    holds: (a, b) => a.holds - b.holds,
    // The table shows ages: the oldest heartbeat is the greatest.
    heartbeat: (a, b) => heartbeatOf(b) - heartbeatOf(a),
    gossip: (a, b) => compareNames(a.gossip?.state ?? '', b.gossip?.state ?? ''),
    addr: (a, b) => compareNames(a.addr, b.addr),
  } satisfies Readonly<Record<Column, (a: InstanceView, b: InstanceView) => number>>;
  const sign = isDown ? -1 : 1;
  return instances.toSorted((a, b) => sign * compare[column](a, b) || compareNames(a.id, b.id));
}

/**
 * When an instance got into its present condition, in Unix milliseconds; 0 if that is not known.
 * @param entries of the journal, the newest first.
 */
export function sinceOf(
  instance: Pick<InstanceView, 'id' | 'ring' | 'gossip'>,
  entries: readonly JournalEntryView[],
): number {
  const { id, gossip, ring } = instance;
  const condition = conditionOf(instance);
  switch (condition) {
    case 'gone':
      // Gossip declares a crashed member dead much later.
      return (gossip?.state === 'left' && gossip.since) || ring.heartbeat;
    case 'suspected':
      return gossip?.since ?? ring.heartbeat;
    case 'silent':
    case 'crashed':
    case 'left':
      return ring.heartbeat;
    case 'moving':
      return entries.find((entry) => entry.id === id && entry.state === 'moving')?.t ?? 0;
    case 'active':
      return ring.registered;
    default:
      return condition satisfies never;
  }
}
