import { promises as dns } from 'node:dns';
import { onAbort } from '@ml/runtime/internal';

/** c-ares never waits longer than this for one try, whatever timeout it is given. */
const LONGEST_TRY_MS = 5000;
/**
 * The most queries for one channel (see {@link Channels}). After this many answers, c-ares stops using the configured
 * timeout, and derives one from their latency, which can be as short as 1 s.
 */
const MAX_QUERIES = 3;

/** What to ask for, and where. */
export interface Question {
  readonly name: string;
  readonly server: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

interface Channel extends Pick<Question, 'server' | 'timeoutMs'> {
  readonly resolver: dns.Resolver;
  /** The names that the channel was asked for, in lower case. */
  readonly names: string[];
}

/**
 * Lends each query a `dns.Resolver`, which is a *channel* of c-ares, the DNS client of Node.js. Creating a channel
 * takes three times as long as a query, so channels are reused. That is done only while a channel still behaves like a
 * new one: for at most `MAX_QUERIES` queries, and never for a name that it may have cached.
 */
export class Channels {
  readonly #idle: Channel[] = [];

  async ask<T>(question: Question, send: (resolver: dns.Resolver) => Promise<T>): Promise<T> {
    const channel = this.#take(question);
    channel.names.push(question.name.toLowerCase());
    using _link = onAbort(question.signal, () => channel.resolver.cancel());
    try {
      return await send(channel.resolver);
    } finally {
      if (channel.names.length < MAX_QUERIES) this.#idle.push(channel);
    }
  }

  #take({ name, server, timeoutMs }: Question): Channel {
    const idle = this.#idle.pop();
    // c-ares caches a channel's answers unless the runtime turns that off, so no channel is asked for a name twice.
    const isNewName = idle?.names.includes(name.toLowerCase()) === false;
    if (isNewName && idle.server === server && idle.timeoutMs === timeoutMs) return idle;
    const tries = Math.ceil(timeoutMs / LONGEST_TRY_MS);
    const resolver = new dns.Resolver({ timeout: timeoutMs, tries });
    resolver.setServers([server]);
    return { resolver, server, timeoutMs, names: [] };
  }
}
