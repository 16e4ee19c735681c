import type { Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { type Runtime, sleep } from '@ml/runtime';
import { isRecord, onAbort } from '@ml/runtime/internal';
import type { DrainableServer } from './drainable-server.ts';

/**
 * How long keep-alive clients get to send another request, whose response tells them to reconnect. Closing an idle
 * connection at once would race with that request, and reset it.
 */
const KEEP_ALIVE_GRACE_MS = 2000;
/** How long WebSockets get to close after the server has stopped listening. */
const UPGRADE_GRACE_MS = 1000;
const POLL_MS = 50;
/** The symbol under which a server lists the parsers of its connections. */
const PARSERS = 'http.server.connections';

/** The HTTP server itself, or that of Socket.IO. Undefined for anything else. */
export function httpServerOf(given: unknown): Server | undefined {
  if (!isRecord(given)) return undefined;
  const server = Object(given['httpServer'] ?? given);
  return typeof server.closeIdleConnections === 'function' ? server : undefined;
}

/**
 * Answers the requests in flight, moves keep-alive clients and WebSockets off the server, and closes it. When the signal
 * aborts, the remaining connections are destroyed.
 */
export async function drainServer(
  given: DrainableServer,
  { runtime, signal }: { readonly runtime: Runtime; readonly signal: AbortSignal },
): Promise<void> {
  const server = httpServerOf(given);
  if (server === undefined) return;
  using _deadline = onAbort(signal, () => {
    server.close();
    server.closeAllConnections();
    for (const socket of socketsOf(server)) socket.destroy();
  });
  const whileConnected = async (limitMs: number, act?: () => void): Promise<void> => {
    const endsAt = runtime.clock.now() + limitMs;
    while (runtime.clock.now() < endsAt && (await connectionCount(server)) > 0) {
      act?.();
      await sleep(runtime, POLL_MS, { signal });
    }
  };
  const closeIdle = (): void => server.closeIdleConnections();

  server.prependListener('request', (_request, response: ServerResponse) => {
    if (!response.headersSent) response.setHeader('Connection', 'close');
  });
  await whileConnected(KEEP_ALIVE_GRACE_MS);
  const closing = given.close();
  await whileConnected(UPGRADE_GRACE_MS, closeIdle);
  await whileConnected(Number.POSITIVE_INFINITY, () => {
    closeIdle();
    for (const socket of socketsWithoutRequest(server)) socket.destroy();
  });
  await closing;
}

function connectionCount(server: Server): Promise<number> {
  return new Promise((resolve) => server.getConnections((_error, count) => resolve(count ?? 0)));
}

/** A server forgets a socket once it is upgraded, and Node has no public list of sockets. */
function socketsOf(server: Server): readonly Socket[] {
  const handles: readonly (Socket & { readonly server?: unknown })[] =
    Object(process)._getActiveHandles?.() ?? [];
  return handles.filter((handle) => handle.server === server);
}

/**
 * The sockets that were upgraded or have never sent a byte, which `closeIdleConnections()` leaves open. None if this
 * runtime does not keep its HTTP parsers where Node does.
 */
function socketsWithoutRequest(server: Server): readonly Socket[] {
  const key = Object.getOwnPropertySymbols(server).find(
    ({ description }) => description === PARSERS,
  );
  const parsers: readonly { readonly socket?: Socket }[] | undefined =
    key && Object(server)[key]?.all?.();
  if (parsers === undefined) return [];
  // Under TLS the handle belongs to the TCP socket below.
  const busy = new Set(
    parsers.flatMap(({ socket }) => (socket?.bytesRead ? [socket, Object(socket)._parent] : [])),
  );
  return socketsOf(server).filter((socket) => !busy.has(socket));
}
