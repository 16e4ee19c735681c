import { POSTGRES } from '../activity.ts';
import { Fake } from '../fakes.ts';
import type { Journal } from '../journal.ts';
import type { Network } from '../network.ts';
import type { Machine, SimProcess } from '../process.ts';
import { Connection } from './connection.ts';
import { Database } from './database.ts';
import { Logins } from './logins.ts';
import type { Engine } from './node-pglite.ts';
import { columnsOf, message, typeOf } from './protocol.ts';

/** Where the simulated PostgreSQL runs. */
export const POSTGRES_MACHINE: Machine = { name: POSTGRES, address: '192.0.2.2' };

const PORT = 5432;
/** The settings that PostgreSQL reports to a new connection. */
const REPORTED = [
  ...['client_encoding', 'DateStyle', 'default_transaction_read_only', 'in_hot_standby'],
  ...['integer_datetimes', 'IntervalStyle', 'is_superuser', 'server_encoding', 'server_version'],
  ...['session_authorization', 'standard_conforming_strings', 'TimeZone'],
];

/** PostgreSQL at a simulated port. Programs reach it with their own driver. */
export class PostgresServer {
  /** It breaks as a fake does. */
  readonly fake: Fake;
  /** The variables by which drivers find it. */
  readonly env: Readonly<Record<string, string>> = {
    DATABASE_URL: `postgres://postgres:postgres@${POSTGRES_MACHINE.address}:${PORT}/postgres`,
    ...{ PGHOST: POSTGRES_MACHINE.address, PGPORT: `${PORT}` },
    ...{ PGUSER: 'postgres', PGPASSWORD: 'postgres', PGDATABASE: 'postgres' },
  };
  readonly database: Database;

  constructor(
    owner: SimProcess,
    engine: Engine,
    { network, journal }: { network: Network; journal: Journal },
    maxConnections: number | undefined,
  ) {
    const { scheduler } = owner;
    const fake = new Fake(POSTGRES, undefined, scheduler);
    const connections = new Set<Connection>();
    this.fake = fake;
    this.database = new Database(engine, scheduler, journal);
    const context = {
      ...{ fake, database: this.database, parameters: reportedSettings(engine) },
      logins: new Logins(journal, maxConnections),
      onClosed: (connection: Connection) => void connections.delete(connection),
    };
    owner.cleanups.add(engine.release);
    fake.isImported = true;
    fake.onChange = () => {
      for (const connection of [...connections]) connection.onFaultChange();
    };
    network.addServer(owner.machine);
    network.listen({
      ...{ owner, address: owner.machine.address, port: PORT, speaksHttp: false },
      refuses: (dialer) => fake.has('down', dialer),
      accept(endpoint) {
        const connection = new Connection(endpoint, context);
        connections.add(connection);
        connection.onFaultChange();
      },
    });
  }

  get transactions(): number {
    return this.database.transactions;
  }
}

function reportedSettings(engine: Engine): ReadonlyMap<string, string> {
  const sql = `SET SESSION AUTHORIZATION postgres; SELECT ${REPORTED.map((name) => `current_setting('${name}')`).join()}`;
  const row = engine.run([message('Q', sql)], () => '').find((each) => typeOf(each) === 'D');
  const values = row === undefined ? [] : columnsOf(row);
  return new Map(REPORTED.map((name, at) => [name, values[at] ?? '']));
}
