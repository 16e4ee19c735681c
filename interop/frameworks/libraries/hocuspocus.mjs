import { applyAwarenessUpdate, encodeAwarenessUpdate } from 'y-protocols/awareness';
import { applyUpdate, encodeStateAsUpdate, encodeStateVector } from 'yjs';

/**
 * The origin of changes from other replicas. They are stored here too, as their replica may crash before it stores them.
 * That ends with the last local client: a document with a pending store is never unloaded.
 */
const remote = (document) => ({
  source: 'local',
  isRemote: true,
  skipStoreHooks: document.getConnectionsCount() === 0,
});

/**
 * A Hocuspocus extension that keeps documents and awareness in sync across replicas, and stores a document under a lock.
 * `load(name)` returns the stored bytes, if any. `store(name, bytes, signal)` replaces them.
 */
export function clusterExtension(cluster, { load, store }) {
  const locks = cluster.locks();
  const subscriptions = new Map();
  const channelOf = (document) => `hocuspocus:${document.name}`;
  const publish = (document, message) => cluster.publish(channelOf(document), message);
  const requestSync = (document) => publish(document, { vector: encodeStateVector(document) });
  const awarenessOf = ({ awareness }, clients = [...awareness.getStates().keys()]) =>
    encodeAwarenessUpdate(awareness, clients);

  function receive(document, { update, awareness, vector }) {
    if (update) applyUpdate(document, update, remote(document));
    if (awareness) applyAwarenessUpdate(document.awareness, awareness, remote(document));
    if (!vector) return;
    publish(document, {
      update: encodeStateAsUpdate(document, vector),
      awareness: awarenessOf(document),
    });
  }

  // A crash, a partition or a full queue can lose updates. Yjs updates are idempotent, so a needless sync is harmless.
  async function syncAfterLosses() {
    for await (const _event of cluster.events()) {
      for (const document of subscriptions.keys()) requestSync(document);
    }
  }
  syncAfterLosses().catch(console.error);

  return {
    onLoadDocument: ({ documentName }) => load(documentName),

    async afterLoadDocument({ document }) {
      const subscription = await cluster.subscribe(channelOf(document), (message, from) => {
        if (from.id !== cluster.self.id) receive(document, message);
      });
      subscriptions.set(document, subscription);
      document.once('destroy', () => {
        subscriptions.delete(document);
        subscription.unsubscribe();
      });
      requestSync(document);
    },

    async onChange({ document, update, transactionOrigin }) {
      if (!transactionOrigin?.isRemote) publish(document, { update });
    },

    async onAwarenessUpdate({ document, added, updated, removed, transactionOrigin }) {
      if (transactionOrigin?.isRemote) return;
      publish(document, { awareness: awarenessOf(document, [...added, ...updated, ...removed]) });
    },

    // Hocuspocus skips afterStoreDocument when a store fails, so a lock released there would be held for ever.
    onStoreDocument: ({ document }) =>
      locks.request(channelOf(document), async ({ signal }) => {
        // The previous holder may have stored updates that have not arrived here yet.
        const stored = await load(document.name);
        if (stored) applyUpdate(document, stored, remote(document));
        await store(document.name, encodeStateAsUpdate(document), signal);
      }),
  };
}
