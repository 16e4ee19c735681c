import { MlError } from '@ml/runtime';
import type { ShardedBridge, ShardedBridgeTarget } from '../sharded/sharded-store.ts';

/**
 * Members of release f3c18ef own keys, but serve them without waiting for the others, and do not notice when they have
 * missed writes. So a cache starts empty when one of them comes, and when the last has gone.
 */
export function shardedBridge({ host, store }: ShardedBridgeTarget): ShardedBridge {
  const { messages } = host;
  const { topic, peers } = store;
  const { rebalance } = peers;
  // What they tell a member that returns from the dead.
  messages.handle(`${topic}/forget`, () => store.forget());
  // They learn for each topic which members have it.
  messages.broadcast(topic, undefined);
  peers.set.watch(({ type, peer }) => {
    const isPassive = rebalance.passive.has(peer.id);
    if (type === 'removed' && isPassive && rebalance.passive.size === 1) store.forget();
    if (type === 'removed' || peer.version !== 1 || isPassive) return;
    rebalance.meetPassive(peer.id);
    store.forget();
    if (!store.merges && rebalance.isUsed) messages.send(peer.member, `${topic}/forget`, undefined);
  });
  return {
    serveCache(answerAll) {
      messages.broadcast(`${topic}/fill`, undefined);
      for (const action of ['clear', 'keys']) {
        messages.handle(`${topic}/${action}`, (prefix) => answerAll(action, String(prefix)));
      }
    },
    askAll(action, prefix) {
      const older = peers.set.all.filter(({ version }) => version === 1);
      const ask = older.map(({ member }) =>
        messages.request(member, `${topic}/${action}`, prefix).catch((error: unknown) => {
          // Its values are gone with it.
          if (MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')) return [];
          throw error;
        }),
      );
      return Promise.all(ask);
    },
  };
}
