import { LimitedLog } from '@ml/runtime';
import { LRUCache } from 'lru-cache';
import {
  type Adapter,
  ClusterAdapterWithHeartbeat,
  type ClusterMessage,
  type ClusterResponse,
  MessageType,
} from 'socket.io-adapter';
import type { Cluster } from '../api.ts';

const TOPIC = '@ml/socket.io';
const LOG_INTERVAL_MS = 60_000;
/** The longest delay of a timer. Members say when one of them dies; heartbeats would only repeat that. */
const NEVER_MS = 2 ** 31 - 1;
/** Members that left or died, and whose last messages may still come. */
const MAX_GONE = 1000;

/** A namespace of Socket.IO. It has no type for what adapters get. */
type Namespace = ConstructorParameters<typeof Adapter>[0];

/**
 * An adapter for Socket.IO that needs no server: rooms, broadcasts, `fetchSockets` and all else span the processes of
 * the cluster. Each process keeps its own clients. When it dies, their connections are lost, and so is what it was
 * about to send; clients that connect again find no missed packets (connection state recovery is not supported).
 *
 * Call it once in all processes of the cluster, right after `joinCluster`:
 *
 * ```js
 * const io = new Server(httpServer, { adapter: socketIoAdapter(cluster) });
 * ```
 *
 * Packets between two processes arrive in order, each at most once. A process that reads slowly never delays the others: up
 * to 16 MiB wait for it, then packets to it are dropped.
 * @throws {HandlerExistsError} when this process has such an adapter
 */
export function socketIoAdapter(cluster: Cluster): typeof Adapter {
  const adapters = new Map<string, NamespaceAdapter>();
  const gone = new LRUCache<string, true>({ max: MAX_GONE });
  cluster.handle(TOPIC, (message, from) => {
    if (!isMessage(message)) return;
    const adapter = adapters.get(message.nsp);
    adapter?.onMessage(message);
    // Socket.IO waits for answers of everybody who has sent a message.
    if (gone.has(from.id)) adapter?.forget(from.id);
  });
  void followMembers(cluster, adapters, gone);
  const log = new LimitedLog(cluster.kv.runtime, { intervalMs: LOG_INTERVAL_MS });
  return class extends NamespaceAdapter {
    constructor(namespace: Namespace) {
      super(namespace, { cluster, log, adapters });
    }
  };
}

interface Surroundings {
  readonly cluster: Cluster;
  readonly log: LimitedLog;
  /** By the name of the namespace. */
  readonly adapters: Map<string, NamespaceAdapter>;
}

/** The adapter of one namespace. */
class NamespaceAdapter extends ClusterAdapterWithHeartbeat {
  /** Others send their answers to it. */
  protected override readonly uid: string;
  readonly #surroundings: Surroundings;

  constructor(namespace: Namespace, surroundings: Surroundings) {
    super(namespace, { heartbeatInterval: NEVER_MS, heartbeatTimeout: Number.POSITIVE_INFINITY });
    this.#surroundings = surroundings;
    this.uid = surroundings.cluster.self.id;
    surroundings.adapters.set(this.nsp.name, this);
  }

  /** Tells the others that this process has the namespace. */
  greet(): void {
    this.publish({ type: MessageType.HEARTBEAT });
  }

  /** Nobody waits for answers of that member any more. */
  forget(uid: string): void {
    this.onMessage({ type: MessageType.ADAPTER_CLOSE, uid, nsp: this.nsp.name });
  }

  override close(): void {
    super.close();
    this.#surroundings.adapters.delete(this.nsp.name);
  }

  /** Never waits: Socket.IO serves the clients of this process only after that. */
  protected override doPublish(message: ClusterMessage): Promise<string> {
    const { cluster } = this.#surroundings;
    this.#try(() => cluster.broadcast(TOPIC, sendable(message)));
    return Promise.resolve('');
  }

  protected override doPublishResponse(uid: string, response: ClusterResponse): Promise<void> {
    const { cluster } = this.#surroundings;
    const member = cluster.members.find(({ id }) => id === uid);
    this.#try(() => member && cluster.send(member, TOPIC, sendable(response)));
    return Promise.resolve();
  }

  #try(send: () => unknown): void {
    try {
      send();
    } catch (err) {
      const namespace = this.nsp.name;
      const text = 'a packet reaches only the clients of this process: it cannot be sent';
      this.#surroundings.log.error({ namespace, err }, text, namespace);
    }
  }
}

/** Tells the adapters who comes and who goes, until the cluster is closed. */
async function followMembers(
  cluster: Cluster,
  adapters: ReadonlyMap<string, NamespaceAdapter>,
  gone: LRUCache<string, true>,
): Promise<void> {
  for await (const event of cluster.events()) {
    if (event.type === 'join') gone.delete(event.member.id);
    if (event.type === 'leave') gone.set(event.member.id, true);
    for (const adapter of adapters.values()) {
      if (event.type === 'join') adapter.greet();
      if (event.type === 'leave') adapter.forget(event.member.id);
    }
  }
}

function isMessage(value: unknown): value is ClusterMessage {
  return (
    typeof value === 'object' &&
    value !== null &&
    'uid' in value &&
    'nsp' in value &&
    typeof value.nsp === 'string' &&
    'type' in value &&
    typeof value.type === 'number'
  );
}

/** Data as Socket.IO sends it to clients: bytes stay bytes, all else becomes what its `toJSON` says. */
function sendable(value: unknown): unknown {
  if (typeof value === 'function') return undefined;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(sendable);
  if ('toJSON' in value && typeof value.toJSON === 'function') return sendable(value.toJSON());
  // Every message passes here. This loop takes a third of the time of Object.fromEntries.
  const copy: Record<string, unknown> = {};
  for (const [key, each] of Object.entries(value)) copy[key] = sendable(each);
  return copy;
}
