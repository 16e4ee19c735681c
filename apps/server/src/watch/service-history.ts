import type { Survey } from '@ml/cluster/internal';
import { BoundedMap } from '@ml/runtime/internal';
import { successorsOf } from './succession.ts';

/** As many as one survey asks, and as many again that have gone. */
const MAX_PROCESSES = 4000;

/** A present or former member of a service. */
export interface Process {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly startedUnixMs: number;
  readonly lastSeenUnixMs: number;
  /**
   * `silent`: others list it, but it gives no report. `left`: it has left gracefully. `lost`: it has gone in any other way.
   */
  readonly state: 'present' | 'silent' | 'left' | 'lost';
}

/** The processes of a `joinCluster` cluster over time, from the members' own records and from earlier surveys. */
export class ServiceHistory {
  readonly #processes = new BoundedMap<string, Process>(MAX_PROCESSES);
  readonly #dismissed: Set<string>;

  /** @param dismissed the ids of members that do not count as missing, unless they report again */
  constructor(dismissed: readonly string[] = []) {
    this.#dismissed = new Set(dismissed);
  }

  /** The members that went without leaving, and have not returned, been replaced or been dismissed. The earliest first. */
  get missing(): readonly Process[] {
    const all = [...this.#processes.values()];
    const unmatched = new Set(all.toSorted((a, b) => a.startedUnixMs - b.startedUnixMs));
    const hasRestarted = (gone: Process): boolean =>
      [...unmatched].some((next) => isRestart(next, gone) && unmatched.delete(next));
    const ends = all
      .filter(hasGone)
      .sort((a, b) => b.lastSeenUnixMs - a.lastSeenUnixMs)
      .filter(
        (gone) => !hasRestarted(gone) && !(gone.state === 'lost' && this.#dismissed.has(gone.id)),
      )
      .map((gone) => ({
        endedUnixMs: gone.lastSeenUnixMs,
        isGraceful: gone.state === 'left',
        ...gone,
      }));
    const successors = successorsOf(ends, [...unmatched]);
    return ends.filter((end) => !end.isGraceful && !successors.has(end)).reverse();
  }

  /** Whether any member has or had this address. */
  knows(address: string): boolean {
    return [...this.#processes.values()].some((one) => one.address === address);
  }

  /** Stops waiting for a missing member. Returns false if no such member is missing. */
  dismiss(id: string): boolean {
    const isMissing = this.missing.some((one) => one.id === id);
    if (isMissing) this.#dismissed.add(id);
    return isMissing;
  }

  see({ reports }: Survey, unixMs: number): void {
    // A survey without an answer may only show that this machine is cut off.
    if (reports.length === 0) return;
    const listed = new Map(reports.flatMap(({ members }) => members).map((one) => [one.id, one]));
    const upMs = new Map(reports.map(({ id, history }) => [id, history?.upMs]));
    for (const { id, name, address } of listed.values()) {
      const known = this.#processes.get(id);
      // A member that gives no report has an unknown start, and replaces nobody.
      const startedUnixMs = known?.startedUnixMs || unixMs - (upMs.get(id) ?? unixMs);
      const state = upMs.has(id) ? 'present' : 'silent';
      if (state === 'present') this.#dismissed.delete(id);
      const lastSeenUnixMs = state === 'silent' && known ? known.lastSeenUnixMs : unixMs;
      this.#processes.set(id, { id, name, address, startedUnixMs, lastSeenUnixMs, state });
    }
    // Only the members' records tell a crash from a leave, and members of 0.11 keep none.
    const isRecorded = reports.every(({ history }) => history !== undefined);
    const vanished = new Map<string, Process>();
    for (const [id, process] of [...this.#processes]) {
      if (hasGone(process) || listed.has(id)) continue;
      vanished.set(id, process);
      this.#processes.set(id, { ...process, state: isRecorded ? 'lost' : 'left' });
    }
    // The oldest witness first: to a younger one, all earlier members joined when it did.
    const witnesses = reports
      .flatMap(({ history }) => history ?? [])
      .sort((a, b) => b.upMs - a.upMs);
    for (const departure of witnesses.flatMap(({ departures }) => departures)) {
      const { id, name, address, hasLeft, joinedAgoMs, goneAgoMs } = departure;
      const known = this.#processes.get(id);
      if (listed.has(id)) continue;
      // One witness of a graceful leave is enough.
      if (known !== undefined && !hasLeft && !vanished.has(id)) continue;
      // The others give up on a member that hangs much later, and its replacement may have started by then.
      const silentUnixMs = vanished.get(id)?.state === 'silent' ? known?.lastSeenUnixMs : undefined;
      vanished.delete(id);
      this.#processes.set(id, {
        id,
        name,
        address,
        startedUnixMs: known?.startedUnixMs || unixMs - joinedAgoMs,
        lastSeenUnixMs: silentUnixMs ?? unixMs - goneAgoMs,
        state: hasLeft ? 'left' : 'lost',
      });
    }
  }
}

function hasGone({ state }: Process): boolean {
  return state === 'left' || state === 'lost';
}

/** Whether a process has taken another's place. At the same address it may start before the others notice the end. */
function isRestart(next: Process, gone: Process): boolean {
  if (next.startedUnixMs <= gone.startedUnixMs) return false;
  if (next.address === gone.address) return true;
  return next.name === gone.name && next.startedUnixMs > gone.lastSeenUnixMs;
}
