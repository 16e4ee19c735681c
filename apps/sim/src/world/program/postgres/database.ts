import { abridged } from '../../../format.ts';
import type { Journal } from '../journal.ts';
import type { Scheduler } from '../node-scheduler.ts';
import { AdvisoryLocks } from './advisory-locks.ts';
import type { Subscription } from './effects.ts';
import {
  CANCELLED,
  Execution,
  LOCK_TIMEOUT,
  REFUSED_CODE,
  STATEMENT_TIMEOUT,
} from './execution.ts';
import { type Role, SUPERUSER } from './logins.ts';
import type { Engine } from './node-pglite.ts';
import { Overlaps } from './overlaps.ts';
import {
  errorResponse,
  type Message,
  message,
  readyForQuery,
  stringsOf,
  typeOf,
} from './protocol.ts';
import { type Batch, type Client, Session, type Settings } from './session.ts';
import { SharedBackend } from './shared-backend.ts';

/** The transaction that has the engine. */
interface Turn {
  readonly session: Session;
  readonly sinceMs: number;
  /** They take effect if it commits. */
  readonly subscriptions: Subscription[];
  /** Undefined until it has executed a statement. */
  lastSql: string | undefined;
}

/** How long a statement waits for the engine before it is refused. */
const WAIT_LIMIT_MS = 500;
/** How long a transaction that a fault holds up can keep others waiting. */
const IMPAIRED_LIMIT_MS = 100;
const LIMIT = 'the simulated PostgreSQL runs one transaction at a time, in one session';
const ROLLED_BACK = `a transaction that a fault held up was rolled back with a serialization failure, because ${LIMIT}`;
const FIRST_PID = 1000;

/** Any number of sessions on an engine that has one. Their transactions run one at a time, in the order of their arrival. */
export class Database {
  /** How many have run. */
  transactions = 0;
  readonly #backend: SharedBackend;
  readonly #scheduler: Scheduler;
  readonly #journal: Journal;
  readonly #overlaps: Overlaps;
  readonly #locks = new AdvisoryLocks<Session>();
  readonly #sessions = new Map<number, Session>();
  /** The sessions that have a batch to run, longest waiting first. */
  readonly #waiting = new Set<Session>();
  #turn: Turn | undefined;
  #lastPid = FIRST_PID;
  #isWatching: boolean = false;

  constructor(engine: Engine, scheduler: Scheduler, journal: Journal) {
    this.#backend = new SharedBackend(engine);
    this.#scheduler = scheduler;
    this.#journal = journal;
    this.#overlaps = new Overlaps(journal);
  }

  get roles(): ReadonlyMap<string, Role> {
    return this.#backend.roles;
  }

