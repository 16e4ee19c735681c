import { promisify } from 'node:util';
import { errorMessage, type Random, sleep } from '@ml/runtime';
import type { VirtualRuntime } from '@ml/runtime/virtual';
import { sessionStore } from '../../src/adapters/express-session.ts';
import { contextOf } from '../../src/peers/context.ts';
import type { Process } from '../support/world.ts';

const SESSIONS = 3;
/** For how long a pause or a broken link can keep a member from a write without its being declared dead. */
const EXPOSED_MS = 4000;

interface Replica {
  readonly process: Process;
  readonly id: string;
  readonly startedAt: number;
  readonly store: Record<'load' | 'set' | 'destroy', (...args: unknown[]) => Promise<unknown>>;
  /** When it took another member for dead. For one that had crashed, that is an instant. */
  readonly deaths: { readonly id: string; readonly from: number; until: number }[];
  crashedAt?: number;
}

/** A save or a logout. `end` stays infinite unless it succeeds. */
interface Write {
  readonly by: Replica;
  readonly isLogout: boolean;
  /** The members that the writer knew at the start. */
  readonly known: readonly string[];
  readonly start: number;
  end: number;
}

/** A session's id with all its writes. A save stores its own position among them. */
interface Login {
  readonly id: string;
  readonly writes: Write[];
}

/**
 * Concurrent requests for a few sessions, on any replica. A read that starts after a save or a logout has completed must not
 * see an older session, unless the failure detector had separated its replica from the writer.
 */
export class SessionTraffic {
  readonly problems: string[] = [];
  /** `leftOut`: writes that completed while a member that counted as alive was paused. */
  readonly counts = { reads: 0, writes: 0, leftOut: 0, excused: 0 };
  /** For a run without partitions and crashes: no stale read is excused, and any request may time out. */
  isStrict: boolean = false;
  readonly #runtime: VirtualRuntime;
  readonly #random: Random;
  readonly #members: () => readonly (Process & { readonly isFrozen: boolean })[];
  readonly #replicas = new Map<string, Replica>();
  #logins: Login[] = [];
  #ids = 0;

  /** @param members those that take requests */
  constructor(
    runtime: VirtualRuntime,
    random: Random,
    members: () => readonly (Process & { readonly isFrozen: boolean })[],
  ) {
    this.#runtime = runtime;
    this.#random = random;
    this.#members = members;
  }

  started(process: Process): void {
    const { cluster, host } = process;
    const store = sessionStore(cluster);
    const [load, set, destroy] = [store.load, store.set, store.destroy].map((method) =>
      promisify(method.bind(store)),
    );
    const replica: Replica = {
      process,
      id: cluster.self.id,
      startedAt: this.#runtime.now,
      store: { load, set, destroy },
      deaths: [],
    };
    this.#replicas.set(host, replica);
    contextOf(cluster, 'test').members.watch((change) => {
      const { now } = this.#runtime;
      if (change.type === 'leave' && change.reason !== 'left')
        replica.deaths.push({
          id: change.member.id,
          from: now,
          until: this.#hasCrashed(change.member.id) ? now : Infinity,
        });
      if (change.type !== 'join') return;
      for (const death of replica.deaths)
        if (death.id === change.member.id) death.until = Math.min(death.until, now);
    });
  }

  crashed({ host }: Process): void {
    this.#replicas.get(host).crashedAt = this.#runtime.now;
  }

  /** Reads before the member has seen any message that arrived during its pause, or its first ones. */
  probe({ host }: Process): void {
    for (const login of this.#logins) void this.#read(this.#replicas.get(host), login);
  }

  /** Bursts of requests, with gaps in which the leases end. */
  async run(isRunning: () => boolean): Promise<void> {
    while (isRunning()) {
      await sleep(this.#runtime, this.#random.int(this.#random.int(8) === 0 ? 1200 : 120));
      const [replica] = this.#random.shuffle(this.#serving);
      if (replica !== undefined) void this.#request(replica);
    }
  }

  get #serving(): Replica[] {
    const running = this.#members().filter(({ isFrozen }) => !isFrozen);
    return running.map(({ host }) => this.#replicas.get(host));
  }

  async #request(replica: Replica): Promise<void> {
    const login = this.#logins[this.#random.int(SESSIONS)];
    if (login === undefined) return await this.#logIn(replica);
    const session = await this.#read(replica, login);
    const choice = this.#random.int(20);
    if (session === undefined) this.#logins = this.#logins.filter((each) => each !== login);
    else if (choice === 0) await this.#write(replica, login, undefined);
    else if (choice < 14) await this.#write(replica, login, session);
  }

  async #logIn(replica: Replica): Promise<void> {
    this.#ids += 1;
    const login: Login = { id: `session ${this.#ids}`, writes: [] };
    const isSaved = await this.#write(replica, login, { cookie: { originalMaxAge: null } });
    if (isSaved) this.#logins = [login, ...this.#logins].slice(0, SESSIONS);
  }

