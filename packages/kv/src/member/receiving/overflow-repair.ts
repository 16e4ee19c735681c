import type { Memberlist } from '@ml/gossip';
import { type Runtime, sleep } from '@ml/runtime';
import type { KvStore } from '../../store/store.ts';
import type { KvDelegate } from './delegate.ts';

/** The wait between two attempts. An attempt fails if a peer's state still does not fit. */
const RETRY_MS = 15_000;

interface Parts {
  readonly name: string;
  readonly runtime: Runtime;
  readonly store: KvStore;
  readonly memberlist: Memberlist | undefined;
  readonly delegate: Pick<KvDelegate, 'isMergingState'>;
  readonly stopping: AbortSignal;
  /** Whether other members may be running although this one knows of none. */
  readonly mayBePartitioned: boolean;
}

/**
 * Ends a store's *overflow* once there is room again. An overflow begins when the store is too full to accept a peer's
 * write, and makes reads reject because they could be wrong. Any peer may be the only one that holds a refused write,
 * so the store is complete only when it has merged the state of each peer without a refusal. Never rejects.
 */
export async function repairOverflow(parts: Parts): Promise<void> {
  const { runtime, store, stopping: signal } = parts;
  while (store.overflow.has() && !signal.aborted) {
    try {
      await sleep(runtime, RETRY_MS, { signal });
      if (!(await mergesAllPeers(parts))) continue;
      store.overflow.clear();
      runtime.log.info({}, "the store holds all its peers' values again");
    } catch (err) {
      runtime.log.debug({ err }, 'the store could not be compared with all peers');
    }
  }
}

/** @throws if a peer does not answer */
async function mergesAllPeers(parts: Parts): Promise<boolean> {
  const { runtime, store, memberlist, delegate, stopping: signal } = parts;
  const { refusals } = store.overflow;
  const peers = memberlist?.members().filter(({ name }) => name !== parts.name) ?? [];
  for (const peer of runtime.random.shuffle(peers)) {
    await memberlist?.reconcile(peer);
    while (delegate.isMergingState) await sleep(runtime, 0, { signal });
    if (store.overflow.refusals > refusals) return false;
  }
  // With no peers, nothing was compared. If that may be due to a partition, the overflow must go on: members on the
  // other side may hold keys that this store lacks, and reads would wrongly report them as absent.
  return peers.length > 0 || !parts.mayBePartitioned;
}