  get sessions(): readonly Session[] {
    return [...this.#sessions.values()];
  }

  open(client: Client, parameters: Settings, user: string = SUPERUSER.name): Session {
    const defaults = this.roles.get(user)?.defaults ?? [];
    const startup = new Map([...defaults, ...parameters, ['session_authorization', user]]);
    const session = new Session(++this.#lastPid, client, startup);
    this.#sessions.set(session.pid, session);
    return session;
  }

  submit(session: Session, batch: Batch): void {
    session.queue.push(batch);
    if (!session.isParked) this.#waiting.add(session);
    this.#work();
  }

  /** Rolls back its transaction, and releases its locks. */
  close(session: Session): void {
    if (!this.#sessions.delete(session.pid)) return;
    session.queue.length = 0;
    this.#waiting.delete(session);
    this.#locks.stopWaiting(session);
    this.#locks.setHeld(session, []);
    if (this.#turn?.session === session) this.#rollBack(session);
    this.#work();
  }

  /** A CancelRequest. It can end a wait for an advisory lock. A statement that sleeps has run already. */
  cancel(pid: number): void {
    const session = this.#sessions.get(pid);
    if (session === undefined) return;
    if (session.isParked && !this.#locks.isWaiting(session))
      this.#refuse(session, 'cancelling a statement in pg_sleep()');
    else this.#interrupt(session, CANCELLED);
  }

  #work(): void {
    for (;;) {
      for (const session of this.#locks.unblocked()) this.#wake(session);
      const [first] = this.#waiting;
      const session = this.#turn?.session ?? first;
      const batch = session && this.#waiting.has(session) ? session.queue[0] : undefined;
      if (session === undefined || batch === undefined) break;
      this.#serve(session, batch);
    }
    if (this.#waiting.size === 0 || this.#isWatching) return;
    this.#isWatching = true;
    this.#scheduler.after(IMPAIRED_LIMIT_MS, () => {
      this.#isWatching = false;
      this.#endLongWaits();
      this.#work();
    });
  }

  #serve(session: Session, batch: Batch): void {
    if (session.skipsUntilSync) {
      this.#reject(session, batch, undefined);
      return;
    }
    const turn = this.#turn ?? this.#beginTurn(session, batch);
    if (turn === undefined) return;
    if (session.wasRolledBack) {
      session.wasRolledBack = false;
      const first = batch.executed[0]?.statements[0]?.text ?? '';
      // A COMMIT that fails ends the transaction.
      if (/^(commit|end)\b/i.test(first)) session.status = 'I';
      if (session.status !== 'I') this.#backend.runUnseen([message('Q', 'BEGIN')]);
      const isRollback = /^(rollback|abort)\s*$/i.test(first);
      if (!isRollback) {
        this.#reject(session, batch, errorResponse('40001', ROLLED_BACK));
        return;
      }
    }
    const obstacle =
      batch.executed.map((each) => this.#backend.obstacleTo(each)).find(Boolean) ??
      obstacleToSubscriptions(turn, batch);
    if (obstacle === undefined) {
      this.#execute(turn, batch);
      return;
    }
    this.#reject(session, batch, errorResponse(REFUSED_CODE, this.#refuse(session, obstacle)));
  }

  #beginTurn(session: Session, { unnamed }: Batch): Turn | undefined {
    const error = this.#backend.enter(session);
    if (error !== undefined) {
      this.#waiting.delete(session);
      const { C: code = '', M: text = '' } = error;
      session.client.terminate(code, text);
      return undefined;
    }
    if (unnamed !== undefined) this.#backend.runUnseen([unnamed, message('S')]);
    this.#turn = { session, sinceMs: this.#scheduler.now, subscriptions: [], lastSql: undefined };
    return this.#turn;
  }

  #execute(turn: Turn, batch: Batch): void {
    const { session } = turn;
    const { messages, executed } = batch;
    const isAlone = executed.length === 1 && executed[0]?.statements.length === 1;
    const execution = new Execution({
      ...{ session, batch, backend: this.#backend, locks: this.#locks },
      isRepeatable: isAlone && session.status === 'I' && turn.lastSql === undefined,
      refuse: (what) => this.#refuse(session, what),
    });
    const heldBefore = this.#locks.heldBy(session);
    const output = this.#backend.run(messages, executed, (question) => execution.answer(question));
    if (execution.blockedBy !== undefined) {
      this.#locks.setHeld(session, heldBefore);
      this.#rollBack(session);
      this.#backend.runUnseen([...batch.undo, message('S')]);
      this.#awaitLock(session, batch, execution.blockedBy);
      return;
    }
    this.#overlaps.onExecuted(session, executed);
    turn.lastSql = executed.at(-1)?.sql ?? turn.lastSql;
    turn.subscriptions.push(...executed.flatMap(({ subscriptions }) => subscriptions));
    const answer = this.#follow(turn, output);
    session.client.send(answer, execution.sleptMs);
    this.#finish(session, batch, executed.length > 0);
    if (execution.sleptMs > 0) {
      this.#park(session);
      this.#scheduler.after(execution.sleptMs, () => {
        this.#wake(session);
        this.#work();
      });
    }
  }

  /** Takes note of what the engine's output says about the session. Returns what its client gets. */
  #follow(turn: Turn, output: readonly Message[]): readonly Message[] {
    const { session } = turn;
    let isCommitted = false;
    for (const each of output) {
      const type = typeOf(each);
      const [tag] = type === 'C' ? stringsOf(each, 1).strings : [];
      if (type === 'Z') session.status = each.toString('latin1', 5);
      else if (type === 'C' || type === 'E') isCommitted = tag !== undefined && tag !== 'ROLLBACK';
      if (tag === 'DISCARD ALL') this.#locks.setHeld(session, []);
      if (tag !== 'DISCARD ALL' && tag !== 'DEALLOCATE ALL') continue;
      session.prepared.clear();
      for (const other of this.#sessions.values()) other.prepared.areLost = true;
    }
    if (session.status === 'I' && output.some((each) => typeOf(each) === 'Z')) {
      if (turn.lastSql !== undefined) this.transactions++;
      this.#endTurn(session);
      if (isCommitted) for (const each of turn.subscriptions) session.subscribe(each);
      if (turn.subscriptions.length > 0) {
        const all = [...this.#sessions.values()].flatMap(({ channels }) => [...channels]);
        this.#backend.listenTo(new Set(all));
      }
    }
    // The client was sent CopyInResponse when it asked, because the engine needs all the data at once.
    return output.flatMap((each) => {
      const type = typeOf(each);
      if (type === 'A') return this.#notify(session, each);
      return type === 'G' ? [] : each;
    });
  }

  /** Sends a notification to the other sessions that listen. Returns it if the sender listens too. */
  #notify(sender: Session, original: Message): readonly Message[] {
    const [channel = '', payload = ''] = stringsOf(original, 2, 4).strings;
    const notification = [message('A', sender.pid, channel, payload)];
    for (const session of this.#sessions.values()) {
      if (session !== sender && session.channels.has(channel)) session.client.send(notification);
    }
    return sender.channels.has(channel) ? notification : [];
  }

  /** Answers a batch without running it, as if its first message had failed. */
  #reject(session: Session, batch: Batch, error: Message | undefined): void {
    if (this.#turn?.session === session && session.status === 'I') this.#rollBack(session);
    else if (this.#turn?.session === session) this.#backend.failTransaction();
    if (session.status === 'T') session.status = 'E';
    session.skipsUntilSync = !batch.isSynced;
    const ready = batch.isSynced ? [readyForQuery(session.status)] : [];
    session.client.send(error === undefined ? ready : [error, ...ready]);
    this.#finish(session, batch, false);
  }

  #finish(session: Session, batch: Batch, hasRun: boolean): void {
    const { now } = this.#scheduler;
    session.queue.shift();
    this.#waiting.delete(session);
    batch.onAnswered({ hasRun, waitedMs: now - batch.waitingSinceMs });
    if (session.queue.length > 0) this.#waiting.add(session);
  }

  #rollBack(session: Session): void {
    this.#backend.rollBack();
    this.#endTurn(session);
  }

