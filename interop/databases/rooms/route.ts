import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A TCP port that leads to a Unix socket, and can fall silent as a broken network does. */
export class Route implements AsyncDisposable {
  readonly #server = createServer((client) => this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #path: string;
  #isCut: boolean = false;

  static async to(path: string): Promise<Route> {
    const route = new Route(path);
    await once(route.#server.listen(0, '127.0.0.1'), 'listening');
    return route;
  }

  private constructor(path: string) {
    this.#path = path;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.unpipe();
  }

  /** Ends the silent connections, and serves new ones. */
  heal(): void {
    this.#isCut = false;
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.heal();
    await once(this.#server.close(), 'close');
  }

  #accept(client: Socket): void {
    this.#sockets.add(client.on('error', () => {}));
    if (this.#isCut) return;
    const server = connect(this.#path).on('error', () => {});
    this.#sockets.add(server);
    client.pipe(server).pipe(client);
  }
}
