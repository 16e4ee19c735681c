import type { Address, PeerConnection, PersistentConnections } from '@ml/transport';

const NOT_CONNECTED: PeerConnection = {
  heardAt: undefined,
  isBusy: false,
  [Symbol.dispose]: () => {},
};

/** The transport's persistent connections, except to members whose connection for messages carries their gossip too. */
export function exceptTo(
  connections: PersistentConnections,
  hasMessages: (address: Address) => boolean,
): PersistentConnections {
  return {
    start: (id, onLost) => connections.start(id, onLost),
    add: (address, id) => (hasMessages(address) ? NOT_CONNECTED : connections.add(address, id)),
    reportLag: (lagMs) => connections.reportLag(lagMs),
  };
}
