import { Namespace } from './netns.ts';

const ZONES = ['a', 'b', 'c'] as const;

export type Zone = (typeof ZONES)[number];

/** Three availability zones: a network namespace each, with a link of its own to each of the others. */
export class Zones implements AsyncDisposable {
  readonly namespaces: Readonly<Record<Zone, Namespace>>;
  readonly #cleanup: AsyncDisposableStack;

  private constructor(
    namespaces: Readonly<Record<Zone, Namespace>>,
    cleanup: AsyncDisposableStack,
  ) {
    this.namespaces = namespaces;
    this.#cleanup = cleanup;
  }

  static async create(): Promise<Zones> {
    const cleanup = new AsyncDisposableStack();
    try {
      const create = async (): Promise<Namespace> => cleanup.use(await Namespace.create());
      const zones = new Zones({ a: await create(), b: await create(), c: await create() }, cleanup);
      await zones.#link('a', 'b');
      await zones.#link('a', 'c');
      await zones.#link('b', 'c');
      return zones;
    } catch (error) {
      await cleanup[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Bytes that have crossed from one zone to another, with all headers. Requests of the test do not count. */
  async crossedBytes(): Promise<number> {
    let bytes = 0;
    for (const zone of ZONES) {
      const table = await this.namespaces[zone].exec('cat', '/proc/net/dev');
      for (const [, received] of table.matchAll(/^\s*to-\w:\s*(\d+)/gm)) bytes += Number(received);
    }
    return bytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup[Symbol.asyncDispose]();
  }

  async #link(one: Zone, other: Zone): Promise<void> {
    const peer = ['peer', 'name', `to-${one}`, 'netns', this.namespaces[other].name];
    await this.namespaces[one].exec('ip', 'link', 'add', `to-${other}`, 'type', 'veth', ...peer);
    await this.#route(one, other);
    await this.#route(other, one);
    await this.namespaces[one].waitForLink(`to-${other}`);
    await this.namespaces[other].waitForLink(`to-${one}`);
  }

  async #route(from: Zone, to: Zone): Promise<void> {
    const here = this.namespaces[from];
    const link = `to-${to}`;
    await here.exec('ip', 'link', 'set', link, 'up');
    await here.exec(
      'ip',
      'route',
      'add',
      this.namespaces[to].address,
      'dev',
      link,
      'src',
      here.address,
    );
  }
}