  #endTurn(session: Session): void {
    this.#turn = undefined;
    this.#overlaps.onEnded(session, this.#waiting);
    this.#backend.leave(session);
  }

  /** The statement has been rolled back. It runs again when the lock is free, or to raise its timeout. */
  #awaitLock(session: Session, batch: Batch, request: NonNullable<Execution['blockedBy']>): void {
    this.#park(session);
    this.#locks.startWaiting(session, request);
    const limits = [
      [request.lockTimeoutMs, LOCK_TIMEOUT],
      [request.statementTimeoutMs, STATEMENT_TIMEOUT],
    ] as const;
    for (const [ms, error] of limits.filter(([ms]) => ms > 0)) {
      this.#scheduler.after(
        ms,
        () => session.queue[0] === batch && this.#interrupt(session, error),
      );
    }
  }

  #interrupt(session: Session, error: string): void {
    const [batch] = session.queue;
    if (batch === undefined || !this.#locks.stopWaiting(session)) return;
    batch.interruption = error;
    this.#wake(session);
    this.#work();
  }

  #park(session: Session): void {
    session.isParked = true;
    this.#waiting.delete(session);
  }

  #wake(session: Session): void {
    this.#locks.stopWaiting(session);
    session.isParked = false;
    for (const batch of session.queue) batch.waitingSinceMs = this.#scheduler.now;
    if (session.queue.length > 0) this.#waiting.add(session);
  }

  /** A real PostgreSQL might have run the waiting statements at once, so a long wait must not pass for the program's. */
  #endLongWaits(): void {
    const { now } = this.#scheduler;
    if (this.#turn === undefined || this.#waiting.size === 0) return;
    const { session: holder, sinceMs, lastSql = '' } = this.#turn;
    if (holder.client.isImpaired()) {
      if (now - sinceMs < IMPAIRED_LIMIT_MS) return;
      this.#journal.cannotTell(holder.client.name, ROLLED_BACK);
      holder.wasRolledBack = true;
      this.#rollBack(holder);
      return;
    }
    // The backlog after a fault is no sign of transactions that are too long.
    if (now - sinceMs < WAIT_LIMIT_MS && this.#journal.disruptionsSince(now).length > 0) return;
    for (const session of [...this.#waiting]) {
      const [batch] = session.queue;
      if (batch === undefined || now - batch.waitingSinceMs < WAIT_LIMIT_MS) continue;
      const what = `waiting over ${WAIT_LIMIT_MS} ms for another connection's transaction, which is open after "${abridged(lastSql, 80)}",`;
      this.#reject(session, batch, errorResponse(REFUSED_CODE, this.#refuse(session, what)));
    }
  }

  #refuse({ client }: Session, what: string): string {
    const text = `${what} is refused: ${LIMIT}`;
    this.#journal.refuse(client.name, text, {});
    return text;
  }
}

/** Subscriptions take effect all together at the commit, so none can be undone alone. */
function obstacleToSubscriptions(turn: Turn, { executed }: Batch): string | undefined {
  const subscribes = [turn, ...executed].some(({ subscriptions }) => subscriptions.length > 0);
  return subscribes && executed.some(({ rollsBackToSavepoint }) => rollsBackToSavepoint)
    ? 'ROLLBACK TO SAVEPOINT in a transaction with LISTEN or UNLISTEN'
    : undefined;
}
