import type { Logger } from '@ml/runtime';
import type { Address } from '@ml/transport';
import type { ServerConfig } from '../config/server-config.ts';
import type { Playground } from '../http/playground.ts';
import { filtered } from '../member/logger.ts';
import { openServer, type Server, type ServerOptions } from '../server.ts';

type DevNodeOptions = Omit<ServerOptions, 'config'>;

/** One node of the local cluster. It can be killed and started again, with the same name and ports. */
export class DevNode implements AsyncDisposable {
  readonly name: string;
  readonly url: string;
  readonly httpPort: number;
  /** Where it gossips. */
  readonly address: Address;
  readonly #config: ServerConfig;
  readonly #options: DevNodeOptions;
  #server: Server | undefined;
  #killed: AbortController;

  private constructor(
    server: Server,
    config: ServerConfig,
    { killed, ...options }: DevNodeOptions & { readonly killed: AbortController },
  ) {
    const { kv, gossipAddress } = server.member;
    this.name = kv.name;
    this.url = server.url;
    this.httpPort = server.httpPort;
    this.address = gossipAddress;
    // Others know the node by this address, and only a node that has left may come back with another one.
    this.#config = {
      ...config,
      server: { ...config.server, httpListenPort: server.httpPort },
      memberlist: { ...config.memberlist, bindPort: gossipAddress.port },
    };
    this.#options = { ...options, morePorts: 0 };
    this.#server = server;
    this.#killed = killed;
  }

  /** Listens, but does not start yet. */
  static async open(config: ServerConfig, options: DevNodeOptions): Promise<DevNode> {
    const killed = new AbortController();
    const log = logUntil(killed.signal, options.log);
    const server = await openServer({ ...options, config, log });
    return new DevNode(server, config, { ...options, killed });
  }

  get isRunning(): boolean {
    return this.#server !== undefined;
  }

  async start(options: { readonly signal: AbortSignal }): Promise<void> {
    await this.#server?.start(options);
  }

  /** Ends the node as a crash would: it does not say goodbye. */
  async kill(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    this.#killed.abort();
    // With gossip closed first, it cannot announce its leave. Closing only the server would mark its instance as LEAVING.
    await server?.member.kv.close();
    await server?.[Symbol.asyncDispose]();
  }

  /** Starts the node again after {@link kill}. */
  async revive(): Promise<void> {
    if (this.#server !== undefined) return;
    this.#killed = new AbortController();
    const log = logUntil(this.#killed.signal, this.#options.log);
    this.#server = await openServer({ ...this.#options, config: this.#config, log });
    await this.#server.start({ signal: new AbortController().signal });
  }

  async leave(): Promise<void> {
    await this.#server?.leave();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }
}

/** A crashed process writes no log. */
function logUntil(killed: AbortSignal, log: Logger): Logger {
  return filtered(log, () => !killed.aborted);
}

/** Lets the console kill and revive the nodes. @param nodes may still grow. */
export function playgroundOf(nodes: readonly DevNode[]): Playground {
  return {
    nodes: () => nodes.map(({ name, isRunning }) => ({ name, isRunning })),
    turn: async (name, on) => {
      const node = nodes.find((one) => one.name === name);
      await (on ? node?.revive() : node?.kill());
    },
  };
}
