import type { JournalEntry } from '@ml/kv';
import type { JournalEntryView } from '../contract/schema/history.ts';

/** The coarse states of members and instances. */
const CONDITIONS: Readonly<Record<string, JournalEntryView['state']>> = {
  alive: 'ok',
  ACTIVE: 'ok',
  suspect: 'suspected',
  UNHEALTHY: 'unhealthy',
  PENDING: 'moving',
  JOINING: 'moving',
  LEAVING: 'moving',
  dead: 'gone',
  left: 'gone',
  LEFT: 'gone',
};

/** A suspicion that is not over. */
interface Suspicion {
  readonly sinceUnixMs: number;
  readonly confirmedBy: string[];
}

/**
 * Entries of the journal as the API shows them, each with context from earlier ones.
 * @param entries newest first, and so is the answer.
 */
export function journalViews(entries: readonly JournalEntry[]): readonly JournalEntryView[] {
  const suspicions = new Map<string, Suspicion>();
  return entries
    .toReversed()
    .map((entry) => {
      const { unixMs, kind, subject, ring, by, text, state } = entry;
      const suspicion = suspicions.get(subject);
      if (kind === 'suspected') suspicions.set(subject, { sinceUnixMs: unixMs, confirmedBy: [] });
      if (kind === 'confirmed' && by !== undefined) suspicion?.confirmedBy.push(by);
      const isOver = suspicion !== undefined && ['refuted', 'died', 'left'].includes(kind);
      if (isOver) suspicions.delete(subject);
      return {
        t: unixMs,
        kind,
        id: subject,
        ring,
        by,
        text,
        ...(isOver && {
          confirmedBy: suspicion.confirmedBy,
          note: `${((unixMs - suspicion.sinceUnixMs) / 1000).toFixed(1)} s after the suspicion`,
        }),
        ...(state !== undefined && { state: CONDITIONS[state] }),
      };
    })
    .reverse();
}
