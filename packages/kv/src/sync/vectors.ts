import type { GossipConfig, Member, MemberEvent } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { HeartbeatWriter } from '../codecs/heartbeats.ts';
import type { Change, Entry } from '../store/entries.ts';
import { checkKey } from '../store/key.ts';
import type { Publication } from '../store/publisher.ts';
import { Announcer } from './announcer.ts';
import type { SyncChannel } from './channel.ts';
import {
  decodeVectorMessage,
  encodeDirectPair,
  encodeVectorMessage,
  MAX_TIMESTAMP,
  VECTOR_FIELD,
  type VectorMessage,
} from './messages.ts';
import type { SyncParts } from './parts.ts';
import { SyncPeers } from './peers.ts';
import { understandsSync } from './protocol.ts';
import {
  MAX_WANTED,
  MIN_DELAY_MS,
  type Outgoing,
  type VectorContext,
  VectorGossiper,
} from './vector-gossiper.ts';

/** Keys with vectors. The heartbeats of further ones are broadcast. */
const MAX_KEYS = 64;
/** Requests for items that are being answered at one time. */
const MAX_SUPPLYING = 8;

export interface VectorsOptions {
  readonly runtime: Runtime;
  readonly gossip: GossipConfig;
  readonly handOverUnknownCodecs: boolean;
}

/** Connects the heartbeat vectors of all keys with the store, and decides which changes still need a broadcast. K-81, K-83 */
export class Vectors implements Disposable {
  readonly #options: VectorsOptions;
  readonly #parts: SyncParts;
  readonly #channel: SyncChannel;
  readonly #peers: SyncPeers;
  readonly #announcer: Announcer;
  readonly #gossipers = new Map<string, VectorGossiper>();
  #supplying = 0;
  #hasWarned: boolean = false;
  #isClosed: boolean = false;

