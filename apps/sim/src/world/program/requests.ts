import { ProgramError, SimUsageError } from '../../errors.ts';
import { exchange, type Route } from './builtins/fetch.ts';
import { SimSocket } from './builtins/socket.ts';
import type { Fleet, ReplicaRef } from './fleet.ts';
import type { Listener } from './network.ts';
import { realm } from './node-realm.ts';
import { checkOptions, type Duration, milliseconds } from './options.ts';
import type { SupervisedReplica } from './replica.ts';
import type { World } from './world.ts';

/** An HTTP request from the test. */
export interface FetchOptions extends Pick<RequestInit, 'method' | 'headers' | 'body'> {
  /** Default `manual`: the test sees the redirect itself. */
  readonly redirect?: 'manual' | 'follow' | 'error';
  /** Default: the ready replicas take turns, as behind a load balancer. */
  readonly replica?: ReplicaRef;
  /** Default: the port of the replica's first HTTP server. */
  readonly port?: number;
  /** Default `30s`. */
  readonly timeout?: Duration;
}

/** How long a request waits for a replica that is about to listen. */
const LISTEN_POLL_MS = 10;

/** The test's HTTP client. */
export class Requests {
  readonly #world: World;
  readonly #fleet: Fleet;
  #turn = 0;

  constructor(world: World, fleet: Fleet) {
    this.#world = world;
    this.#fleet = fleet;
  }

  async send(path: string, options: FetchOptions): Promise<Response> {
    const known = { method: 0, headers: 0, body: 0, redirect: 0, replica: 0, port: 0, timeout: 0 };
    checkOptions('fetch', options, known);
    const { replica, port, timeout = '30s', ...init } = options;
    if (!String(path).startsWith('/')) {
      throw new SimUsageError(`fetch takes a path such as "/health", not ${JSON.stringify(path)}`);
    }
    const { scheduler, client } = this.#world;
    const timeoutMs = milliseconds('timeout', timeout, 1);
    const controller = new realm.AbortController();
    using _limit = scheduler.after(timeoutMs, () =>
      controller.abort(new ProgramError(`${path} got no response within ${timeout}`)),
    );
    let listener = this.#pick(replica, port);
    while (listener === undefined) {
      await scheduler.sleep(LISTEN_POLL_MS);
      if (controller.signal.aborted) {
        const at = port === undefined ? '' : ` at port ${port}`;
        throw new ProgramError(`${path} could not be sent: no replica listens for HTTP${at}`);
      }
      listener = this.#pick(replica, port);
    }
    const first = listener;
    const origin = `http://${first.owner.machine.address}:${first.port}`;
    const request = new realm.Request(`${origin}${path}`, { redirect: 'manual', ...init });
    const routeTo = (url: URL): Route => {
      const socket = new SimSocket(client);
      if (url.origin === new URL(origin).origin) socket.connectTo(first);
      else socket.connect({ host: url.hostname, port: url.port || 80 });
      // Node's types want a net.Socket, but its documentation allows any Duplex.
      return { createConnection: () => socket } as unknown as Route;
    };
    const response = await exchange(client, request, { routeTo, signal: controller.signal });
    // Time stands still between the test's calls, so the whole body has to arrive now.
    const whole = new realm.Response(response.body && (await response.arrayBuffer()), response);
    const { url, redirected } = response;
    return Object.defineProperties(whole, {
      url: { value: url },
      redirected: { value: redirected },
    });
  }

  #pick(ref: ReplicaRef | undefined, port: number | undefined): Listener | undefined {
    const listenerOf = ({ owner }: SupervisedReplica): Listener | undefined =>
      this.#world.network.httpListeners(owner).find((each) => (port ?? each.port) === each.port);
    if (ref !== undefined) return listenerOf(this.#fleet.find(ref));
    const ready = this.#fleet.all.filter((replica) => replica.ready);
    const listeners = ready.flatMap((replica) => listenerOf(replica) ?? []);
    return listeners[this.#turn++ % listeners.length];
  }
}
