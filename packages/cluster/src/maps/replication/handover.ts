import { Deferred, onAbort, type Runtime } from '@ml/runtime';
import { LINGER_MS } from '../../members/linger.ts';
import type { Peer, Peers } from './peers.ts';

const RETRY_MS = 100;
/** A member that was declared dead this recently may only be paused, and is worth waiting for. */
const RECENTLY_MS = 60_000;

export interface HandoverOptions {
  readonly runtime: Runtime;
  readonly peers: Peers;
  readonly signal: AbortSignal;
  /** Resolves when the peer has all that this member holds. */
  readonly handTo: (peer: Peer) => Promise<void>;
}

/** `alone`: every other member is gone or leaving too. `aborted`: the signal fired first. */
export type HandoverResult = 'done' | 'alone' | 'aborted';

/** Offers this member's copy to all peers that stay, until the first one has it. Never rejects. */
export async function handOver(options: HandoverOptions): Promise<HandoverResult> {
  const { runtime, peers, signal, handTo } = options;
  const result = new Deferred<HandoverResult>();
  const offered = new Set<Peer>();
  const stays = ({ phase }: Peer): boolean => phase !== 'leaving';
  // The peers may all be leaving too.
  const lingersUntil = runtime.clock.now() + (peers.all.length > 0 ? LINGER_MS : 0);
  const isAlone = (): boolean =>
    !peers.all.some(stays) && !peers.hasLost(RECENTLY_MS) && runtime.clock.now() >= lingersUntil;

  async function offer(peer: Peer): Promise<void> {
    offered.add(peer);
    try {
      await handTo(peer);
      if (stays(peer)) result.resolve('done');
      else if (isAlone()) result.resolve('alone');
    } catch (err) {
      runtime.log.debug({ member: peer.member.id, err }, 'handing over the maps failed');
    }
    offered.delete(peer);
  }

  function offerToAll(): void {
    if (isAlone()) result.resolve('alone');
    for (const peer of peers.all) if (stays(peer) && !offered.has(peer)) void offer(peer);
  }

  using _retries = runtime.timers.every(RETRY_MS, offerToAll);
  using _abort = onAbort(signal, () => result.resolve('aborted'));
  offerToAll();
  return await result.promise;
}
