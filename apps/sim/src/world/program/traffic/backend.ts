import realHttp from 'node:http';
import type { Timer } from '@ml/runtime';
import { seconds } from '../../../format.ts';
import type { Host } from '../builtins/host.ts';
import { SimSocket } from '../builtins/socket.ts';
import { isLoopback, type Listener } from '../network.ts';
import { systemError } from '../node-realm.ts';
import type { SimProcess } from '../process.ts';
import type { Life } from '../record.ts';
import type { PlannedRequest } from './options.ts';

/** A status with the start of the body, or why there is none. */
export type Outcome =
  | { readonly status: number; readonly body: string; readonly error?: undefined }
  | { readonly error: string; readonly canRetry: boolean; readonly hasTimedOut?: boolean };

const IDEMPOTENT = ['GET', 'HEAD', 'OPTIONS', 'TRACE'];
const REFUSAL_MS = 1;
const KEPT_BODY_BYTES = 2048;

/** One process of a replica, as the load balancer sees it. */
export class Backend {
  readonly owner: SimProcess;
  readonly lifetime: Life;
  /** Whether new connections go to it. */
  isEndpoint: boolean = false;
  /** The requests that it has answered well. */
  readonly served: Set<PlannedRequest> = new Set();
  /** Makes its keep-alive client send now; undefined while it has no such client. */
  wake: (() => void) | undefined;
  readonly #client: Host;
  readonly #port: number | undefined;
  readonly #agent = new realHttp.Agent({ keepAlive: true, maxSockets: 1 });

  constructor(
    { owner, lifetime }: Pick<Backend, 'owner' | 'lifetime'>,
    client: Host,
    port: number | undefined,
  ) {
    this.owner = owner;
    this.lifetime = lifetime;
    this.#client = client;
    this.#port = port;
    Object.assign(this.#agent, { createConnection: () => this.#connect() });
  }

  get listener(): Listener | undefined {
    const all = this.#client.network.httpListeners(this.owner);
    const fitting = all.filter(({ port }) => (this.#port ?? port) === port);
    return fitting.find(({ address }) => !isLoopback(address)) ?? fitting[0];
  }

  /** Whether its keep-alive connection is open and idle. */
  get isConnected(): boolean {
    return Object.values(this.#agent.freeSockets).some((all) =>
      all?.some(({ writable }) => writable),
    );
  }

  disconnect(): void {
    this.#agent.destroy();
  }

  /** Sends a request on the keep-alive connection or on a new one, and reads the whole response. */
  send(request: PlannedRequest, how: { keepAlive: boolean; timeoutMs: number }): Promise<Outcome> {
    const { method, path, headers, body } = request;
    const route = how.keepAlive
      ? { agent: this.#agent }
      : { createConnection: () => this.#connect() };
    const host = this.owner.machine.address;
    // Node's types want a net.Socket, but its documentation allows any Duplex.
    const options = { host, method, path, headers, ...route } as realHttp.RequestOptions;
    let limit: Timer;
    return new Promise<Outcome>((resolve) => {
      const outgoing = realHttp.request(options, (response) => {
        let body = '';
        response.on('data', (chunk: Buffer) => {
          if (body.length < KEPT_BODY_BYTES) body += chunk.toString('utf8', 0, KEPT_BODY_BYTES);
        });
        response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
        response.on('error', () => resolve({ error: 'an incomplete response', canRetry: false }));
      });
      limit = this.#client.owner.timer(how.timeoutMs, () => {
        const error = `no response within ${seconds(how.timeoutMs)}`;
        resolve({ error, canRetry: false, hasTimedOut: true });
        outgoing.destroy();
      });
      outgoing.on('error', ({ code = 'an error' }: NodeJS.ErrnoException) => {
        // No server can avoid closing an idle connection just as a request is sent. Go's client and nginx retry those too.
        const isHarmless = IDEMPOTENT.includes(method) || Object(outgoing.socket).hasUnread;
        resolve({ error: code, canRetry: outgoing.reusedSocket && isHarmless });
      });
      outgoing.end(body);
    }).finally(() => limit[Symbol.dispose]());
  }

  #connect(): SimSocket {
    const { listener } = this;
    const { owner } = this.#client;
    const socket = new SimSocket(this.#client);
    if (listener !== undefined) socket.connectTo(listener);
    else if (this.owner.ending?.type !== 'lost') {
      owner.timer(REFUSAL_MS, () => socket.destroy(systemError('ECONNREFUSED', 'nobody listens')));
    }
    return socket;
  }
}
