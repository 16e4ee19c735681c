import { Agent, type ClientRequest, type IncomingMessage, request as openRequest } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Runtime, sleep, TimeoutError } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import { DialError } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { MemberGoneError } from '../../errors.ts';
import type { ClusterMember } from '../../members/members.ts';
import type { Fields } from './node-fields.ts';

/** Time between attempts to connect to the owner, and for how long to try. */
const RETRY_INTERVAL_MS = 50;
const RETRY_LIMIT_MS = 3000;
/** Idle connections are closed before the other server does it, after 5 s. */
const IDLE_LIMIT_MS = 4000;

/** Where to reach a member's HTTP server. */
export interface Target {
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

/** The port of a member's HTTP server; undefined if it has none. */
export type PortOf = (member: ClusterMember) => number | undefined;

export interface Dial {
  readonly request: IncomingMessage;
  readonly headers: Fields;
  /** The current owner; undefined if that is this process. */
  readonly owner: () => Target | undefined;
  /** Whether an idle connection may be used. */
  readonly reuse: boolean;
}

/** A connected request that has sent nothing yet. */
export interface Upstream {
  readonly owner: Target;
  readonly request: ClientRequest;
}

/** Why an owner must not be dialled at present; undefined if it may be. */
type Objection = (owner: Target) => Promise<string | undefined>;

/** The connections to the HTTP servers of other members. */
export class Upstreams {
  readonly #runtime: Runtime;
  readonly #objection: Objection;
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_LIMIT_MS });
  /** Open requests and tunnels, by the id of the member. */
  readonly #open = new Map<string, Set<ClientRequest | Duplex>>();

  constructor(runtime: Runtime, objection: Objection) {
    this.#runtime = runtime;
    this.#objection = objection;
  }

  /**
   * Connects to the owner; undefined if that is this process. Retries, because the key of a dead owner soon moves.
   * @throws {DialError} when nobody could be reached for 3 s
   */
  async dial({
    request,
    headers,
    owner: currentOwner,
    reuse,
  }: Dial): Promise<Upstream | undefined> {
    const { clock, timers } = this.#runtime;
    const giveUpAt = clock.now() + RETRY_LIMIT_MS;
    for (;;) {
      const owner = currentOwner();
      if (owner === undefined) return undefined;
      const objection = await this.#objection(owner);
      if (objection !== undefined) {
        if (clock.now() >= giveUpAt) throw new DialError('unreachable', objection);
        await sleep(this.#runtime, RETRY_INTERVAL_MS);
        continue;
      }
      const { id, host, port } = owner;
      const agent = reuse && this.#agent;
      const upstream = openRequest({
        host,
        port,
        agent,
        headers,
        method: request.method,
        path: urlOf(request),
      });
      this.track(id, upstream);
      // The listener stays: an error between connecting and forwarding must not end the process.
      upstream.on('error', () => {});
      if (upstream.reusedSocket) return { owner, request: upstream };
      using _limit = timers.after(RETRY_LIMIT_MS, () =>
        upstream.destroy(new TimeoutError('connecting', RETRY_LIMIT_MS)),
      );
      const failure = await failureToConnect(upstream);
      if (failure === undefined) return { owner, request: upstream };
      await sleep(this.#runtime, RETRY_INTERVAL_MS);
      if (clock.now() >= giveUpAt && currentOwner()?.id === id) throw unreachable(owner, failure);
    }
  }

  /** Ends the stream when the member dies. */
  track(id: string, stream: ClientRequest | Duplex): void {
    const streams = this.#open.get(id) ?? new Set();
    this.#open.set(id, streams.add(stream));
    stream.once('close', () => {
      streams.delete(stream);
      if (streams.size === 0 && this.#open.get(id) === streams) this.#open.delete(id);
    });
  }

  died(id: string): void {
    for (const stream of this.#open.get(id) ?? []) stream.destroy(new MemberGoneError(id, 'http'));
  }
}

/** Resolves with undefined once the request is connected. */
function failureToConnect(upstream: ClientRequest): Promise<Error | undefined> {
  return new Promise((resolve) => {
    upstream.once('error', resolve).once('socket', (socket: Socket) => {
      ignoreWriteErrors(socket);
      if (socket.connecting) socket.once('connect', () => resolve(undefined));
      else resolve(undefined);
    });
  });
}

function unreachable({ id, host, port }: Target, cause: Error): DialError {
  const isRefused = errorCode(cause) === 'ECONNREFUSED';
  const problem = isRefused
    ? 'refuses connections: add the port to its meta with setMeta() after listen(), withdraw it before shutdown(), and listen on that address'
    : 'cannot be reached: check the network and its firewalls';
  const message = `${id} is still a member, but its HTTP port ${formatAddress({ host, port })} ${problem}`;
  return new DialError(isRefused ? 'refused' : 'unreachable', message, { cause });
}

/**
 * An owner that refuses a large body answers early and closes the connection. The next write then fails, and Node would
 * destroy the socket with the response unread. Reading reports a broken connection anyway.
 */
function ignoreWriteErrors(socket: Socket): void {
  const { _write: write, _writev: writev } = socket;
  socket._write = (chunk, encoding, done) => write.call(socket, chunk, encoding, () => done());
  if (writev) socket._writev = (chunks, done) => writev.call(socket, chunks, () => done());
}

/** Express cuts the path at which a middleware is mounted off `url`. */
function urlOf(request: IncomingMessage): string {
  const original = 'originalUrl' in request ? request.originalUrl : undefined;
  return typeof original === 'string' ? original : (request.url ?? '/');
}
