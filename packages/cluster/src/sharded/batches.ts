import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { valueBytes } from './core/entry.ts';
import { isOperation, type Operation } from './core/operations.ts';
import { REFUSED, type Reply } from './protocol.ts';

/** A batch is sent early when its ids are this long together. */
const MAX_IDS_LENGTH = 16_384;
/** Operations on a larger value travel alone. */
const MAX_VALUE_BYTES = 1024;

interface Batch {
  readonly ids: string[];
  /** Undefined where it is the same as the one before. */
  readonly operations: (Operation | undefined)[];
  readonly waiters: { resolve(reply: unknown): void; reject(error: unknown): void }[];
  last: Operation | undefined;
  length: number;
}

/** `isOverdue`: the caller has been refused for long. */
export type Serve = (
  id: string,
  operation: Operation,
  from: string,
  isOverdue: boolean,
) => Reply | Promise<Reply>;

/**
 * Sends the small operations for one owner that come in one event-loop turn as a single request. As in Nagle's algorithm, one
 * that finds nothing in flight does not wait.
 */
export class Batches {
  readonly #context: FeatureContext;
  readonly #topic: string;
  readonly #open = new Map<ClusterMember, Batch>();
  #inFlight = 0;

  constructor(context: FeatureContext, topic: string, serve: Serve) {
    this.#context = context;
    this.#topic = topic;
    context.messages.handle(topic, (data, from) => {
      const [ids, operations, isOverdue]: readonly unknown[] = Array.isArray(data) ? data : [];
      const hasIds = Array.isArray(ids) && ids.every((id) => typeof id === 'string');
      if (!hasIds || !Array.isArray(operations)) throw new TypeError('not a batch of operations');
      let operation: unknown;
      const replies = ids.map((id, at) => {
        operation = operations[at] ?? operation;
        return isOperation(operation) ? serve(id, operation, from.id, isOverdue === true) : REFUSED;
      });
      return replies.some((reply) => reply instanceof Promise) ? Promise.all(replies) : replies;
    });
  }

  /** @throws as `Cluster.request` */
  async requestAlone(
    to: ClusterMember,
    id: string,
    operation: Operation,
    isOverdue: boolean,
  ): Promise<unknown> {
    return Object(
      await this.#context.messages.request(to, this.#topic, [[id], [operation], isOverdue]),
    )[0];
  }

  /** @throws as `Cluster.request` */
  request(to: ClusterMember, id: string, operation: Operation): Promise<unknown> {
    const [type, , , value] = operation;
    // The answers of a batch have to fit into one message too.
    const mayBeLarge = type === 'get' || type === 'take' || valueBytes(value) > MAX_VALUE_BYTES;
    if (mayBeLarge) return this.requestAlone(to, id, operation, false);
    const isFirst = this.#inFlight === 0 && this.#open.size === 0;
    const batch = isFirst ? emptyBatch() : (this.#open.get(to) ?? this.#begin(to));
    batch.ids.push(id);
    batch.operations.push(operation === batch.last ? undefined : operation);
    batch.last = operation;
    batch.length += 1 + id.length + (value === undefined ? 0 : MAX_VALUE_BYTES / 16);
    const reply = new Promise((resolve, reject) => batch.waiters.push({ resolve, reject }));
    if (isFirst || batch.length > MAX_IDS_LENGTH) this.#send(to, batch);
    return reply;
  }

  #begin(to: ClusterMember): Batch {
    if (this.#open.size === 0) {
      this.#context.messages.turnEnd.add(() => {
        for (const [member, batch] of this.#open) this.#send(member, batch);
      });
    }
    const batch = emptyBatch();
    this.#open.set(to, batch);
    return batch;
  }

  #send(to: ClusterMember, { ids, operations, waiters }: Batch): void {
    this.#open.delete(to);
    this.#inFlight += 1;
    this.#context.messages.request(to, this.#topic, [ids, operations]).then(
      (replies) => {
        this.#inFlight -= 1;
        for (const [at, waiter] of waiters.entries()) waiter.resolve(Object(replies)[at]);
      },
      (error: unknown) => {
        this.#inFlight -= 1;
        for (const waiter of waiters) waiter.reject(error);
      },
    );
  }
}

function emptyBatch(): Batch {
  return { ids: [], operations: [], waiters: [], last: undefined, length: 0 };
}
