import { BoundedMap, errorMessage, MlError } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import type { Operation } from '../sharded/core/operation.ts';
import { LOAD_LIMIT_MS } from '../sharded/fills.ts';
import type { Entries } from '../sharded/handover.ts';
import { isUpdate, listOf, REFUSED, type Reply, type StoreOperation } from '../sharded/protocol.ts';
import type { ShardedBridge, ShardedBridgeTarget } from '../sharded/sharded-store.ts';
import { unnumberedBridge } from './sharded-bridge.ts';

const MAX_LEASES = 50_000;

export function shardedBridge(target: ShardedBridgeTarget): ShardedBridge {
  return new Version3Members(target);
}

/**
 * Members of 0.1.0 (version 3) keep leases and running loads at the owner of a key, and know no conditional update. All else
 * they understand. What is older still goes on to the bridge for releases without a number.
 */
class Version3Members implements ShardedBridge {
  readonly #target: ShardedBridgeTarget;
  readonly #unnumbered: ShardedBridge | undefined;
  /** The token that an older owner has issued, by that of this member's load. */
  readonly #leases = new BoundedMap<string, string>(MAX_LEASES);
  /** The loads of older members, by key. */
  readonly #loads = new Map<string, Promise<unknown>>();

  constructor(target: ShardedBridgeTarget) {
    this.#target = target;
    this.#unnumbered = unnumberedBridge(target);
    target.context.messages.handle(`${target.store.topic}/fill`, (data, from) =>
      this.#load(data, from),
    );
  }

  serve(data: unknown, from: ClusterMember): unknown {
    return this.#unnumbered?.serve(data, from);
  }

  ask(to: ClusterMember, id: string, operation: Operation): Promise<Reply> | undefined {
    if (operation.type === 'set' && isUpdate(operation)) {
      const reason = `its owner ${to.name} runs an earlier release, which has neither compareAndSet nor keepTtl; upgrade all members first`;
      return Promise.resolve([{ failure: 'full', reason }]);
    }
    if (operation.type === 'hasLease') return Promise.resolve([false]);
    if (operation.type === 'lease') {
      return this.#request(to, id, operation).then((reply) => {
        if (reply.length === 0) return REFUSED;
        this.#leases.set(operation.token, String(reply[0]));
        return [operation.token];
      });
    }
    if (operation.type !== 'fill') return this.#bridgeFor(to)?.ask(to, id, operation);
    return this.#request(to, id, { ...operation, token: this.#leases.get(operation.token) ?? '' });
  }

  askAll(to: ClusterMember, digest: number, operation: StoreOperation): Promise<Reply> | undefined {
    return this.#bridgeFor(to)?.askAll(to, digest, operation);
  }

  handOver(to: ClusterMember, digest: number, entries: Entries): Promise<unknown> | undefined {
    return this.#bridgeFor(to)?.handOver(to, digest, entries);
  }

  localId(id: string): string {
    return this.#unnumbered?.localId(id) ?? id;
  }

  localPrefix(prefix: string): string {
    return this.#unnumbered?.localPrefix(prefix) ?? prefix;
  }

  #bridgeFor({ id }: ClusterMember): ShardedBridge | undefined {
    return this.#target.store.peers.set.get(id)?.version === 3 ? undefined : this.#unnumbered;
  }

  async #request(to: ClusterMember, id: string, operation: Operation): Promise<Reply> {
    const reply = await (this.#bridgeFor(to)?.ask(to, id, operation) ??
      this.#target.store.batches.requestAlone(to, id, operation, false));
    const items = listOf(reply);
    return items.length === 0 ? REFUSED : [items[0]];
  }

  /** An older member asks the owner of a key to let one of all callers load, and waits for that. */
  async #load(data: unknown, from: ClusterMember): Promise<Reply> {
    const { context, store } = this.#target;
    const [key, number] = listOf(data);
    if (typeof key !== 'string') return REFUSED;
    let outcome = this.#loads.get(key);
    if (outcome === undefined) {
      outcome = context.messages
        .request(from, `${store.topic}/fill/run`, number, { timeoutMs: LOAD_LIMIT_MS })
        .then(
          () => ({ type: 'done' }),
          (error: unknown) =>
            MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')
              ? { type: 'gone' }
              : { type: 'failed', reason: errorMessage(error) },
        )
        .finally(() => this.#loads.delete(key));
      this.#loads.set(key, outcome);
    }
    return [await outcome];
  }
}
