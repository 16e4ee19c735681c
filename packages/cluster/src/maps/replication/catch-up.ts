import { type Runtime, sleep } from '@ml/runtime';
import type { Peer, Peers } from './peers.ts';

const ROUND_INTERVAL_MS = 50;

export interface CatchUpOptions {
  readonly runtime: Runtime;
  readonly peers: Peers;
  readonly signal: AbortSignal;
  /** As `AntiEntropy.sync`. */
  readonly sync: (peer: Peer) => Promise<boolean>;
  /** Whether all join addresses have been tried. */
  readonly hasSearched: () => boolean;
  readonly isEmpty: () => boolean;
  /** Whether the member was loaded before. Then newcomers wait for it, so it must not wait for them. */
  readonly wasLoaded: boolean;
}

/**
 * Pulls from every peer, in rounds, until one that is loaded has been among them, or it is certain that there is none.
 * Asking all of them, not one, also brings the writes that were acknowledged before their writer knew this member.
 * Rejects only when the signal aborts.
 */
export async function catchUp(options: CatchUpOptions): Promise<void> {
  const { runtime, peers, signal, sync, hasSearched, isEmpty, wasLoaded } = options;
  const isSettled = (peer: Peer, synced: readonly Peer[]): boolean =>
    synced.includes(peer) || (wasLoaded && peer.phase === 'loading');
  for (;;) {
    const wasSearched = hasSearched();
    const asked = peers.all;
    const results = await Promise.all(asked.map(sync));
    const synced = asked.filter((_peer, at) => results[at]);
    const hasSource = synced.some(({ phase }) => phase === 'loaded');
    // An empty source may itself have started alone, while another join address leads to the data.
    if (hasSource && (wasSearched || !isEmpty())) return;
    if (wasSearched && peers.all.every((peer) => isSettled(peer, synced))) return;
    await sleep(runtime, ROUND_INTERVAL_MS, { signal });
  }
}
