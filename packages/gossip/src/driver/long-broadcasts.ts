import type { Runtime } from '@ml/runtime';
import { unfakedTimers } from '@ml/runtime/internal';
import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { Exchanges } from '../streams/exchanges.ts';

/** While this many streams to a member are open, further broadcasts to it are dropped, as packets would be. */
const MAX_STREAMS_PER_PEER = 16;
/** How long a closing member waits for its open streams. */
const CLOSE_LIMIT_MS = 1000;

/** Sends the broadcasts that fit in no packet, each on a stream of its own. */
export class LongBroadcasts implements AsyncDisposable {
  readonly #runtime: Runtime;
  readonly #exchanges: Exchanges;
  readonly #closed = new AbortController();
  /** The sends in progress, by destination address. */
  readonly #sending = new Map<string, Set<Promise<void>>>();

  /**
   * @param exchangesUntil creates an `Exchanges` whose streams end when the given signal aborts. The member's own
   * `Exchanges` cannot be used, because its streams end as soon as the member begins to close.
   */
  constructor(runtime: Runtime, exchangesUntil: (closed: AbortSignal) => Exchanges) {
    this.#runtime = runtime;
    this.#exchanges = exchangesUntil(this.#closed.signal);
  }

  get isIdle(): boolean {
    return this.#sending.size === 0;
  }

  /** Never rejects. */
  async send(to: Address, payload: Uint8Array): Promise<void> {
    const peer = formatAddress(to);
    const open = this.#sending.get(peer) ?? new Set();
    if (open.size >= MAX_STREAMS_PER_PEER) return;
    const sent = this.#exchanges.sendUser(to, payload);
    this.#sending.set(peer, open.add(sent));
    try {
      await sent;
    } catch (err) {
      this.#runtime.log.debug({ to: peer, err }, 'a long broadcast was not sent');
    } finally {
      open.delete(sent);
      if (open.size === 0) this.#sending.delete(peer);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const timers = unfakedTimers(this.#runtime.timers);
    // Under virtual time, the streams are cut at once. A test may await `close()` without advancing its virtual time,
    // and a wait on those timers would never end.
    if (timers === this.#runtime.timers) this.#closed.abort();
    using _limit = timers.after(CLOSE_LIMIT_MS, () => this.#closed.abort());
    await Promise.allSettled([...this.#sending.values()].flatMap((open) => [...open]));
  }
}