  constructor(options: VectorsOptions, parts: SyncParts, channel: SyncChannel) {
    this.#options = options;
    this.#parts = parts;
    this.#channel = channel;
    this.#peers = new SyncPeers(options.runtime, parts.memberlist);
    this.#announcer = new Announcer(options.runtime.clock, this.#peers, channel);
    channel.handle(VECTOR_FIELD, (packet) => this.#onMessage(decodeVectorMessage(packet)));
  }

  /** The name of a member for whose sake this one broadcasts its heartbeats. */
  get broadcastsFor(): string | undefined {
    const isWriter = [...this.#gossipers.values()].some(({ hasWriter }) => hasWriter);
    return isWriter ? this.#peers.incapable?.name : undefined;
  }

  /** From now on, vectors carry this member's heartbeats under the key. */
  addWriter(key: string, writer: HeartbeatWriter): void {
    if (!this.#hasZones && writer.periodMs > 0 && writer.maxDelayMs >= MIN_DELAY_MS)
      this.#gossiperOf(key, writer)?.setWriter(writer);
  }

  /** Passes on a change of the store, as far as sync packets can. Returns whether it then needs no broadcast. */
  carry(publication: Publication): boolean {
    return this.#carryToCapable(publication) && this.#peers.areAllCapable;
  }

  onEvent(event: MemberEvent): void {
    this.#peers.invalidate();
    if (event.type !== 'joined') return;
    const { store, memberlist } = this.#parts;
    const self = memberlist()?.self;
    if (!(self && understandsSync(self) && understandsSync(event.member))) return;
    this.#announcer.repeatFor(event.member);
    // Vectors do not raise the heartbeats in the undecoded copies that it may have got from this member. K-24
    for (const [key, gossiper] of this.#options.handOverUnknownCodecs ? this.#gossipers : [])
      if (store.get(key) === undefined) gossiper.update(event.member);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const gossiper of this.#gossipers.values()) gossiper[Symbol.dispose]();
    this.#gossipers.clear();
  }

  /** Sync packets ignore zones, between which only bridges may gossip. G-60 */
  get #hasZones(): boolean {
    return this.#options.gossip.zoneRouting !== undefined;
  }

  #carryToCapable({ change, before, via }: Publication): boolean {
    if (via === 'vector') return true;
    const { store } = this.#parts;
    const { key, entry, value, items } = change;
    const codec = store.codecs.get(entry.codecId).heartbeats;
    if (codec === undefined || entry.deleted || this.#hasZones) return via === 'direct';
    const gossiper = this.#gossipers.get(key);
    const isPacket = via === 'gossip' || via === 'direct';
    if (isPacket && gossiper === undefined) return false;
    // The codec may be new here, and the value a copy that is older than the vectors.
    if (before === undefined && gossiper) store.raise(key, gossiper.table.all(), 'vector');
    // The first copy of a ring is news only to this member.
    if (before === undefined && via === 'push_pull') return true;
    const heartbeats = codec.of(value).filter(({ timestamp }) => timestamp <= MAX_TIMESTAMP);
    gossiper?.onStored(heartbeats, { isOwn: via === 'cas' });
    // Vectors list no tombstones, so a member that missed one would not notice.
    const isListed = heartbeats.length === items.length && gossiper?.table.isFull !== true;
    // If its author has chosen a broadcast, that must reach everybody. An observer cannot supply the items later.
    if (isPacket) return via === 'direct' && isListed && this.#suppliable(key) !== undefined;
    const isHeartbeat =
      isListed &&
      before !== undefined &&
      codec.raise(before.value, heartbeats).missing.length === 0;
    if (via === 'push_pull') return gossiper ? isListed : isHeartbeat && !store.isWrittenHere(key);
    this.#warnOfBroadcasts();
    const isInVectors = isListed && gossiper?.hasWriter === true;
    const isRaisable = isHeartbeat && !gossiper?.isContested;
    return (isRaisable || this.#announce(change, isInVectors)) && isInVectors;
  }

  /** Unless vectors would repair its loss, the change goes as a plain pair, which its receivers relay. */
  #announce({ key, entry, value }: Change, isInVectors: boolean): boolean {
    const { store } = this.#parts;
    const pair = store.outbox.isLeaving ? undefined : store.encode(key, entry, value);
    if (pair === undefined) return false;
    return this.#announcer.announce(isInVectors ? encodeDirectPair(pair) : pair);
  }

  #warnOfBroadcasts(): void {
    const member = this.broadcastsFor;
    if (member !== undefined && !this.#hasWarned)
      this.#options.runtime.log.warn(
        { member },
        'heartbeats are broadcast, which takes much more traffic, because a member is a Go program, is an older release or has sync messages turned off',
      );
    this.#hasWarned = member !== undefined;
  }

  /** @throws {InvalidKeyError} */
  #onMessage(message: VectorMessage): void {
    const { store, memberlist } = this.#parts;
    const { key, heartbeats, wanted } = message;
    checkKey(key);
    const member = memberlist()?.member(message.from);
    const sender = member && understandsSync(member) ? member : undefined;
    if (wanted.length > 0) {
      if (sender !== undefined) this.#supply(sender, message);
      return;
    }
    const gossiper = this.#gossiperOf(key, message);
    if (gossiper === undefined) store.raise(key, heartbeats, 'vector');
    else gossiper.onVector(message, sender);
  }

  #gossiperOf(key: string, pace: HeartbeatWriter | VectorMessage): VectorGossiper | undefined {
    const known = this.#gossipers.get(key);
    if (known !== undefined || this.#isClosed || this.#gossipers.size >= MAX_KEYS) return known;
    const context: VectorContext = {
      runtime: this.#options.runtime,
      peers: () => this.#peers.capable,
      send: (to, fields) => this.#send(to, key, fields),
      raise: (heartbeats) => this.#parts.store.raise(key, heartbeats, 'vector'),
      onIdle: () => this.#gossipers.delete(key),
    };
    const gossiper = new VectorGossiper(context, pace);
    this.#gossipers.set(key, gossiper);
    return gossiper;
  }

  #send(to: Member, key: string, fields: Outgoing): void {
    const from = this.#parts.memberlist()?.self.name ?? '';
    const message = { key, from, hasItems: this.#suppliable(key) !== undefined, ...fields };
    for (const packet of encodeVectorMessage(message, this.#channel.maxBytes))
      this.#channel.send(to, packet);
  }

  /** The entry whose items others may ask for. An observer sends nothing from memory. K-65 */
  #suppliable(key: string): Entry | undefined {
    const { store, observer } = this.#parts;
    const entry = store.get(key);
    if (entry === undefined || observer()?.observes(key, entry.codecId)) return undefined;
    return store.codecs.get(entry.codecId).heartbeats && entry;
  }

  #supply(to: Member, { key, wanted }: VectorMessage): void {
    const { store } = this.#parts;
    const entry = this.#suppliable(key);
    if (entry === undefined || this.#supplying >= MAX_SUPPLYING) return;
    const ids = new Set(wanted.slice(0, MAX_WANTED));
    const items = store.codecs.get(entry.codecId).heartbeats?.select(entry.value, ids);
    const pair = items?.mergeContent().length ? store.encode(key, entry, items) : undefined;
    if (pair === undefined) return;
    this.#supplying += 1;
    // The items may be missing because packets of their size do not get through.
    void this.#channel.stream(to, encodeDirectPair(pair)).then(() => this.#supplying--);
  }
}
