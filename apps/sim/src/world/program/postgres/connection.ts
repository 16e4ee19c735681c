import { abridged, seconds } from '../../../format.ts';
import { POSTGRES } from '../activity.ts';
import type { Endpoint } from '../connection.ts';
import type { Fake } from '../fakes.ts';
import type { SimProcess } from '../process.ts';
import type { Database } from './database.ts';
import { effectsOf } from './effects.ts';
import { REFUSED_CODE } from './execution.ts';
import { type Logins, SUPERUSER } from './logins.ts';
import { SERIALIZED } from './overlaps.ts';
import {
  errorResponse,
  type Message,
  MessageReader,
  message,
  REQUEST_CODES,
  readyForQuery,
  stringsOf,
  typeOf,
} from './protocol.ts';
import type { Client, Session, Settings } from './session.ts';
import { settingOf } from './shared-backend.ts';

/** What all connections of a server share. */
export interface ServerContext {
  readonly database: Database;
  readonly logins: Logins;
  readonly fake: Fake;
  /** What a new connection is told about the server. */
  readonly parameters: Settings;
  onClosed(connection: Connection): void;
}

const PROTOCOL_VIOLATION = '08P01';
/** Parameters of a startup packet that are no settings. Every name stands for the one database. */
const NO_SETTINGS = ['user', 'database', 'options', 'replication', 'client_encoding'];
/** Text format, and no columns: the engine has not seen the statement yet. */
const COPY_IN_RESPONSE = message('G', Buffer.alloc(3));
/** The types that a client may send. The engine would end on any other. */
const FRONTEND_TYPES = 'QPBDECSH';

/** The server's end of one connection: its handshake, and the faults between it and its replica. */
export class Connection implements Client {
  readonly name: string;
  readonly #endpoint: Endpoint;
  readonly #process: SimProcess;
  readonly #context: ServerContext;
  readonly #reader = new MessageReader();
  /** What has arrived, and what is to be sent, while a fault holds it back. */
  readonly #arrived: (() => void)[] = [];
  readonly #outbox: { readonly dueMs: number; readonly send: () => void }[] = [];
  /** Each ends a wait of the process for an answer. */
  readonly #unanswered = new Set<() => void>();
  #session: Session | undefined;
  #batch: Message[] = [];
  #isCopying: boolean = false;
  #isClosed: boolean = false;

  constructor(endpoint: Endpoint, context: ServerContext) {
    this.#endpoint = endpoint;
    this.#process = endpoint.remoteProcess;
    this.#context = context;
    this.name = this.#process.name;
    const onEnd = (): void => this.#whenReachable(() => this.#close(false));
    endpoint.attach({ onData: (bytes) => this.#onData(bytes), onEnd, onError: onEnd });
  }

  isImpaired(): boolean {
    const { blocked, turnMs, longTurns, ending } = this.#process;
    const isHeld = this.#outbox.length > 0 && this.#session?.isParked !== true;
    return (
      blocked ||
      turnMs > 0 ||
      longTurns.isBlocking ||
      ending !== undefined ||
      isHeld ||
      this.#context.fake.isBrokenFor(this.name)
    );
  }

  send(messages: readonly Message[], afterMs = 0): void {
    const bytes = Buffer.concat(messages);
    this.#inOrder(afterMs, () => this.#endpoint.write(bytes, () => {}));
  }

  terminate(code: string, text: string): void {
    this.send([errorResponse(code, text, 'FATAL')]);
    this.#isClosed = true;
    this.#process.scheduler.after(0, () => this.#inOrder(0, () => this.#close(false)));
  }

  /** Applies the faults that are in force now. */
  onFaultChange(): void {
    if (this.#context.fake.has('down', this.name)) this.#close(true);
    while (!this.#isCutOff && this.#arrived.length > 0) this.#arrived.shift()?.();
    this.#flush();
  }

  get #isCutOff(): boolean {
    return this.#context.fake.has('partition', this.name);
  }

  #onData(bytes: Buffer): boolean {
    this.#reader.push(bytes);
    while (!this.#isClosed) {
      const next = this.#reader.next(this.#session === undefined ? 'startup' : 'message');
      if (next === undefined) break;
      if (next === 'invalid') this.terminate(PROTOCOL_VIOLATION, 'invalid message length');
      else if (this.#session === undefined) this.#onStartup(next);
      else this.#onMessage(this.#session, next);
    }
    return true;
  }

  #onStartup(packet: Buffer): void {
    const { database } = this.#context;
    const code = packet.readUInt32BE(4);
    if (code === REQUEST_CODES.cancel && packet.length >= 12) {
      this.#whenReachable(() => {
        database.cancel(packet.readUInt32BE(8));
        this.#close(false);
      });
      return;
    }
    const { end } = this.#wait(() => 'a new connection');
    if (code === REQUEST_CODES.ssl || code === REQUEST_CODES.gss) this.send([Buffer.from('N')]);
    else if (code >> 16 !== 3) this.terminate(REFUSED_CODE, 'unsupported frontend protocol');
    else this.#logIn(startupParameters(packet));
    this.#inOrder(0, end);
  }

