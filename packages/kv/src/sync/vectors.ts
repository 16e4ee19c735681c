import type { GossipConfig, Member, MemberEvent } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { HeartbeatWriter } from '../codecs/heartbeats.ts';
import { checkKey } from '../store/key.ts';
import type { Publication } from '../store/publisher.ts';
import type { SyncChannel } from './channel.ts';
import {
  decodeVectorMessage,
  encodeVectorMessage,
  VECTOR_FIELD,
  type VectorMessage,
} from './messages.ts';
import type { SyncParts } from './parts.ts';
import { understandsSync } from './protocol.ts';
import {
  MAX_DELAY_MS,
  MAX_WANTED,
  MIN_DELAY_MS,
  type VectorContext,
  VectorGossiper,
} from './vector-gossiper.ts';
import { vectorRoute } from './vector-route.ts';

/** Keys with vectors. The heartbeats of further ones are broadcast. */
const MAX_KEYS = 64;
/** Answers to requests that are being sent at one time. */
const MAX_ANSWERS = 8;

export interface VectorsOptions {
  readonly runtime: Runtime;
  readonly gossip: GossipConfig;
  readonly handOverUnknownCodecs: boolean;
}

/** Connects the heartbeat vectors of all keys with the store and the other members. K-81 */
export class Vectors implements Disposable {
  readonly #options: VectorsOptions;
  readonly #parts: SyncParts;
  readonly #gossipers = new Map<string, VectorGossiper>();
  readonly #channel: SyncChannel;
  #route: readonly Member[] = [];
  #routeUntil = Number.NEGATIVE_INFINITY;
  #answers = 0;
  #isClosed: boolean = false;

  constructor(options: VectorsOptions, parts: SyncParts, channel: SyncChannel) {
    this.#options = options;
    this.#parts = parts;
    this.#channel = channel;
    channel.handle(VECTOR_FIELD, (packet) => this.#onMessage(packet));
  }

  /** From now on, vectors carry this member's heartbeats under the key while the cluster is calm. */
  addWriter(key: string, writer: HeartbeatWriter): void {
    // The route ignores zones, between which only bridges may gossip. G-60
    if (this.#options.gossip.zoneRouting !== undefined) return;
    if (writer.periodMs > 0 && writer.maxDelayMs >= MIN_DELAY_MS)
      this.#gossiperOf(key, writer)?.setWriter(writer);
  }

  /** Takes note of a change of the store. Returns whether vectors carry all of it, so that it needs no broadcast. */
  carries({ change, before, via, broadcast }: Publication): boolean {
    const { store } = this.#parts;
    const { key, entry, value, items } = change;
    const gossiper = this.#gossipers.get(key);
    const codec = gossiper && store.codecs.get(entry.codecId).heartbeats;
    if (gossiper === undefined || codec === undefined || this.#peers().length === 0) return false;
    if (via === 'vector') return gossiper.isQuiet;
    const heartbeats = codec.of(value);
    gossiper.table.note(heartbeats, this.#options.runtime.clock.now());
    // The codec may be new here, and the value a copy that is older than the vectors.
    if (before === undefined) store.raise(key, gossiper.table.all(), 'vector');
    // Its author has chosen a broadcast, which must reach everybody.
    if (via === 'gossip') return false;
    const isCarried =
      before !== undefined &&
      !entry.deleted &&
      heartbeats.length === items.length &&
      codec.raise(before.value, heartbeats).missing.length === 0;
    const resend = (): void => {
      if (!store.outbox.isLeaving) broadcast();
    };
    if (via === 'cas') return gossiper.onWrite(isCarried ? resend : undefined);
    return isCarried && gossiper.isQuiet;
  }

  /** @throws {WireError | InvalidKeyError} */
  #onMessage(bytes: Uint8Array): void {
    const { store, memberlist } = this.#parts;
    const message = decodeVectorMessage(bytes);
    const { key, from, heartbeats } = message;
    checkKey(key);
    if (message.wanted.length > 0) {
      void this.#answer(message);
      return;
    }
    const gossiper =
      heartbeats.length > 0 ? this.#gossiperOf(key, message) : this.#gossipers.get(key);
    gossiper?.onVector(message);
    const missing = store.raise(key, heartbeats, 'vector');
    if (missing === undefined) {
      // The copies that it hands to joining members would have old heartbeats. K-24
      if (this.#options.handOverUnknownCodecs) gossiper?.fallBack('a member keeps copies');
    } else if (missing.length > 0) gossiper?.ask(memberlist()?.member(from), missing);
  }

  /** Until all members have heard of a change among them, their routes do not fit together. */
  onEvent({ type }: MemberEvent): void {
    if (type === 'updated') return;
    this.#route = [];
    this.#routeUntil = Number.NEGATIVE_INFINITY;
    for (const gossiper of this.#gossipers.values()) gossiper.fallBack('the members have changed');
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const gossiper of this.#gossipers.values()) gossiper[Symbol.dispose]();
    this.#gossipers.clear();
  }

  /** The route. Empty if any member does not understand vectors. */
  #peers(): readonly Member[] {
    const memberlist = this.#parts.memberlist();
    if (memberlist === undefined) return [];
    const now = this.#options.runtime.clock.now();
    // A member that restarts under its name can come back as another release, and that causes no event.
    if (now >= this.#routeUntil) {
      const members = memberlist.members();
      if (!members.every(understandsSync)) this.#route = [];
      else if (this.#route.length === 0) this.#route = vectorRoute(members, memberlist.self);
      this.#routeUntil = now + MAX_DELAY_MS;
    }
    return this.#route;
  }

  #gossiperOf(key: string, pace: HeartbeatWriter | VectorMessage): VectorGossiper | undefined {
    const known = this.#gossipers.get(key);
    if (known !== undefined || this.#isClosed || this.#gossipers.size >= MAX_KEYS) return known;
    const { memberlist } = this.#parts;
    const context: VectorContext = {
      runtime: this.#options.runtime,
      route: () => this.#peers(),
      memberCount: () => memberlist()?.memberCount ?? 1,
      isCalm: () => this.#peers().length > 0 && memberlist()?.isCalm?.(this.#route) === true,
      send: (to, fields) => {
        const message = { key, from: memberlist()?.self.name ?? '', ...fields };
        for (const bytes of encodeVectorMessage(message, this.#channel.maxBytes))
          this.#channel.send(to, bytes);
      },
      flush: () => memberlist()?.wakeGossip({ toAll: true }),
      onIdle: () => this.#gossipers.delete(key),
    };
    const gossiper = new VectorGossiper(context, pace);
    this.#gossipers.set(key, gossiper);
    return gossiper;
  }

  /** Sends the wanted items as an ordinary change, on a stream, since they may fit in no packet. Never rejects. */
  async #answer({ key, from, wanted }: VectorMessage): Promise<void> {
    const { store, memberlist, observer } = this.#parts;
    const [entry, to] = [store.get(key), memberlist()?.member(from)];
    if (entry === undefined || to === undefined || this.#answers >= MAX_ANSWERS) return;
    if (observer()?.observes(key, entry.codecId)) return;
    this.#answers += 1;
    try {
      const ids = new Set(wanted.slice(0, MAX_WANTED));
      const items = store.codecs.get(entry.codecId).heartbeats?.select(entry.value, ids);
      const pair = items && store.encode(key, entry, items);
      if (pair !== undefined) await memberlist()?.sendReliable(to, pair);
    } catch (err) {
      this.#options.runtime.log.debug({ member: from, err }, 'requested items were not sent');
    } finally {
      this.#answers -= 1;
    }
  }
}
