import type { SessionData } from 'express-session';
import { attempt, type SessionMap, type Soon } from './session-maps.ts';

/**
 * How many ended generations a `Lineage` lists besides the first. An older one is recognised by the copy that its save
 * writes.
 */
const RECENT_GENERATIONS = 3;

/** Where one session is read and written. */
export type SessionView = Pick<
  SessionMap<SessionData>,
  'get' | 'leftMs' | 'set' | 'delete' | 'touch'
>;

/**
 * The current and the ended generations of a session. Only a regeneration writes this record, so no save can undo it.
 */
interface Lineage {
  readonly current: string;
  readonly ended: readonly string[];
}

export interface Regeneration {
  readonly from: string;
  readonly to: string;
  readonly json: string;
  readonly ttlMs: number;
  /** For how long a save of the ended generation can still turn up. */
  readonly recordTtlMs: number;
}

interface GenerationMaps {
  readonly sessions: SessionMap<SessionData>;
  readonly lineages: SessionMap<Lineage>;
  readonly copies: SessionMap<SessionData>;
}

/**
 * `@fastify/session` 11.2 regenerates a session under the same id, with a new generation. A concurrent save of the old
 * generation at another member can win that key. So a regeneration records which generation is current, and that generation
 * keeps a copy under a key of its own. The session also stays under its id, which is where a read begins.
 *
 * Call the methods within `SessionMaps.read`, before any write.
 */
export class Generations {
  readonly #maps: GenerationMaps;

  constructor(maps: GenerationMaps) {
    this.#maps = maps;
  }

  /** The current generation of a session. */
  viewOf(id: string): SessionView {
    const { sessions, lineages, copies } = this.#maps;
    const lineage = lineages.get(lineageKey(id));
    const stored = lineage && sessions.get(id);
    if (lineage === undefined || stored === undefined) return sessions;
    const generation = generationOf(stored, id);
    const isCurrent = generation === lineage.current;
    // The record does not know this generation, as after a regeneration that found no room for it. The copy would undo that.
    if (!(isCurrent || lineage.ended.includes(generation) || copies.has(copyKey(id, generation))))
      return sessions;
    const key = copyKey(id, lineage.current);
    const session = isCurrent ? stored : copies.get(key);
    const set: SessionView['set'] = (_id, json, ttlMs) =>
      Promise.all([sessions.set(id, json, ttlMs), attempt(() => copies.set(key, json, ttlMs))]);
    return {
      get: () => session && { ...session },
      leftMs: () => (isCurrent ? sessions.leftMs(id) : copies.leftMs(key)),
      set,
      delete: () => Promise.all([sessions.delete(id), copies.delete(key)]),
      touch: async (_id, ttlMs) => {
        if (isCurrent) await Promise.all([sessions.touch(id, ttlMs), copies.touch(key, ttlMs)]);
        // A touch would let the ended generation outlive the record that hides it.
        else if (session) await set(id, JSON.stringify(session), ttlMs);
      },
    };
  }

  /** Replaces a session with a new generation. Once that is committed, check {@link hasLost}. */
  regenerate(id: string, { from, to, json, ttlMs, recordTtlMs }: Regeneration): Promise<unknown> {
    const { sessions, lineages, copies } = this.#maps;
    const key = lineageKey(id);
    const all = [...(lineages.get(key)?.ended ?? []), from];
    const ended = all.filter((_, at) => at === 0 || at >= all.length - RECENT_GENERATIONS);
    const lineage = JSON.stringify({ current: to, ended } satisfies Lineage);
    return Promise.all([
      sessions.set(id, json, ttlMs),
      all.length > 1 && copies.delete(copyKey(id, from)),
      attempt(() => lineages.set(key, lineage, Math.max(recordTtlMs, lineages.leftMs(key)))),
      attempt(() => copies.set(copyKey(id, to), json, ttlMs)),
    ]);
  }

  /** Whether a concurrent regeneration has won over the one to this generation. */
  hasLost(id: string, generation: string): boolean {
    const lineage = this.#maps.lineages.get(lineageKey(id));
    return lineage !== undefined && ![lineage.current, ...lineage.ended].includes(generation);
  }

  /** Commits the last regeneration, which another member may have made. */
  recommit(id: string): Soon<unknown> {
    return this.#maps.lineages.recommit(lineageKey(id));
  }

  /** Deletes the record of generations, for a new session under a destroyed id. It reads nothing. */
  forget(id: string): Soon<unknown> {
    return this.#maps.lineages.delete(lineageKey(id));
  }
}

/** A session from before `@fastify/session` 11.2 has its id as its generation. */
export function generationOf(session: SessionData, id: string): string {
  return String(Object(session)['__fastifySessionMetadata']?.generation ?? id);
}

function lineageKey(id: string): string {
  return `@ml/lineage ${id}`;
}

function copyKey(id: string, generation: string): string {
  return `@ml/copy ${id} ${generation}`;
}
