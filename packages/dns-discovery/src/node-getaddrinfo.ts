import { promises as dns } from 'node:dns';
import { errorMessage } from '@ml/runtime';
import { errorCode, untilAborted } from '@ml/runtime/internal';
import { queryError } from './node-queries.ts';

/**
 * The waiting and running lookups of this process, oldest first. Callers that ask for the same name share one lookup,
 * which bounds the queue.
 */
const queue = new Map<string, Promise<readonly string[]>>();

/**
 * Asks the C library, one name at a time. libuv runs only two such calls at once and cannot cancel them, so two names
 * that get no answer would block all other lookups of the program. D-31 @throws {DnsQueryError}
 */
export function getaddrinfo(
  host: string,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  let found = queue.get(host);
  if (found === undefined) {
    found = Promise.allSettled(queue.values()).then(() => lookUp(host));
    queue.set(host, found);
    void Promise.allSettled([found]).then(() => queue.delete(host));
  }
  return untilAborted(found, signal, 'a DNS query');
}

async function lookUp(host: string): Promise<readonly string[]> {
  try {
    return (await dns.lookup(host, { all: true, verbatim: true })).map(({ address }) => address);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOTFOUND' || code === 'ENODATA') return [];
    throw queryError(host, errorMessage(error), error);
  }
}
