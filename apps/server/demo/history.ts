import type { JournalEntryView } from '../src/contract/schema/history.ts';
import type { InstanceView } from '../src/contract/schema/instances.ts';

const MINUTE_MS = 60_000;
export const HEARTBEAT_TIMEOUT_MS = MINUTE_MS;
export const HEARTBEAT_PERIOD_MS = 5000;

/** What the simulated cluster goes through. */
export type Scenario = 'trouble' | 'healthy' | 'leaving' | 'alone' | 'no-keys' | 'lost';

/** Something that happened to an instance and is not over. */
interface Trouble {
  readonly lastHeartbeat: number;
  /** Undefined while gossip still reaches it. */
  readonly died?: number;
  readonly accuser?: string;
  readonly confirmedBy: readonly string[];
}

/** An instance that was away for a while on purpose. */
interface Restart {
  readonly from: number;
  readonly to: number;
}

/** How an instance was at a moment. */
export interface Past {
  readonly state: InstanceView['ring']['state'];
  readonly heartbeat: number;
  readonly gossip: 'alive' | 'suspect' | 'dead' | 'left';
  readonly since: number;
}

/** Invented events of a cluster, and how each instance was at any moment. */
export class History {
  readonly entries: JournalEntryView[] = [];
  readonly #troubles = new Map<string, Trouble>();
  readonly #restarts = new Map<string, Restart>();
  readonly #startedAt: number;

  constructor(startedAt: number) {
    this.#startedAt = startedAt;
  }

  /** Instances left one after the other and came back. `openEnd`: the last ones are still away. */
  roll(ids: readonly string[], from: number, stepMs: number, openEnd = 0): void {
    for (const [i, id] of ids.entries()) {
      const restart = {
        from: from + i * stepMs,
        to: from + i * stepMs + Math.min(70_000, stepMs * 0.8),
      };
      const isOpen = i >= ids.length - openEnd;
      this.#restarts.set(id, isOpen ? { ...restart, to: Number.POSITIVE_INFINITY } : restart);
      this.#add({
        t: restart.from,
        kind: 'instanceChanged',
        id,
        state: 'moving',
        text: `instance ${id} went from ACTIVE to LEAVING`,
      });
      if (!isOpen) {
        this.#add({
          t: restart.to,
          kind: 'instanceChanged',
          id,
          state: 'ok',
          text: `instance ${id} went from LEAVING to ACTIVE`,
        });
      }
    }
  }

  /** Instances fell silent together, were suspected and declared dead. */
  die(ids: readonly string[], t: number, [accuser = '', ...confirmedBy]: readonly string[]): void {
    for (const [i, id] of ids.entries()) {
      const suspected = t + i * 700;
      const died = suspected + 18_000;
      this.#troubles.set(id, { lastHeartbeat: suspected - 5200, died, accuser, confirmedBy });
      this.#add({
        t: suspected,
        kind: 'suspected',
        id,
        by: accuser,
        state: 'suspected',
        text: `${id} is suspected`,
        note: 'no answer to a direct ping nor through 3 others',
      });
      this.#add({
        t: died,
        kind: 'died',
        id,
        confirmedBy,
        state: 'gone',
        text: `${id} was declared dead`,
      });
      this.#add({
        t: suspected + 54_800,
        kind: 'instanceUnhealthy',
        id,
        state: 'unhealthy',
        text: `${id} is unhealthy`,
        note: 'heartbeat older than 1m',
      });
    }
  }

  /** An instance stopped its heartbeats although its process runs. */
  stall(id: string, lastHeartbeat: number): void {
    this.#troubles.set(id, { lastHeartbeat, confirmedBy: [] });
    const t = lastHeartbeat + HEARTBEAT_TIMEOUT_MS;
    this.#add({
      t,
      kind: 'instanceUnhealthy',
      id,
      state: 'unhealthy',
      text: `${id} is unhealthy`,
      note: 'heartbeat older than 1m, yet gossip still reaches it',
    });
  }

  /** A suspicion that was soon refuted. */
  doubt(id: string, by: string, t: number): void {
    this.#add({
      t,
      kind: 'suspected',
      id,
      by,
      state: 'suspected',
      text: `${id} is suspected`,
      note: 'no answer to a direct ping',
    });
    this.#add({
      t: t + 1400,
      kind: 'refuted',
      id,
      state: 'ok',
      text: `${id} refuted the suspicion`,
      note: '1.4 s later',
    });
  }

  forget(id: string, by: string, t: number): void {
    this.#add({ t, kind: 'instanceForgotten', id, by, state: 'gone', text: `${id} was forgotten` });
  }

  at(id: string, t: number, phaseMs: number): Past {
    const beat = t - ((t + phaseMs) % HEARTBEAT_PERIOD_MS) - 180;
    const trouble = this.#troubles.get(id);
    if (trouble !== undefined && t > trouble.lastHeartbeat) {
      const { lastHeartbeat, died } = trouble;
      const isDead = died !== undefined && t >= died;
      const isSuspect = died !== undefined && t >= lastHeartbeat + 5200;
      const gossip = isDead ? 'dead' : isSuspect ? 'suspect' : 'alive';
      return {
        state: 'ACTIVE',
        heartbeat: lastHeartbeat,
        gossip,
        since: isDead ? died : this.#startedAt,
      };
    }
    const restart = this.#restarts.get(id);
    if (restart !== undefined && t >= restart.from && t < restart.to) {
      return { state: 'LEAVING', heartbeat: beat, gossip: 'alive', since: this.#startedAt };
    }
    return { state: 'ACTIVE', heartbeat: beat, gossip: 'alive', since: this.#startedAt };
  }

  troubleOf(id: string): Trouble | undefined {
    return this.#troubles.get(id);
  }

  #add(entry: JournalEntryView): void {
    const isOfRing = entry.kind.startsWith('instance');
    this.entries.push(isOfRing ? { ...entry, ring: 'ingester' } : entry);
    this.entries.sort((a, b) => b.t - a.t);
  }
}
