import type { JournalEntry } from '@ml/kv/internal';
import type { JournalEntryView } from '../../contract/schema/history.ts';
import type { InstanceNames } from '../../watch/instance-names.ts';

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
export function journalViews(
  entries: readonly JournalEntry[],
  names: Pick<InstanceNames, 'of'>,
): readonly JournalEntryView[] {
  const steps = [suspicionStep(), processStep(names), removalStep()];
  return entries
    .toReversed()
    .map((entry) => steps.reduce((view, step) => step(view), viewOf(entry)))
    .reverse();
}

/** Adds context to one entry after the other, the oldest first. */
type Step = (view: JournalEntryView) => JournalEntryView;

function viewOf({ unixMs, kind, subject, ring, by, text, state }: JournalEntry): JournalEntryView {
  return { t: unixMs, kind, id: subject, ring, by, text, state: CONDITIONS[state ?? ''] };
}

/** Gives the end of a suspicion its length and its confirmations. */
function suspicionStep(): Step {
  const suspicions = new Map<string, Suspicion>();
  return (view) => {
    const { t, kind, id, by } = view;
    const suspicion = suspicions.get(id);
    if (kind === 'suspected') suspicions.set(id, { sinceUnixMs: t, confirmedBy: [] });
    if (kind === 'confirmed' && by !== undefined) suspicion?.confirmedBy.push(by);
    if (suspicion === undefined || !['refuted', 'died', 'left'].includes(kind)) return view;
    suspicions.delete(id);
    const note = `${((t - suspicion.sinceUnixMs) / 1000).toFixed(1)} s after the suspicion`;
    return { ...view, confirmedBy: suspicion.confirmedBy, note };
  };
}

/** Names members by their instances. The end of a process says nothing about an instance that has restarted since. */
function processStep(names: Pick<InstanceNames, 'of'>): Step {
  const newestMembers = new Map<string, string>();
  const known = new Set<string>();
  return (view) => {
    const { kind, id: member, ring, by, confirmedBy, text } = view;
    if (ring !== undefined || kind === 'keyDeleted') return view;
    const id = names.of(member);
    // A member that thaws can announce a process that has ended meanwhile.
    if (kind === 'joined' && !known.has(member)) newestMembers.set(id, member);
    known.add(member);
    const isFormer = (newestMembers.get(id) ?? member) !== member;
    const reporter = by && names.of(by);
    return {
      ...view,
      id,
      by: reporter,
      confirmedBy: confirmedBy?.map((name) => names.of(name)),
      text: text.replaceAll(member, () => id).replaceAll(by ?? '', () => reporter ?? ''),
      ...(isFormer && { state: undefined, note: 'its previous process' }),
    };
  };
}

/** A ring records the removal of a silent instance like a graceful leave. This tells the two apart. */
function removalStep(): Step {
  const silent = new Set<string>();
  return (view) => {
    const { kind, id, ring } = view;
    if (ring === undefined) return view;
    const key = JSON.stringify([ring, id]);
    const wasSilent = silent.delete(key);
    if (kind === 'instanceUnhealthy') silent.add(key);
    if (kind !== 'instanceLeft' || !wasSilent) return view;
    const text = `instance ${id} was dropped from ring ${ring} while it sent no heartbeats`;
    return { ...view, kind: 'instanceDropped', text };
  };
}