  #logIn(given: Settings): void {
    const { database, logins, parameters } = this.#context;
    const role = logins.roleOf(this, given.get('user') ?? SUPERUSER.name, database.roles);
    const rejection = logins.rejection(this, role, database.sessions);
    if (rejection !== undefined) {
      this.terminate(...rejection);
      return;
    }
    this.#session = database.open(this, startupSettings(given), role.name);
    const { pid } = this.#session;
    const reported = new Map(parameters)
      .set('session_authorization', role.name)
      .set('is_superuser', role.isSuperuser ? 'on' : 'off');
    const statuses = [...reported].map(([name, value]) => message('S', name, value));
    this.send([message('R', 0), ...statuses, message('K', pid, pid), readyForQuery('I')]);
  }

  #onMessage(session: Session, next: Message): void {
    const type = typeOf(next);
    if (type === 'X') this.#whenReachable(() => this.#close(false));
    else if (this.#isCopying) {
      if (type === 'd' || type === 'c' || type === 'f') this.#batch.push(next);
      else if (type !== 'H' && type !== 'S')
        this.terminate(PROTOCOL_VIOLATION, 'COPY has not ended');
      if (type === 'c' || type === 'f') this.#submit(session, true);
    } else if (FRONTEND_TYPES.includes(type)) {
      this.#batch.push(next);
      const sql =
        type === 'Q' || type === 'P'
          ? stringsOf(next, type === 'Q' ? 1 : 2).strings.at(-1)
          : undefined;
      if (sql !== undefined && effectsOf(sql).copiesIn) this.#beginCopy(type, sql);
      else if ('QSH'.includes(type)) this.#submit(session, type !== 'H');
    } else if (!'dcf'.includes(type)) {
      this.terminate(PROTOCOL_VIOLATION, `invalid frontend message type ${next[0]}`);
    }
  }

  /** The engine cannot wait for data, so the statement runs when all of it has arrived. */
  #beginCopy(type: string, sql: string): void {
    if (type === 'Q' && effectsOf(sql).statements.length === 1) {
      this.#isCopying = true;
      this.send([COPY_IN_RESPONSE]);
    } else {
      const text =
        'the simulated PostgreSQL takes COPY FROM STDIN only as a simple query of its own';
      this.terminate(REFUSED_CODE, text);
    }
  }

  #submit(session: Session, isSynced: boolean): void {
    const translation = session.prepared.translate(this.#batch);
    this.#batch = [];
    this.#isCopying = false;
    let note = '';
    const sql = (): string => translation.executed.map((each) => each.sql).join('; ');
    const { call, end } = this.#wait(() => `${abridged(sql()) || 'preparing a statement'}${note}`);
    const onAnswered = ({ hasRun, waitedMs }: { hasRun: boolean; waitedMs: number }): void => {
      if (waitedMs >= 50) note = ` (waited ${seconds(waitedMs)} because ${SERIALIZED})`;
      if (hasRun) this.#process.activity.tookEffect(call);
      this.#inOrder(0, end);
    };
    this.#whenReachable(() => {
      const waitingSinceMs = this.#process.scheduler.now;
      this.#context.database.submit(session, {
        isSynced,
        waitingSinceMs,
        onAnswered,
        ...translation,
      });
    });
  }

  #wait(describe: () => string) {
    const { call, end } = this.#process.activity.wait(POSTGRES, describe);
    const answered = (): void => {
      this.#unanswered.delete(answered);
      end();
    };
    this.#unanswered.add(answered);
    return { call, end: answered };
  }

  #whenReachable(work: () => void): void {
    if (this.#isCutOff || this.#arrived.length > 0) this.#arrived.push(work);
    else work();
  }

  #inOrder(afterMs: number, send: () => void): void {
    const { scheduler } = this.#process;
    const delayMs = afterMs + this.#context.fake.delayMsFor(this.name);
    this.#outbox.push({ dueMs: scheduler.now + delayMs, send });
    if (delayMs > 0) scheduler.after(delayMs, () => this.#flush());
    this.#flush();
  }

  #flush(): void {
    const { now } = this.#process.scheduler;
    while (!this.#isCutOff && (this.#outbox[0]?.dueMs ?? Number.POSITIVE_INFINITY) <= now) {
      this.#outbox.shift()?.send();
    }
  }

  #close(resets: boolean): void {
    this.#isClosed = true;
    this.#arrived.length = 0;
    this.#outbox.length = 0;
    this.#endpoint.close(resets);
    for (const end of this.#unanswered) end();
    this.#context.onClosed(this);
    if (this.#session !== undefined) this.#context.database.close(this.#session);
  }
}

function startupParameters(packet: Buffer): Settings {
  const words = packet.toString('utf8', 8).split('\0');
  const pairs = words.flatMap((name, at) =>
    at % 2 === 0 && name !== '' ? [[name.toLowerCase(), words[at + 1] ?? ''] as const] : [],
  );
  return new Map(pairs);
}

/** The settings in a startup packet, with those of `options`, such as `-c search_path=shop`. */
function startupSettings(parameters: Settings): Settings {
  const options = parameters.get('options') ?? '';
  const switches = [...options.matchAll(/(?:-c\s*|--)((?:\\.|\S)+)/g)].map(([, text = '']) => {
    const [name, value] = settingOf(text.replace(/\\(.)/g, '$1'));
    return [name.replaceAll('-', '_'), value] as const;
  });
  return new Map([...switches, ...[...parameters].filter(([name]) => !NO_SETTINGS.includes(name))]);
}
