import { type Runtime, sleep } from '@ml/runtime';
import type { Copy } from './copy.ts';

const ROUND_INTERVAL_MS = 50;

export interface CatchUpOptions {
  readonly runtime: Runtime;
  readonly copies: () => readonly Copy[];
  readonly signal: AbortSignal;
  /** Whether this member is sure to have met its cluster. */
  readonly hasSearched: () => boolean;
  readonly isEmpty: () => boolean;
  /** Whether this member has caught up before. If so, new members wait for it, so it must not wait for them. */
  readonly wasLoaded: boolean;
}

/**
 * Pulls from every peer, in rounds, until one of them had loaded the maps, or it is certain that none has. Pulling from
 * all peers also brings the writes that were acknowledged before their writer knew this member. Returns whether the
 * search for the cluster was over throughout the last round. Rejects only when the signal aborts.
 */
export async function catchUp(options: CatchUpOptions): Promise<boolean> {
  const { runtime, copies, signal, hasSearched, isEmpty, wasLoaded } = options;
  for (;;) {
    const hadSearched = hasSearched();
    const asked = copies();
    const results = await Promise.all(asked.map(({ pull }) => pull()));
    // A member that died during the round can reopen the search.
    const wasSearched = hadSearched && hasSearched();
    const pulled = asked.filter((_copy, at) => results[at]);
    const hasSource = pulled.some(({ phase }) => phase() === 'loaded');
    // An empty source may itself have started alone, while another join address leads to the data.
    if (hasSource && (wasSearched || !isEmpty())) return wasSearched;
    const isDone = (copy: Copy): boolean =>
      pulled.some(({ id }) => id === copy.id) || (wasLoaded && copy.phase() === 'loading');
    if (wasSearched && copies().every(isDone)) return true;
    await sleep(runtime, ROUND_INTERVAL_MS, { signal });
  }
}
