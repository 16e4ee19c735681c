import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { EPOCH_SIZE, epochOf, type Operation, type Origin } from './core/operation.ts';
import { valueBytes } from './core/value.ts';
import { decodeOperation, encodeOperation, listOf, REFUSED, type Reply } from './protocol.ts';
import { RETRY_LIMIT_MS } from './retries.ts';

/** A batch is sent early when its ids are this long together. */
const MAX_IDS_LENGTH = 16_384;
/** Operations on a larger value travel alone. */
const MAX_VALUE_BYTES = 1024;
/**
 * The most bytes that the `take` operations of one batch may return, since the answers have to fit into one message.
 */
const MAX_TAKEN_BYTES = 1024 * 1024;
/** An answer can wait for a backup, which can wait for a rebalance. */
const LIMITS = { defaultTimeoutMs: RETRY_LIMIT_MS } as const;

interface Batch {
  readonly ids: string[];
  /** The operation for each id, or undefined if it equals the previous one. */
  readonly operations: unknown[];
  readonly waiters: { resolve(reply: unknown): void; reject(error: unknown): void }[];
  last: Operation | undefined;
  length: number;
  /** The batch's attempt number: see `Origin.attempt`. */
  readonly attempt: number;
}

/** The owner's side of a batch. */
export interface BatchServer {
  serve(id: string, operation: Operation, origin: Origin): Reply | Promise<Reply>;
  valueBytesOf(id: string): number;
}

/**
 * Sends the small operations for one owner that come in one event-loop turn as a single request. As in Nagle's algorithm, one
 * that finds nothing in flight does not wait.
 */
export class Batches {
  /** The number of the batch of the operation that was requested last. */
  lastAttempt = 0;
  readonly #context: FeatureContext;
  readonly #topic: string;
  readonly #open = new Map<ClusterMember, Batch>();
  #inFlight = 0;
  #lastNumber = 0;

  constructor(context: FeatureContext, topic: string, server: BatchServer) {
    this.#context = context;
    this.#topic = topic;
    context.messages.handle(topic, (data, { id: member }) => {
      const [ids, operations, isOverdue, attempt] = listOf(data);
      const hasIds = Array.isArray(ids) && ids.every((id) => typeof id === 'string');
      if (!hasIds || !Array.isArray(operations)) throw new TypeError('not a batch of operations');
      const origin = { member, isOverdue: isOverdue === true, attempt: Number(attempt) || 0 };
      let operation: Operation | undefined;
      let takenBytes = 0;
      const replies = ids.map((id, at) => {
        if (operations[at]) operation = decodeOperation(operations[at]);
        if (operation?.type === 'take' && ids.length > 1) {
          takenBytes += server.valueBytesOf(id);
          // The caller retries a refused operation in a request of its own.
          if (takenBytes > MAX_TAKEN_BYTES) return REFUSED;
        }
        return operation === undefined ? REFUSED : server.serve(id, operation, origin);
      });
      return replies.some((reply) => reply instanceof Promise) ? Promise.all(replies) : replies;
    });
  }

  /**
   * Starts a new epoch of attempt numbers (see `EPOCH_SIZE`). If the owner returns, a later number then does not imply
   * that it has counted the lost attempt.
   */
  onAnswerLost(attempt: number): void {
    const epoch = epochOf(this.#lastNumber);
    if (epochOf(attempt) === epoch) this.#lastNumber = (epoch + 1) * EPOCH_SIZE;
  }

  /** @throws as `Cluster.request` */
  async requestAlone(
    to: ClusterMember,
    id: string,
    operation: Operation,
    isOverdue: boolean,
  ): Promise<unknown> {
    this.lastAttempt = ++this.#lastNumber;
    const data = [[id], [encodeOperation(operation)], isOverdue, this.lastAttempt];
    return listOf(await this.#context.messages.request(to, this.#topic, data, LIMITS))[0];
  }

  /** @throws as `Cluster.request` */
  request(to: ClusterMember, id: string, operation: Operation): Promise<unknown> {
    const { type } = operation;
    const value = type === 'set' || type === 'fill' ? operation.value : undefined;
    const expected = type === 'set' ? operation.condition?.expected : undefined;
    const bytes = valueBytes(value) + valueBytes(expected);
    // A read may be large, and should not wait for the backups of other keys.
    if (type === 'get' || bytes > MAX_VALUE_BYTES)
      return this.requestAlone(to, id, operation, false);
    const isFirst = this.#inFlight === 0 && this.#open.size === 0;
    const batch = isFirst ? this.#newBatch() : (this.#open.get(to) ?? this.#begin(to));
    batch.ids.push(id);
    batch.operations.push(operation === batch.last ? undefined : encodeOperation(operation));
    this.lastAttempt = batch.attempt;
    batch.last = operation;
    batch.length += 1 + id.length + (bytes === 0 ? 0 : MAX_VALUE_BYTES / 16);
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
    const batch = this.#newBatch();
    this.#open.set(to, batch);
    return batch;
  }

  #send(to: ClusterMember, { ids, operations, waiters, attempt }: Batch): void {
    this.#open.delete(to);
    this.#inFlight += 1;
    this.#context.messages.request(to, this.#topic, [ids, operations, false, attempt], LIMITS).then(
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

  #newBatch(): Batch {
    const attempt = ++this.#lastNumber;
    return { ids: [], operations: [], waiters: [], last: undefined, length: 0, attempt };
  }
}
