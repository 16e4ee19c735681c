import type { Channel } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import type { Exports } from './host.ts';

/** Follows a request once it has been created. */
export type RequestObserver = (outgoing: ClientRequest) => void;

/**
 * Publishes a request of `fetch` to the diagnostics channels of undici, as Node's `fetch` does. OpenTelemetry creates its
 * client spans and its `traceparent` header from them. Undefined if nobody listens.
 */
export function observeRequest(
  channels: Exports,
  { url, method, headers }: { url: URL; method: string; headers: Headers },
): RequestObserver | undefined {
  const channel = (name: string): Channel => Object(channels).channel(`undici:${name}`);
  if (!channel('request:create').hasSubscribers) return undefined;
  const request = {
    method,
    origin: url.origin,
    path: url.pathname + url.search,
    headers: [...headers].flat(),
    addHeader(name: string, value: string): void {
      headers.append(name, value);
      request.headers.push(name, value);
    },
  };
  const publish = (name: string, more = {}): void => channel(name).publish({ request, ...more });
  publish('request:create');
  return (outgoing) => {
    const onError = (error: Error): void => publish('request:error', { error });
    outgoing.once('finish', () => publish('client:sendHeaders', { socket: outgoing.socket }));
    outgoing.on('error', onError).once('response', (incoming) => {
      const { statusCode, statusMessage: statusText, rawHeaders } = incoming;
      const response = {
        statusCode,
        statusText,
        headers: rawHeaders.map((each) => Buffer.from(each)),
      };
      publish('request:headers', { response });
      incoming
        .on('error', onError)
        .once('end', () => publish('request:trailers', { trailers: [] }));
    });
  };
}
