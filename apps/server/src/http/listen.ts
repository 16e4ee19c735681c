import { once } from 'node:events';
import { createServer } from 'node:net';
import { errorMessage, MlError } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import type { FastifyInstance } from 'fastify';

/** The pages cannot be served at the wanted address, mostly because another process has the port. Nothing stays open. */
class ListenError extends MlError<'ML_SERVER_LISTEN'> {
  constructor(where: string, flag: string, options: ErrorOptions) {
    const { cause } = options;
    const reason = errorMessage(cause);
    super(
      'ML_SERVER_LISTEN',
      `cannot serve HTTP on ${where}: ${reason}. Choose another ${flag} (port 0 takes any free one)`,
      options,
    );
  }
}

/** The unprivileged ports that the Fetch standard blocks. Neither a browser nor a command could reach pages there. */
const BLOCKED_PORTS: ReadonlySet<number> = new Set([
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669,
  6679, 6697, 10_080,
]);

/** Where the pages are served. */
export interface ListenOptions {
  /** Empty: all addresses, with IPv6 if the machine has it. */
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
  /** The flag that says where, for errors. */
  readonly flag: string;
  /** How many ports after `port` are tried when it is in use, or when browsers block it. Default 0. */
  readonly moreTries?: number;
}

/** Starts to listen. Resolves to the port. @throws {ListenError} */
export async function listen(app: FastifyInstance, options: ListenOptions): Promise<number> {
  const { host, port, flag, moreTries = 0 } = options;
  if (moreTries > 0 && BLOCKED_PORTS.has(port))
    return await listen(app, { ...options, port: port + 1 });
  try {
    await listenOn(app, host, port);
  } catch (cause) {
    // Windows answers EACCES for the ports that it reserves.
    const taken =
      errorCode(cause) === 'EADDRINUSE' || (errorCode(cause) === 'EACCES' && port >= 1024);
    if (taken && moreTries > 0 && port > 0 && port < 65_535) {
      return await listen(app, { ...options, port: port + 1, moreTries: moreTries - 1 });
    }
    throw new ListenError(`${host === '' ? 'port ' : `${host}:`}${port}`, flag, { cause });
  }
  const bound = app.server.address();
  return typeof bound === 'object' && bound !== null ? bound.port : port;
}

/**
 * The first free port from `port` on that browsers do not block; 0 if the first `tries` ones are all in use, or if `port` is 0. Another process may
 * take it before it is used.
 */
export async function freePortFrom(host: string, port: number, tries: number): Promise<number> {
  const last = Math.min(65_535, port + tries - 1);
  for (let wanted = port; wanted > 0 && wanted <= last; wanted++) {
    if (!BLOCKED_PORTS.has(wanted) && (await isFree(host, wanted))) return wanted;
  }
  return 0;
}

async function isFree(host: string, port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ host, port });
    await once(server, 'listening');
  } catch {
    // The port is in use, or this process may not listen on it.
    return false;
  }
  server.close();
  await once(server, 'close');
  return true;
}

async function listenOn(app: FastifyInstance, host: string, port: number): Promise<void> {
  if (host !== '') {
    await app.listen({ host, port });
    return;
  }
  try {
    await app.listen({ host: '::', port });
  } catch (error) {
    // These codes mean that the machine has no IPv6.
    if (!['EAFNOSUPPORT', 'EADDRNOTAVAIL'].includes(errorCode(error) ?? '')) throw error;
    await app.listen({ host: '0.0.0.0', port });
  }
}