  /** Without a session, it logs out. */
  async #write(by: Replica, login: Login, session: object | undefined): Promise<boolean> {
    if (!this.#serving.includes(by)) return false;
    const known = by.process.cluster.members.map(({ id }) => id);
    const write = { by, known, isLogout: !session, start: this.#runtime.now, end: Infinity };
    const version = login.writes.push(write) - 1;
    try {
      if (session === undefined) await by.store.destroy(login.id);
      else await by.store.set(login.id, Object.assign(session, { version }));
    } catch (error) {
      this.#onFailure(by, error);
      return false;
    }
    write.end = this.#runtime.now;
    this.counts.writes += 1;
    const alive = by.process.cluster.members.map(({ host }) => host);
    if (this.#members().some(({ isFrozen, host }) => isFrozen && alive.includes(host)))
      this.counts.leftOut += 1;
    for (const replica of this.#serving)
      if (this.#random.int(2) === 0) void this.#read(replica, login);
    return true;
  }

  async #read(replica: Replica, { id, writes }: Login): Promise<object | undefined> {
    const completed = writes.filter(({ end }) => end <= this.#runtime.now);
    let session: { version: number } | undefined;
    try {
      session = await replica.store.load(id);
    } catch (error) {
      this.#onFailure(replica, error);
      return undefined;
    }
    this.counts.reads += 1;
    const seen = session && writes[session.version];
    // No session is right after a logout has begun. A session is wrong after one has ended, or after a later save.
    const missed = completed.filter((write) =>
      seen ? write.isLogout || seen.end < write.start : !writes.some(({ isLogout }) => isLogout),
    );
    // A writer that was cut off from an earlier write cannot order its own after that.
    const wasBlind = (write: Write) =>
      seen !== undefined && this.#wasApart(write.by, write.isLogout ? writes[0] : seen);
    const [wrong] = missed.filter((write) => !this.#wasApart(replica, write) && !wasBlind(write));
    if (wrong !== undefined) {
      const what = `${wrong.isLogout ? 'logout' : 'save'} ${writes.indexOf(wrong)}`;
      const when = `${Math.round(wrong.start)} to ${Math.round(wrong.end)} ms`;
      this.#report(
        replica,
        `${id} is ${session?.version} after ${what} on ${wrong.by.process.host}, ${when}`,
      );
    } else if (missed.length > 0) this.counts.excused += 1;
    return session;
  }

  /** Whether the promise has lapsed for a reader, by anything that has happened from the start of a write until now. */
  #wasApart(reader: Replica, { by: writer, known, start, end }: Write): boolean {
    if (this.isStrict) return false;
    const deaths = (replica: Replica) => replica.deaths.filter(({ until }) => until >= start);
    if (deaths(writer).some(({ id, from }) => id === reader.id && from <= end)) return true;
    // A write that leaves a member out is on at least two others.
    if (new Set(deaths(reader).map(({ id }) => id)).size >= 2) return true;
    const all = [...this.#replicas.values()];
    const crashes = all.filter(
      ({ crashedAt }) => crashedAt >= start && crashedAt < end + EXPOSED_MS,
    );
    if (crashes.length >= 2) return true;
    // A newcomer has only what its side of a partition had.
    const wasRunning = ({ from, until }) => until > from;
    const isNew = reader.startedAt > start - EXPOSED_MS || !known.includes(reader.id);
    return isNew && all.some((replica) => deaths(replica).some(wasRunning));
  }

  #hasCrashed(id: string): boolean {
    return [...this.#replicas.values()].some((each) => each.id === id && 'crashedAt' in each);
  }

  /** Requests may fail only on a member that has ended, or in a partition. */
  #onFailure(replica: Replica, error: unknown): void {
    const isServing = this.#members().some(({ host }) => host === replica.process.host);
    if (isServing && !this.isStrict && replica.deaths.length === 0)
      this.#report(replica, errorMessage(error));
  }

  #report({ process }: Replica, problem: string): void {
    this.problems.push(`${Math.round(this.#runtime.now)} ms, on ${process.host}: ${problem}`);
  }
}
