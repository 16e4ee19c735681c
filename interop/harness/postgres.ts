import { existsSync, readdirSync } from 'node:fs';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { HarnessError } from './errors.ts';
import type { FaultSite } from './faultnet.ts';
import { ManagedProcess } from './managed-process.ts';

const VERSIONS_DIR = '/usr/lib/postgresql';
/** Neither server runs as root. Changing the user clears the parent-death signal, so it is set again. */
const AS_POSTGRES = '--reuid postgres --regid postgres --clear-groups --pdeathsig SIGKILL'.split(
  ' ',
);
const BOUNCER_PORT = 6432;

/** Debian's PostgreSQL in a temporary folder, which it also has its Unix socket in. */
export class Postgres implements AsyncDisposable {
  readonly #cleanup = new AsyncDisposableStack();
  readonly #folder: string;
  #server: ManagedProcess | undefined;

  private constructor(folder: string) {
    this.#folder = folder;
    this.#cleanup.defer(() => rm(folder, { recursive: true, force: true }));
    this.#cleanup.defer(() => this.crash());
  }

  /** @throws {HarnessError} when PostgreSQL is not installed or does not start */
  static async create(): Promise<Postgres> {
    if (!existsSync(VERSIONS_DIR)) throw new HarnessError('install the Debian package postgresql');
    const folder = await mkdtemp(join(tmpdir(), 'ml-postgres-'));
    await chmod(folder, 0o777);
    const postgres = new Postgres(folder);
    const args = ['-D', 'data', '--auth=trust', '--no-sync', '--encoding=UTF8', '--locale=C'];
    const init = await postgres.#spawn(binary('initdb'), args);
    if ((await init.ended).code !== 0) throw new HarnessError(init.tail());
    await postgres.start();
    return postgres;
  }

  /** A pool on the Unix socket, which ends with the server. */
  pool(config: pg.PoolConfig = {}): pg.Pool {
    const pool = new pg.Pool({ host: this.#folder, user: 'postgres', ...config });
    pool.on('error', () => {});
    this.#cleanup.defer(() => pool.end());
    return pool;
  }

  async start(): Promise<void> {
    const args = ['-D', 'data', '-k', this.#folder, '-h', ''];
    const server = await this.#spawn(binary('postgres'), args);
    this.#server = server;
    await server.line(/ready to accept connections/, 60_000);
  }

  /** Stops without a checkpoint, so that the next start has to recover. */
  async crash(): Promise<void> {
    this.#server?.signal('SIGQUIT');
    await this.#server?.ended;
  }

  /** Starts PgBouncer in transaction mode at an address, such as a machine's in a fault network, and returns its URL. */
  async bouncer(
    { address, namespace }: Pick<FaultSite, 'address'> & Partial<FaultSite>,
    port: number = BOUNCER_PORT,
  ): Promise<string> {
    const settings = [
      '[databases]',
      `postgres = host=${this.#folder} user=postgres`,
      '[pgbouncer]',
      `listen_addr = ${address}`,
      `listen_port = ${port}`,
      'unix_socket_dir =',
      'auth_type = any',
      'pool_mode = transaction',
      'default_pool_size = 2',
      'server_login_retry = 1',
      // Fails the test if a statement relies on its session.
      'server_reset_query_always = 1',
    ];
    await writeFile(join(this.#folder, 'pgbouncer.ini'), settings.join('\n'));
    const bouncer = await this.#spawn('/usr/sbin/pgbouncer', ['pgbouncer.ini'], namespace);
    await this.#cleanup.use(bouncer).line(/process up/);
    return `postgres://postgres@${address}:${port}/postgres`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup[Symbol.asyncDispose]();
  }

  #spawn(program: string, args: readonly string[], namespace?: FaultSite['namespace']) {
    const command = { command: 'setpriv', args: [...AS_POSTGRES, program, ...args] };
    return ManagedProcess.start({ name: program, ...command, cwd: this.#folder, namespace });
  }
}

function binary(name: string): string {
  const newest = Math.max(...readdirSync(VERSIONS_DIR).map(Number));
  return join(VERSIONS_DIR, String(newest), 'bin', name);
}
