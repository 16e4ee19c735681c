import type { MemberEvent } from '@ml/gossip';
import { assertNever } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { KvEvent } from '../options.ts';

/** Something that happened in the cluster, as this member saw it. */
export interface JournalEntry {
  /** By the clock of this member. */
  readonly unixMs: number;
  /**
   * The type of a member event, `died` for example, or `keyDeleted`, `instanceJoined`, `instanceChanged`, `instanceLeft`
   * or `instanceForgotten`.
   */
  readonly kind: string;
  /** Name of the member, instance or key that it happened to. */
  readonly subject: string;
  /** What happened, in one sentence. */
  readonly text: string;
  /** Who caused or reported it: a member, or a client's address. Undefined if unknown. */
  readonly by?: string | undefined;
  /** Name of the ring, if it happened to an instance of one. */
  readonly ring?: string;
  /** The state of the member or instance from then on: `dead` or `LEAVING`, for example. */
  readonly state?: string;
}

/** Which entries to read. */
export interface JournalQuery {
  /** Only entries from this time on. Default: all. */
  readonly sinceUnixMs?: number | undefined;
  /** Only entries up to this time. Default: all. */
  readonly untilUnixMs?: number | undefined;
  /** The maximum number of entries. Default: all. */
  readonly limit?: number | undefined;
}

const MAX_ENTRIES = 2000;

/** Recent events, in memory. It keeps the newest 2000 entries. */
export class Journal {
  readonly #entries: JournalEntry[] = [];
  #added = 0;

  /** How many entries were ever added. A reader that remembers this number knows later how many are new. */
  get added(): number {
    return this.#added;
  }

  add(entry: JournalEntry): void {
    this.#added++;
    if (this.#entries.length >= MAX_ENTRIES) this.#entries.shift();
    this.#entries.push(entry);
  }

  /** The newest entry first. */
  entries(query: JournalQuery = {}): readonly JournalEntry[] {
    const { sinceUnixMs = 0, untilUnixMs = Number.POSITIVE_INFINITY, limit = MAX_ENTRIES } = query;
    return this.#entries
      .filter(({ unixMs }) => unixMs >= sinceUnixMs && unixMs <= untilUnixMs)
      .reverse()
      .slice(0, limit);
  }
}

/** The entry for an event of gossip. */
export function entryOf(event: KvEvent, unixMs: number): JournalEntry {
  const { type: kind } = event;
  if (event.type !== 'rejoined') {
    return {
      unixMs,
      kind,
      subject: subjectOf(event),
      text: sentenceOf(event),
      by: sourceOf(event),
      ...('member' in event && { state: event.member.state }),
    };
  }
  const { addresses, reached } = event;
  const text = `${reached} of ${addresses.length} missing addresses answered when they were joined again`;
  return { unixMs, kind, subject: addresses.join(', '), text };
}

/** The entry for a deleted key. `by` is the member that deleted it, if that is known. */
export function deletionEntry(key: string, by: string | undefined, unixMs: number): JournalEntry {
  return { unixMs, kind: 'keyDeleted', subject: key, text: `key ${key} was deleted`, by };
}

function subjectOf(event: MemberEvent): string {
  if ('member' in event) return event.member.name;
  return event.type === 'conflicted' ? event.existing.name : '';
}

function sourceOf(event: MemberEvent): string | undefined {
  switch (event.type) {
    case 'suspected':
    case 'confirmed':
    case 'died':
      return event.by;
    case 'accused':
      return event.accusation.by;
    case 'refuted':
    case 'left':
      return event.member.name;
    default:
      return undefined;
  }
}

function sentenceOf(event: MemberEvent): string {
  const subject = subjectOf(event);
  switch (event.type) {
    case 'joined':
      return `${subject} joined the cluster at ${formatAddress(event.member.address)}`;
    case 'updated':
      return `${subject} has new metadata`;
    case 'suspected':
      return event.reason === 'noAnswer'
        ? `${subject} answered no ping and is suspected`
        : `${subject} is suspected because another member accuses it`;
    case 'confirmed':
      return `${subject} is accused by one more member`;
    case 'refuted':
      return `${subject} said that it is alive`;
    case 'died':
      return event.by === undefined
        ? `${subject} did not say in time that it is alive, and counts as dead`
        : `${subject} was declared dead by ${event.by}`;
    case 'left':
      return `${subject} left the cluster`;
    case 'reclaimed':
      return `${subject} is at ${formatAddress(event.member.address)} now; the one at ${formatAddress(event.previous.address)} is gone`;
    case 'conflicted':
      return `two members are called ${subject}: at ${formatAddress(event.existing.address)} and at ${formatAddress(event.other.address)}`;
    case 'accused':
      return `another member took ${subject} for ${event.accusation.claim}, and ${subject} refuted it`;
    case 'unreachable':
      return `no other member can reach ${subject} at ${formatAddress(event.member.address)}`;
    case 'dropped':
      return `${event.count} events were missed`;
    default:
      return assertNever(event);
  }
}
