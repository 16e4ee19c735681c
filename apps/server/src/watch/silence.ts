import type { JournalEntry } from '@ml/kv/internal';
import type { Settlement } from './departures.ts';
import type { RingWatch } from './ring-watch.ts';

/** Instances whose silence gets an entry of its own in the journal; the others share one. */
const MAX_SINGLE = 20;

/** Whose heartbeats stopped or resumed, given the silent instances before and now. */
export function silenceEntries(
  ring: RingWatch,
  before: ReadonlySet<string>,
  silent: ReadonlySet<string>,
  unixMs: number,
): readonly JournalEntry[] {
  const { name } = ring;
  const { inspection } = ring.now(unixMs);
  const note = (kind: string, id: string, what: string, state: string): JournalEntry => {
    const text = `instance ${id} of ring ${name} ${what}`;
    return { unixMs, kind, subject: id, text, ring: name, state };
  };
  const entries = [
    ...[...silent]
      .filter((id) => !before.has(id))
      .map((id) => note('instanceUnhealthy', id, 'sends no heartbeats any more', 'UNHEALTHY')),
    ...[...before].flatMap((id) => {
      const instance = silent.has(id) ? undefined : inspection.desc.get(id);
      if (instance === undefined) return [];
      return [note('instanceHealthy', id, 'sends heartbeats again', instance.state)];
    }),
  ];
  const rest = entries.length - MAX_SINGLE;
  if (rest <= 0) return entries;
  const text = `${rest} more instances of ring ${name} fell silent or came back`;
  return [
    ...entries.slice(0, MAX_SINGLE),
    { unixMs, kind: 'instanceUnhealthy', subject: '', text, ring: name },
  ];
}

/** Says that a crashed instance is no longer missing, or that it is missing again. */
export function settlementEntry(
  ring: string,
  settlement: Settlement,
  unixMs: number,
): JournalEntry {
  const { id } = settlement;
  const common = { unixMs, subject: id, ring, state: 'LEFT' };
  if (settlement.type === 'reopened') {
    const text = `${id} is missing again: the new instance has replaced one that left`;
    return { kind: 'instanceMissing', text, ...common };
  }
  const why =
    settlement.type === 'forgotten'
      ? 'it was forgotten'
      : `${settlement.successor} has replaced it`;
  return { kind: 'instanceSettled', text: `${id} is no longer missing: ${why}`, ...common };
}
