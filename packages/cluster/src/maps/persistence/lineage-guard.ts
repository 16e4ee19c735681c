import { isUnhandled } from '../../messages/failure.ts';
import { findTimeline, isYounger, type Lineage, lineageOf, nameOf } from '../core/lineage.ts';
import type { LinkGuard } from '../replication/guard.ts';
import type { Admission } from './admission.ts';
import { LineageError, mayJoin, warnIfUnrelated } from './lineage-rules.ts';
import type { Parts } from './parts.ts';
import type { SaverState } from './savers.ts';

/** Body and answer: an {@link Introduction}. A member without persistence has no handler for it. */
const TOPIC = '@ml/persist/1/lineage';

interface Introduction {
  readonly lineage?: Lineage | undefined;
  /** Whether the sender has loaded its database, and has never held an item. */
  readonly isBlank?: boolean;
  /** Names the data key of its database. */
  readonly keyId?: string | undefined;
}

interface LineageGuardOptions {
  readonly admission: Admission;
  readonly mergeLineage: string | undefined;
  readonly state: () => SaverState;
  readonly onMerged: () => void;
  readonly onRefused: (error: LineageError) => void;
}

/**
 * Compares lineages with each new peer, because a member can load a wrong database before it finds its cluster. The one with
 * the later cold start either joins the other's timeline, or is quarantined.
 */
export class LineageGuard implements LinkGuard {
  isQuarantined: boolean = false;
  readonly #parts: Parts;
  readonly #options: LineageGuardOptions;

  constructor(parts: Parts, options: LineageGuardOptions) {
    this.#parts = parts;
    this.#options = options;
    parts.context.messages.handle(TOPIC, async (data, { id }) => {
      await this.#meet(id, data);
      return this.#introduction();
    });
  }

  async check(id: string, ask: (topic: string, body: unknown) => Promise<unknown>): Promise<void> {
    try {
      // Repeat the exchange until the lineages are settled. If this member began a timeline during the request, the
      // peer has not judged that timeline yet.
      while (!(await this.#meet(id, await ask(TOPIC, this.#introduction()))));
    } catch (error) {
      if (!isUnhandled(error)) throw error;
    }
  }

  #introduction(): Introduction {
    const { lineage, isBlank } = this.#parts.provenance;
    if (this.isQuarantined || lineage === undefined) return {};
    const { id: keyId, isRestored } = this.#options.state();
    return { lineage, keyId, isBlank: isBlank && isRestored };
  }

  /**
   * Compares a peer's lineage with ours, and merges or refuses it. Returns false if the peer has to decide, because its
   * cold start was the later one.
   */
  async #meet(id: string, data: unknown): Promise<boolean> {
    const { provenance } = this.#parts;
    const { onMerged, onRefused } = this.#options;
    const peer: Introduction = Object(data);
    const theirs = lineageOf(peer.lineage);
    const { lineage: ours, isBlank } = this.#introduction();
    if (theirs === undefined || this.isQuarantined) return true;
    if (ours === undefined || nameOf(ours) === nameOf(theirs)) provenance.join(theirs);
    else if (!isYounger(ours, theirs)) return false;
    else if (
      isBlank ||
      peer.isBlank === true ||
      (await this.#mayJoin(id, ours, theirs, peer.keyId))
    ) {
      provenance.join(theirs);
      onMerged();
    } else onRefused(new LineageError(nameOf(ours), nameOf(theirs)));
    return true;
  }

  async #mayJoin(id: string, ours: Lineage, theirs: Lineage, keyId: unknown): Promise<boolean> {
    const { admission, mergeLineage } = this.#options;
    const [parent] = ours.past.at(-1) ?? [];
    if (parent === undefined || parent === mergeLineage) return true;
    if (mayJoin(ours, theirs, this.#parts.tombstoneTtlMs)) {
      warnIfUnrelated(this.#parts.context.runtime, ours, theirs);
      return true;
    }
    // Another member of this side has joined already.
    if (findTimeline(theirs, nameOf(ours)) !== undefined) return true;
    if (typeof keyId === 'string' && keyId !== this.#options.state().id) return false;
    // Members that start apart on one database overwrite each other's checkpoints, so their lineages differ.
    return await admission.isSharedWith(id);
  }
}
