import { MlError, type Runtime } from '@ml/runtime';
import type { ClusterMember, Members } from '../../members/members.ts';
import type { Messages } from '../../messages/messages.ts';
import type { WriteClock } from '../core/write-clock.ts';
import { Outbox } from './outbox.ts';
import { type Envelope, envelopeOf, type Phase, TOPIC, type Topic } from './protocol.ts';

/** A request that got lost is repeated soon; the limit grows for a link that needs longer. */
const MIN_TIMEOUT_MS = 2000;
const MAX_TIMEOUT_MS = 60_000;
/** Members that were declared dead and may return. Beyond this, the earliest are forgotten. */
const MAX_LOST = 1024;

/** Another member, as far as maps are concerned. */
export interface Peer {
  readonly member: ClusterMember;
  readonly outbox: Outbox;
  /** What it said last. `legacy`: it runs f3c18ef, and keeps its maps in the KV store. */
  phase: Phase | 'legacy' | 'unknown';
  /** The current timeout for each kind of request. */
  readonly timeoutsMs: Map<Topic, number>;
}

export interface PeersOptions {
  readonly runtime: Runtime;
  readonly members: Members;
  readonly messages: Messages;
  readonly clock: WriteClock;
  readonly signal: AbortSignal;
  /** The phase of this member. */
  readonly phase: () => Phase;
  readonly onAdded: (peer: Peer) => void;
  readonly onLegacy: () => void;
  /** A member with a copy of its own was heard after `apartMs` without contact. */
  readonly onReunited: (peer: Peer, apartMs: number) => void;
}

/** The other members that take messages, and the requests to and from them. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #peers = new Map<string, Peer>();
  /** When each member that may return was declared dead. */
  readonly #lostAt = new Map<string, number>();
  /** When any member was last heard. */
  #heardAt: number | undefined;
  #changedAt = 0;

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** Follows the membership until the signal aborts. */
  start(): void {
    this.#follow().catch((_closed) => {});
    this.#readMembers();
  }

  get all(): Peer[] {
    return [...this.#peers.values()];
  }

  /** When a peer last came or went. */
  get changedAt(): number {
    return this.#changedAt;
  }

  /** Whether a member whose process may still run was declared dead within this time. */
  hasLost(withinMs: number = Number.POSITIVE_INFINITY): boolean {
    const since = this.#options.runtime.clock.now() - withinMs;
    return [...this.#lostAt.values()].some((at) => at >= since);
  }

  [Symbol.iterator](): Iterator<Peer> {
    return this.#peers.values();
  }

  has(peer: Peer): boolean {
    return this.#peers.get(peer.member.id) === peer;
  }

  /** Whoever asks becomes a peer at once, so that it gets every write that the answer lacks. */
  handle(topic: Topic, answer: (body: unknown, from: Peer) => unknown): void {
    this.#options.messages.handle(topic, async (data, member) => {
      const envelope = envelopeOf(data);
      const peer = this.#add(member);
      return this.#seal(await answer(this.#open(peer, envelope), peer));
    });
  }

  /** @throws as `Messages.request`, and {TypeError} for a malformed answer */
  async request(peer: Peer, topic: Topic, body?: unknown): Promise<unknown> {
    const { members, messages, runtime } = this.#options;
    const timeoutMs = peer.timeoutsMs.get(topic) ?? MIN_TIMEOUT_MS;
    const sentAt = runtime.clock.now();
    try {
      const answer = await messages.request(peer.member, topic, this.#seal(body), { timeoutMs });
      return this.#open(peer, envelopeOf(answer));
    } catch (error) {
      const isMember = members.members.some(({ id }) => id === peer.member.id);
      if (!isMember || MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')) this.#remove(peer);
      else if (peer.phase === 'unknown' && isRefusalOfLegacy(error)) this.#markLegacy(peer);
      throw error;
    } finally {
      const nextMs = 2 * (runtime.clock.now() - sentAt);
      peer.timeoutsMs.set(topic, Math.min(MAX_TIMEOUT_MS, Math.max(MIN_TIMEOUT_MS, nextMs)));
    }
  }

  close(): void {
    for (const peer of this.#peers.values()) this.#remove(peer);
  }

  async #follow(): Promise<void> {
    const { members, signal, runtime } = this.#options;
    for await (const event of members.events({ signal })) {
      if (event.type === 'join') this.#add(event.member);
      else if (event.type === 'dropped') this.#readMembers();
      else if (event.type === 'leave') {
        const { id } = event.member;
        const peer = this.#peers.get(id);
        if (peer !== undefined) this.#remove(peer);
        if (event.reason !== 'dead') this.#lostAt.delete(id);
        else if (!this.#lostAt.has(id)) this.#lostAt.set(id, runtime.clock.now());
        const [earliest] = this.#lostAt.keys();
        if (this.#lostAt.size > MAX_LOST && earliest !== undefined) this.#lostAt.delete(earliest);
      }
    }
  }

  /** Those that are gone, or take no messages, drop out with the next request. */
  #readMembers(): void {
    const { members, self } = this.#options.members;
    for (const member of members) if (member.id !== self.id) this.#add(member);
  }

  #add(member: ClusterMember): Peer {
    const known = this.#peers.get(member.id);
    if (known !== undefined) return known;
    const { runtime, onAdded } = this.#options;
    const outbox = new Outbox(runtime, (batch) =>
      this.request(peer, TOPIC.push, batch.encode(runtime.clock.now())),
    );
    const peer: Peer = { member, outbox, phase: 'unknown', timeoutsMs: new Map() };
    this.#peers.set(member.id, peer);
    this.#changedAt = runtime.clock.now();
    onAdded(peer);
    return peer;
  }

  #remove(peer: Peer): void {
    if (this.has(peer)) this.#peers.delete(peer.member.id);
    this.#changedAt = this.#options.runtime.clock.now();
    peer.outbox[Symbol.dispose]();
  }

  #markLegacy(peer: Peer): void {
    peer.phase = 'legacy';
    peer.outbox[Symbol.dispose]();
    this.#lostAt.delete(peer.member.id);
    this.#options.onLegacy();
  }

  #seal(body: unknown = 0): Envelope {
    return [this.#options.phase(), this.#options.clock.read(), body];
  }

  #open(peer: Peer, [phase, writeClock, body]: Envelope): unknown {
    const { runtime, clock, onReunited } = this.#options;
    const { id } = peer.member;
    const lastContactAt = this.#lostAt.get(id) ?? this.#heardAt;
    this.#lostAt.delete(id);
    peer.phase = phase;
    clock.observe(writeClock);
    this.#heardAt = runtime.clock.now();
    if (phase === 'loaded' && lastContactAt !== undefined) {
      onReunited(peer, this.#heardAt - lastContactAt);
    }
    return body;
  }
}

/** The wording is that of a release, so it cannot change. */
function isRefusalOfLegacy(error: unknown): boolean {
  return MlError.is(error, 'ML_CLUSTER_REMOTE') && error.message.includes('has no handler for');
}
