import { LimitedLog, MlError } from '@ml/runtime';
import type { Cluster } from '../../api.ts';
import type { ClusterMember } from '../../members/members.ts';
import { isPacked, type Packed, pack, unpack } from './json.ts';
import { isMessage, type Message, TYPE } from './protocol.ts';

const LOG_INTERVAL_MS = 60_000;
/** Messages up to this length that are published in one turn travel as one JSON array, of at most so many. */
const MAX_BATCHED_LENGTH = 2048;
const MAX_BATCH = 64;

/** What the adapter hears of the other servers. */
export interface PeerListener {
  message(message: Message, from: string): void;
  /** The member will not answer requests: for one namespace, or for any. */
  gone(id: string, nsp?: string): void;
  /** Messages to this member may have been lost. */
  lost(): void;
  /** The names of this server's namespaces. */
  namespaces(): Iterable<string>;
}

/**
 * Knows which members run a Socket.IO server, and exchanges messages with them.
 *
 * A current member takes packed messages and answers for every namespace. A member of release f3c18ef takes plain objects,
 * and announces each of its namespaces with a heartbeat.
 */
export class Peers {
  readonly #cluster: Cluster;
  readonly #topic: string;
  readonly #listener: PeerListener;
  readonly #log: LimitedLog;
  /** Members that run a current server, or have yet to say that they do not. */
  readonly #current = new Map<string, ClusterMember>();
  /** The namespaces of older members. */
  readonly #older = new Map<string, Set<string>>();
  /** Members that were asked what they run, and have not greeted us since. */
  readonly #asked = new Set<string>();
  #batch: string[] = [];

  constructor(cluster: Cluster, topic: string, listener: PeerListener) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.#listener = listener;
    this.#log = new LimitedLog(cluster.kv.runtime, { intervalMs: LOG_INTERVAL_MS });
    cluster.handle(topic, (data, from) => this.#receive(data, from));
    void this.#follow();
    this.#meetAll();
  }

