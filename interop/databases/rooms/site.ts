import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { pathToFileURL } from 'node:url';
import { bundleProgram } from '../../harness/bundle-program.ts';
import { ManagedProcess } from '../../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../../harness/paths.ts';
import { freePort } from '../../harness/ports.ts';

const PROGRAM = join(REPOSITORY_DIR, 'examples/rooms/src/main.ts');
const SLOTS = 5;
/** A bundle starts several times as fast as the sources. It finds the page beside those. */
const BUNDLE = {
  conditions: ['@ml/source'],
  define: { 'import.meta.url': JSON.stringify(pathToFileURL(PROGRAM)) },
  banner: {
    js: `const require = process.getBuiltinModule('module').createRequire(import.meta.url);`,
  },
};

interface Ports {
  readonly http: number;
  readonly cluster: number;
}

interface SiteOptions {
  readonly origin: string;
  readonly slots: readonly Ports[];
  readonly program: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Up to five replicas of the rooms example, behind HAProxy with round robin. */
export class Site implements AsyncDisposable {
  /** Of the balancer. */
  readonly origin: string;
  readonly #slots: readonly Ports[];
  readonly #program: string;
  readonly #env: Readonly<Record<string, string>>;
  readonly #replicas = new Map<number, ManagedProcess>();
  readonly #cleanup = new AsyncDisposableStack();

  /** @param folder for the bundle and the balancer's configuration @param env tells the replicas where to save */
  static async create(folder: string, env: Readonly<Record<string, string>>): Promise<Site> {
    const slots = [];
    while (slots.length < SLOTS) slots.push({ http: await freePort(), cluster: await freePort() });
    const address = `127.0.0.1:${await freePort()}`;
    const config = [
      'global',
      'maxconn 1000',
      'listen rooms',
      `bind ${address}`,
      'mode http',
      'balance roundrobin',
      ...['connect', 'client', 'server'].map((what) => `timeout ${what} 2m`),
      'retries 10',
      'option redispatch 1',
      'option httpchk GET /ready',
      'timeout check 5s',
      ...slots.map(
        ({ http }) => `server ${http} 127.0.0.1:${http} check inter 200ms fall 1 rise 1`,
      ),
    ];
    const file = join(folder, 'haproxy.cfg');
    await writeFile(file, `${config.join('\n')}\n`);
    const program = await bundleProgram(PROGRAM, join(folder, 'replica.mjs'), BUNDLE);
    const site = new Site({ origin: `http://${address}`, slots, program, env });
    const command = { command: '/usr/sbin/haproxy', args: ['-db', '-f', file] };
    const balancer = await ManagedProcess.start({ name: 'haproxy (a Debian package)', ...command });
    await site.#cleanup.use(balancer).line(/no server available/);
    return site;
  }

  private constructor({ origin, slots, program, env }: SiteOptions) {
    this.#program = program;
    this.origin = origin;
    this.#slots = slots;
    this.#env = env;
  }

  /** Starts a replica in each of these slots, from 0 to 4, and resolves when they serve. */
  async start(...slots: readonly number[]): Promise<void> {
    await this.startWith({}, ...slots);
  }

  /** As {@link start}, with variables that replace those of the site. */
  async startWith(env: SiteOptions['env'], ...slots: readonly number[]): Promise<void> {
    const JOIN = this.#slots.map(({ cluster }) => `127.0.0.1:${cluster}`).join();
    const starts = slots.map(async (slot) => {
      const { http, cluster } = this.#slots[slot] ?? {};
      const replica = await ManagedProcess.start({
        name: this.nameOf(slot),
        command: execPath,
        args: [this.#program],
        env: { JOIN, PORT: `${http}`, CLUSTER_PORT: `${cluster}`, ...this.#env, ...env },
      });
      this.#replicas.set(slot, this.#cleanup.use(replica));
      await replica.line(/^serves /, 120_000);
    });
    await Promise.all(starts);
  }

  /** The latest process in a slot. */
  replica(slot: number): ManagedProcess {
    const replica = this.#replicas.get(slot);
    if (replica === undefined) throw new RangeError(`no replica has run in slot ${slot}`);
    return replica;
  }

  /** How the ids of a slot's replicas begin. */
  nameOf(slot: number): string {
    return `replica-${this.#slots[slot]?.http}`;
  }

  slotOf(id: string | undefined): number {
    return this.#slots.findIndex((_ports, slot) => id?.startsWith(`${this.nameOf(slot)}-`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup[Symbol.asyncDispose]();
  }
}
