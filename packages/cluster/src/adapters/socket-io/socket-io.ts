import { optionRules } from '@ml/runtime/internal';
import type { Adapter } from 'socket.io-adapter';
import type { Cluster } from '../../api.ts';
import { checkRules } from '../../arguments.ts';
import { contextOf } from '../../peers/context.ts';
import { Hub } from './hub.ts';
import { type Namespace, NamespaceAdapter } from './namespace-adapter.ts';

const TOPIC = '@ml/socket.io';

/** Options of {@link socketIoAdapter}. */
export interface SocketIoAdapterOptions {
  /** Distinguishes several Socket.IO servers in one process. Servers with the same name exchange packets. Default: none. */
  readonly name?: string | undefined;
}

/**
 * A Socket.IO adapter without a broker: rooms, broadcasts, acknowledgements, `fetchSockets` and connection state recovery
 * span the cluster. Each process keeps its own clients.
 *
 * ```js
 * const io = new Server(httpServer, { adapter: socketIoAdapter(cluster) });
 * ```
 *
 * Packets between two processes arrive in order, at most once. A slow process never delays the others: up to
 * `memory.maxQueueBytes` are queued, then packets to it are dropped. A payload that cannot be serialised is logged, not thrown.
 * @throws {HandlerExistsError} when this process has an adapter of that name
 */
export function socketIoAdapter(
  cluster: Cluster,
  options: SocketIoAdapterOptions = {},
): typeof Adapter {
  const context = contextOf(cluster, 'socketIoAdapter');
  checkRules('socketIoAdapter', options, { name: optionRules.string });
  const topic = options.name === undefined ? TOPIC : `${TOPIC}/${options.name}`;
  const hubs = [new Hub(context, topic)];
  const hubOf = ({ server }: Namespace): Hub => {
    const known = hubs.find((hub) => hub.serves(server)) ?? hubs.find((hub) => hub.isIdle);
    if (known !== undefined) return known;
    context.runtime.log.warn(
      {},
      "socketIoAdapter: several servers share an adapter, and are paired across processes in the order of their creation; give each its own, as in socketIoAdapter(cluster, { name: 'admin' })",
    );
    const hub = new Hub(context, `${topic}#${hubs.length}`);
    hubs.push(hub);
    return hub;
  };
  return class extends NamespaceAdapter {
    constructor(namespace: Namespace) {
      super(namespace, hubOf(namespace));
    }
  };
}