  /** The ids of the members that answer requests for a namespace. */
  of(nsp: string): readonly string[] {
    const ids = this.#cluster.members.map(({ id }) => id);
    return ids.filter((id) => this.#current.has(id) || this.#older.get(id)?.has(nsp));
  }

  get hasOlder(): boolean {
    return this.#older.size > 0;
  }

  /** Sends to all other servers. False, and logged, if the message cannot be sent. */
  publish(message: Message): boolean {
    const sent = this.attempt(message.nsp, () => {
      const packed = pack(message);
      this.#broadcast(packed);
      for (const [id, names] of this.#older)
        if (names.has(message.nsp)) this.#send(id, this.#plain(packed));
      return true;
    });
    return sent === true;
  }

  send(to: string, message: Message): void {
    this.#flush();
    this.attempt(message.nsp, () => {
      const packed = pack(message);
      this.#send(to, this.#older.has(to) ? this.#plain(packed) : packed);
    });
  }

  /** Tells older members of a namespace, and makes them tell theirs. */
  announce(nsp: string): void {
    for (const id of this.#older.keys()) this.#greet(id, TYPE.initialHeartbeat, nsp);
  }

  /** Runs what serialises a payload. A failure is logged: thrown from `emit()`, it would end the process. */
  attempt<T>(namespace: string, work: () => T): T | undefined {
    try {
      return work();
    } catch (err) {
      this.#log.error(
        { namespace, err },
        'a Socket.IO payload cannot be sent; check for cycles, BigInts and its size',
        namespace,
      );
      return undefined;
    }
  }

  #broadcast(packed: Packed): void {
    if (typeof packed !== 'string' || packed.length > MAX_BATCHED_LENGTH) {
      this.#flush();
      this.#cluster.broadcast(this.#topic, packed);
      return;
    }
    const count = this.#batch.push(packed);
    if (count === 1) void Promise.resolve().then(() => this.#flush());
    else if (count === MAX_BATCH) this.#flush();
  }

  #flush(): void {
    if (this.#batch.length === 0) return;
    const json = `[${this.#batch.join()}]`;
    this.#batch = [];
    this.#cluster.broadcast(this.#topic, json);
  }

  #receive(data: unknown, sender: ClusterMember): unknown {
    if (!isPacked(data)) return this.#take(data, sender, true);
    const value = unpack(data);
    if (!Array.isArray(value)) return this.#take(value, sender, false);
    for (const message of value) {
      try {
        this.#take(message, sender, false);
      } catch (err) {
        this.#log.error({ member: sender.id, err }, 'a Socket.IO listener failed');
      }
    }
    return undefined;
  }

  #take(message: unknown, sender: ClusterMember, isPlain: boolean): unknown {
    const from = sender.id;
    if (!isMessage(message)) return undefined;
    const { type, nsp } = message;
    if (type === TYPE.hello) {
      this.#asked.delete(from);
      this.#current.set(from, sender);
      return TYPE.hello;
    }
    if (type === TYPE.adapterClose) {
      if (this.#older.get(from)?.delete(nsp)) this.#listener.gone(from, nsp);
      return undefined;
    }
    if (isPlain && this.#member(from) !== undefined) this.#olderOf(from).add(nsp);
    if (type === TYPE.initialHeartbeat && [...this.#listener.namespaces()].includes(nsp))
      this.#greet(from, TYPE.heartbeat, nsp);
    this.#listener.message(message, from);
    return undefined;
  }

  /** Finds out what a member runs. Requests wait for it meanwhile, so that the first one already finds all servers. */
  async #meet(member: ClusterMember): Promise<void> {
    const { id } = member;
    this.#current.set(id, member);
    this.#asked.add(id);
    try {
      const answer = await this.#cluster.request(
        member,
        this.#topic,
        pack({ type: TYPE.hello, nsp: '' }),
      );
      if (answer !== TYPE.hello) this.#olderOf(id);
    } catch (error) {
      // A member that is only slow stays. One without a server greets us when it starts one.
      if (!MlError.is(error, 'ML_CLUSTER_REMOTE')) return;
      if (this.#asked.has(id)) this.#drop(id);
    } finally {
      this.#asked.delete(id);
    }
  }

  #olderOf(id: string): Set<string> {
    let names = this.#older.get(id);
    if (names === undefined) {
      this.#drop(id);
      names = new Set();
      this.#older.set(id, names);
      for (const nsp of this.#listener.namespaces()) this.#greet(id, TYPE.initialHeartbeat, nsp);
    }
    return names;
  }

  #meetAll(): void {
    const { members, self } = this.#cluster;
    for (const id of [...this.#current.keys(), ...this.#older.keys()])
      if (this.#member(id) === undefined) this.#drop(id);
    for (const member of members) if (member.id !== self.id) void this.#meet(member);
  }

  async #follow(): Promise<void> {
    for await (const event of this.#cluster.events()) {
      if (event.type === 'join') void this.#meet(event.member);
      else if (event.type === 'leave') this.#drop(event.member.id);
      else if (event.type === 'dropped' && (event.topic ?? this.#topic) === this.#topic) {
        this.#listener.lost();
        this.#meetAll();
      }
    }
  }

  #drop(id: string): void {
    this.#current.delete(id);
    this.#older.delete(id);
    this.#listener.gone(id);
  }

  #greet(id: string, type: number, nsp: string): void {
    this.#send(id, { type, nsp, uid: this.#cluster.self.id });
  }

  #plain(packed: Packed): object {
    return { ...(unpack(packed) as Message), uid: this.#cluster.self.id };
  }

  #send(id: string, data: unknown): void {
    // A greeting can arrive before the gossip about its sender.
    const member = this.#current.get(id) ?? this.#member(id);
    if (member !== undefined) this.#cluster.send(member, this.#topic, data);
  }

  #member(id: string): ClusterMember | undefined {
    return this.#cluster.members.find((member) => member.id === id);
  }
}
