import type { ClusterMember } from '../members/members.ts';
import type { StoreContext } from './host.ts';

/** A batch is sent early when its keys are this long together. */
const MAX_KEYS_LENGTH = 16_384;

interface Batch {
  readonly keys: string[];
  /** Undefined where it is the same as the one before. */
  readonly requests: unknown[];
  readonly waiters: { resolve(reply: unknown): void; reject(error: unknown): void }[];
  last: unknown;
  keysLength: number;
}

/**
 * Sends the small requests for one owner that come in one event-loop turn as a single request. As in Nagle's algorithm, one
 * that finds nothing in flight does not wait.
 */
export class Batches {
  readonly #host: StoreContext;
  readonly #topic: string;
  readonly #open = new Map<ClusterMember, Batch>();
  #inFlight = 0;

  /** @param reply answers one request of a batch that has arrived */
  constructor(
    host: StoreContext,
    topic: string,
    reply: (key: string, request: unknown, from: ClusterMember) => unknown,
  ) {
    this.#host = host;
    this.#topic = `@ml/batch ${topic}`;
    host.messages.handle(this.#topic, (data, from) => {
      const [keys, requests]: readonly unknown[] = Array.isArray(data) ? data : [];
      const hasKeys = Array.isArray(keys) && keys.every((key) => typeof key === 'string');
      if (!hasKeys || !Array.isArray(requests)) throw new TypeError('not a batch of requests');
      let request: unknown;
      return keys.map((key, at) => {
        request = requests[at] ?? request;
        return reply(key, request, from);
      });
    });
  }

  /** @throws as `Cluster.request` */
  request(to: ClusterMember, key: string, request: unknown): Promise<unknown> {
    const isFirst = this.#inFlight === 0 && this.#open.size === 0;
    const batch = isFirst ? emptyBatch() : (this.#open.get(to) ?? this.#begin(to));
    batch.keys.push(key);
    batch.requests.push(request === batch.last ? undefined : request);
    batch.last = request;
    batch.keysLength += 1 + key.length;
    const reply = new Promise((resolve, reject) => batch.waiters.push({ resolve, reject }));
    if (isFirst || batch.keysLength > MAX_KEYS_LENGTH) this.#send(to, batch);
    return reply;
  }

  #begin(to: ClusterMember): Batch {
    if (this.#open.size === 0) {
      this.#host.runtime.timers.after(0, () => {
        for (const [member, batch] of this.#open) this.#send(member, batch);
      });
    }
    const batch = emptyBatch();
    this.#open.set(to, batch);
    return batch;
  }

  #send(to: ClusterMember, { keys, requests, waiters }: Batch): void {
    this.#open.delete(to);
    this.#inFlight += 1;
    this.#host.messages.request(to, this.#topic, [keys, requests]).then(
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
  return { keys: [], requests: [], waiters: [], last: undefined, keysLength: 0 };
}
