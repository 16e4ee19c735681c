import { Deferred } from '@ml/runtime';
import { ProgramError, SimUsageError } from '../../errors.ts';
import { exchange } from './builtins/http.ts';
import { SimSocket } from './builtins/socket.ts';
import type { Fleet, ReplicaRef } from './fleet.ts';
import type { Listener } from './network.ts';
import { realm } from './node-realm.ts';
import { checkOptions, type Duration, milliseconds } from './options.ts';
import type { SupervisedReplica } from './replica.ts';
import type { World } from './world.ts';

/** An HTTP request from the test. */
export interface FetchOptions extends Pick<RequestInit, 'method' | 'headers' | 'body'> {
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
    const known = { method: 0, headers: 0, body: 0, replica: 0, port: 0, timeout: 0 };
    checkOptions('fetch', options, known);
    const { replica, port, timeout = '30s', ...init } = options;
    if (!String(path).startsWith('/')) {
      throw new SimUsageError(`fetch takes a path such as "/health", not ${JSON.stringify(path)}`);
    }
    const { scheduler, network, client } = this.#world;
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
    const to = { address: listener.owner.machine.address, port: listener.port };
    const request = new realm.Request(`http://${to.address}:${to.port}${path}`, init);
    const socket = new Deferred<SimSocket>();
    network.connect(client.owner, listener, {
      to,
      done(endpoint) {
        const opened = new SimSocket(client);
        if (typeof endpoint !== 'string') opened.open(endpoint);
        socket.resolve(opened);
      },
    });
    const opened = await socket.promise;
    return await exchange(request, () => opened, controller.signal);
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
