import type { BroadcastQueue, Delegate, Member, MemberFilter, Memberlist } from '@ml/gossip';
import type { JoinSchedule } from '@ml/gossip/internal';
import { gossipPortOf } from '@ml/gossip/internal';
import { errorMessage, synchronous } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import type { Sender, Transport } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { ownBytes, toBytes, utf8Length } from '@ml/wire/internal';
import { counterCodec } from '../../codecs/counter.ts';
import { type SplitState, splitPairs } from '../../codecs/full-state.ts';
import { decodeKeyValuePair, type KeyValuePair } from '../../codecs/key-value-pair.ts';
import type { KvMetrics, RejectReason, Via } from '../../metrics.ts';
import { MAX_KEY_BYTES } from '../../store/key.ts';
import { OpaquePairs } from '../../store/opaque-pairs.ts';
import { codecsInMark, OVERFLOW_MARK } from '../../store/overflow.ts';
import type { ReceivedPair, ReceiveResult } from '../../store/receiver.ts';
import type { EncodedItems } from '../../store/states.ts';
import type { KvStore } from '../../store/store.ts';
import {
  DIRECT_PAIR_FIELD,
  decodeDigestMessage,
  decodeDirectPair,
  isSyncMessage,
} from '../../sync/messages.ts';
import { holdsValues } from '../../sync/protocol.ts';
import { KnownSeeds } from '../joining/known-seeds.ts';
import { LargeStates } from '../joining/large-states.ts';
import { type LateCodecs, RING_CODEC_ID } from '../joining/late-codecs.ts';
import type { ValuesCopy } from '../joining/values-copy.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { AllKvOptions } from '../options.ts';
import type { Sync } from '../sync.ts';
import { MergeQueue } from './merge-queue.ts';
import type { Observer } from './observer.ts';
import { RecentMessages } from './recent-messages.ts';
import type { ValuesRefusal } from './values-refusal.ts';

const MINUTE_MS = 60_000;
/** The most unknown codecs that are named in the log. */
const MAX_LOGGED_CODECS = 100;

interface Message extends ReceivedPair {
  readonly from: Sender;
}

type DelegateOptions = Pick<
  AllKvOptions,
  | 'runtime'
  | 'meta'
  | 'handOverUnknownCodecs'
  | 'tombstoneTimeoutMs'
  | 'receivedQueueSize'
  | 'perKeyQueueSize'
>;

/** What the delegate needs of its member. */
export interface DelegateMember {
  readonly store: KvStore;
  readonly sync: Sync;
  readonly metrics: KvMetrics;
  readonly lifecycle: Pick<Lifecycle, 'state'>;
  readonly speaksSync: boolean;
  readonly lateCodecs: LateCodecs | undefined;
  readonly observer: Observer | undefined;
  readonly refusal: ValuesRefusal | undefined;
  readonly memberlist: Pick<Memberlist, 'self'> | undefined;
  readonly joining: {
    readonly waitingFor: string | undefined;
    readonly schedule: Pick<JoinSchedule, 'isFirstJoinPending' | 'awaitsFirstState'>;
    readonly valuesCopy: Pick<ValuesCopy, 'isRunning'> | undefined;
    onState(state: SplitState, from: Sender): void;
  };
  /** Fetches what this member has dropped in a burst from `ip`. */
  pullFrom(ip: string): Promise<void>;
}

/**
 * How a pair has arrived:
 * - `gossip`: in a gossip message.
 * - `direct`: in a sync packet that its writer has sent to each member.
 * - `state`: in a scheduled push/pull.
 * - `join`, `laterJoin`: in the full state of this member's first join, or of any other join.
 */
type Carrier = 'gossip' | 'direct' | 'state' | 'join' | 'laterJoin';

interface StateOrigin {
  readonly carrier: Carrier;
  readonly from: Sender;
  /** As {@link KvDelegate.isInFirstCopy}. */
  readonly isFirstCopy?: boolean;
}

/**
 * Connects a store with the gossip protocol, which calls the public methods. Checks what others send, and has a
 * {@link MergeQueue} merge it.
 */
export class KvDelegate implements Delegate, Disposable {
  readonly toleratesLoss: boolean = true;
  readonly knownSeeds: KnownSeeds;
  readonly recent: RecentMessages;
  readonly #options: DelegateOptions;
  readonly #member: DelegateMember;
  readonly #log: LimitedLog;
  /**
   * The unknown codecs that have been logged. Each is logged once, because a member of a newer version can send such
   * values for days. K-24
   */
  readonly #loggedCodecs = new Set<string>();
  readonly #opaque: OpaquePairs | undefined;
  readonly #queue: MergeQueue;
  /** The requests that were merged before they were answered. */
  readonly #merged = new WeakSet<Uint8Array>();
  readonly #largeStates: LargeStates;
  #isInFirstCopy: boolean = false;
  #closed: boolean = false;

  constructor(options: DelegateOptions, member: DelegateMember) {
    const { runtime, receivedQueueSize, perKeyQueueSize } = options;
    this.#member = member;
    this.#options = options;
    this.knownSeeds = new KnownSeeds(member);
    this.#log = new LimitedLog(runtime, { intervalMs: MINUTE_MS });
    this.#queue = new MergeQueue({
      runtime,
      receivedQueueSize,
      perKeyQueueSize,
      metrics: member.metrics,
      onWork: (ip, ms) => gossipPortOf(member.memberlist)?.countWork(ip, ms),
      onBurstEnd: (ip) => void member.pullFrom(ip),
    });
    this.#largeStates = new LargeStates(runtime, member.store.states);
    this.recent = new RecentMessages(runtime.clock);
    member.sync.channel.handle(DIRECT_PAIR_FIELD, (packet, from) =>
      this.#onChange(decodeDirectPair(packet), 'direct', from),
    );
    if (options.handOverUnknownCodecs) {
      this.#opaque = new OpaquePairs(runtime.clock, options.tombstoneTimeoutMs);
    }
  }

  /** Whether parts of a full state are still to be merged. */
  get isMergingState(): boolean {
    return this.#queue.isMergingState;
  }

  /**
   * Whether the pair that is being merged is part of the first full state that this member copies after its start. The
   * other members have such pairs already.
   */
  get isInFirstCopy(): boolean {
    return this.#isInFirstCopy;
  }

  /** A store needs no metadata of members, but the program can have some. K-60 */
  localMeta(): Uint8Array {
    return toBytes(synchronous(this.#options.meta?.(), 'meta()') ?? '', 'the result of meta()');
  }

  /** Takes one gossip message. */
  onMessage(bytes: Uint8Array, from: Sender): void {
    if (this.#closed) return;
    const { metrics } = this.#member;
    metrics.receivedBroadcasts.inc();
    metrics.receivedBroadcastsBytes.inc(bytes.length);
    if (isSyncMessage(bytes)) {
      try {
        this.#member.sync.channel.receive(bytes, from);
      } catch (err) {
        metrics.receivedBroadcastsInvalid.inc();
        this.#refuse('malformed', { via: 'gossip', from }, { bytes: bytes.length, err });
      }
    } else this.#onChange(bytes, 'gossip', from);
  }

  broadcasts(overheadBytes: number, maxBytes: number): readonly Uint8Array[] {
    if (this.#closed) return [];
    this.#member.observer?.checkForPause();
    return this.#member.store.outbox.flush().take(overheadBytes, maxBytes);
  }

  get broadcastQueues(): readonly BroadcastQueue[] {
    this.#member.observer?.checkForPause();
    return this.#closed ? [] : this.#member.store.outbox.flush().queues;
  }

  get relayGroups(): Iterable<MemberFilter> {
    return this.#member.store.broadcasts.relayGroups;
  }

  holdsState(peer: Member): boolean {
    const self = this.#member.memberlist?.self;
    return holdsValues(peer) || !(self && holdsValues(self));
  }

  /** The full state for a push/pull. */
  localState(isJoin: boolean, large?: EncodedItems): Uint8Array {
    if (this.#closed) return new Uint8Array(0);
    if (large === undefined) this.#queue.mergeNow();
    const passesOn = isJoin && this.#member.observer === undefined;
    return this.#member.store.states.full(passesOn ? this.#opaque?.pairs() : [], large);
  }

  largeState(isJoin: boolean): Promise<Uint8Array> | undefined {
    if (this.#closed || !this.#member.store.states.hasLarge) return undefined;
    this.#queue.mergeNow();
    return this.#largeStates.encode().then((large) => this.localState(isJoin, large));
  }

  async reconcile(
    peer: Member,
    exchange: (request: Uint8Array) => Promise<Uint8Array>,
  ): Promise<boolean> {
    this.#queue.mergeNow();
    return await this.#member.sync.digests.reconcile(peer, (request) =>
      exchange(this.#counted(request)),
    );
  }

  answerReconcile(request: Uint8Array, from: Sender): Uint8Array | Promise<Uint8Array> | undefined {
    if (this.#closed || !isSyncMessage(request)) return undefined;
    this.#queue.mergeNow();
    const holdsUnknownValues = (this.#opaque?.keys().length ?? 0) > 0;
    try {
      const message = decodeDigestMessage(request);
      // A write that waits for its replicas. It is no full state, so it does not count towards a join.
      if (message.items.length > 0) {
        this.#mergeState(this.#split(request), request, { carrier: 'state', from });
        this.#merged.add(request);
      }
      const answer = this.#member.sync.digests.answer(message, holdsUnknownValues);
      return answer instanceof Promise
        ? answer.then((bytes) => this.#counted(bytes))
        : this.#counted(answer);
    } catch (_reportedByTheMerge) {
      return undefined;
    }
  }

  /**
   * An observer leaves the keys that it observes out of {@link localState}, because its copies may be stale. This
   * fetches those keys from other members, so that they can be sent instead. Undefined if this member is no observer.
   * K-65
   */
  proxiedState(isJoin: boolean): Promise<Uint8Array> | undefined {
    return this.#member.observer?.proxiedState(isJoin, (isJoin && this.#opaque?.keys()) || []);
  }

  /** Merges a peer's full state. Of a malformed one, the pairs before the damage are merged. K-10 */
  mergeRemoteState(state: Uint8Array, isJoin: boolean, from: Sender): void {
    if (this.#closed || this.#merged.has(state)) return;
    const split = this.#split(state);
    const { schedule, valuesCopy } = this.#member.joining;
    const join = schedule.isFirstJoinPending ? 'join' : 'laterJoin';
    const carrier = isJoin ? join : 'state';
    const isFirstCopy =
      this.#member.speaksSync &&
      (isJoin ? schedule.awaitsFirstState : valuesCopy?.isRunning === true);
    this.#member.joining.onState(split, from);
    this.knownSeeds.onState();
    this.#mergeState(split, state, { carrier, from, isFirstCopy });
  }

  /** Drops what waits, and ignores everything from now on. */
  [Symbol.dispose](): void {
    this.#closed = true;
    this.#queue[Symbol.dispose]();
    this.#largeStates[Symbol.dispose]();
  }

  #onChange(received: Uint8Array, carrier: Carrier, from: Sender): void {
    if (this.recent.has(received)) return;
    // One copy serves the merge, the relay and the record of recent messages.
    const bytes = ownBytes(received);
    const message = this.#read(bytes, carrier, from);
    if (message === undefined) {
      this.#member.metrics.receivedBroadcastsInvalid.inc();
      return;
    }
    const { ip, pair } = message;
    // Another copy may be merged while this one waits.
    const run = (): void => {
      if (!this.recent.has(bytes)) this.#merge(message);
    };
    this.#queue.add({ bytes, ip, key: pair.key, isCounter: pair.codec === counterCodec.id, run });
  }

  #mergeState({ pairs, problem }: SplitState, state: Uint8Array, origin: StateOrigin): void {
    const { carrier, from, isFirstCopy = false } = origin;
    const { metrics } = this.#member;
    metrics.statePushes.inc();
    metrics.statePushesBytes.inc(state.length);
    const ip = ipOf(from);
    const refusedKeys = new Set<string>();
    const mergePair = (bytes: Uint8Array): void => {
      this.#isInFirstCopy = isFirstCopy;
      try {
        const message = this.#read(bytes, carrier, from);
        if (message === undefined) return;
        const { key } = message.pair;
        const result = this.#merge({ ...message, followsGap: refusedKeys.has(key) });
        if (result.type !== 'changed' && result.type !== 'unchanged') refusedKeys.add(key);
      } finally {
        this.#isInFirstCopy = false;
      }
    };
    this.#queue.addState(
      pairs.map((bytes) => ({ bytes, ip, key: undefined, run: () => mergePair(bytes) })),
      state,
    );
    if (problem !== undefined) {
      this.#refuse('cut_state', { via: 'push_pull', from }, { err: problem });
    }
  }

  #mergePair(bytes: Uint8Array, carrier: Carrier, from: Sender): void {
    const message = this.#read(bytes, carrier, from);
    if (message !== undefined) this.#merge(message);
  }

  #counted(state: Uint8Array): Uint8Array {
    this.#member.metrics.statePulls.inc();
    this.#member.metrics.statePullsBytes.inc(state.length);
    return state;
  }

  #split(state: Uint8Array): SplitState {
    try {
      return splitPairs(isSyncMessage(state) ? this.#member.sync.digests.unpack(state) : state);
    } catch (error) {
      return { pairs: [], problem: errorMessage(error) };
    }
  }

  #merge(message: Message): ReceiveResult {
    const { store } = this.#member;
    const { pair, bytes } = message;
    const fields = { key: pair.key, codec: pair.codec, bytes: bytes.length };
    const result = store.receive(message, (items, err) =>
      this.#refuse('bad_items', message, { ...fields, items, err }),
    );
    // Items merge in any order, so a copy of a batch that has changed nothing will change nothing either.
    const isDone =
      result.type === 'changed' ||
      (result.type === 'unchanged' && !pair.deleted && store.codecs.get(pair.codec).items);
    // With the history enabled, duplicates are not filtered out, because the history should show them too.
    if (isDone && message.via === 'gossip' && !store.history.enabled) this.recent.add(bytes);
    switch (result.type) {
      case 'badValue':
        this.#refuse('bad_value', message, { ...fields, err: result.error });
        break;
      case 'mergeFailed':
        this.#refuse('merge_failed', message, { ...fields, err: result.error });
        break;
      case 'codecMismatch':
        this.#refuse('codec_mismatch', message, { ...fields, stored_codec: result.storedCodecId });
        break;
      case 'full':
        this.#refuse('too_many_keys', message, fields);
        break;
      default:
        break;
    }
    return result;
  }

  /** Reads a pair, and checks it as far as that is possible without its value. */
  #read(bytes: Uint8Array, carrier: Carrier, from: Sender): Message | undefined {
    const isDirect = carrier === 'direct';
    const via: Via = carrier === 'gossip' || isDirect ? 'gossip' : 'push_pull';
    let pair: KeyValuePair;
    try {
      pair = decodeKeyValuePair(bytes);
    } catch (err) {
      this.#refuse('malformed', { via, from }, { bytes: bytes.length, err });
      return undefined;
    }
    if (this.#member.refusal?.drops(pair, from)) return undefined;
    if (pair.codec === OVERFLOW_MARK) {
      // This pair is not a value but a marker: the sender's store was too full for some values of the codecs that the
      // marker names. If this member is still joining, it is copying that incomplete store, so its own reads of those
      // codecs must reject too. A member that has joined ignores the marker. It gets those values from the members that
      // hold them, or finds out by itself that it has no room.
      if (this.#member.joining.waitingFor !== undefined)
        for (const id of codecsInMark(pair)) this.#member.store.noteGap(id);
      return undefined;
    }
    const reason = this.#faultOf(pair);
    if (reason === undefined) return { pair, bytes, via, isDirect, from, ip: ipOf(from) };
    if (reason === 'unknown_codec' && carrier === 'join') this.knownSeeds.onUnread(pair);
    if (reason === 'unknown_codec') this.#keepOpaque(pair, bytes, carrier);
    if (reason === 'unknown_codec' && pair.codec === RING_CODEC_ID) {
      const merge = (copy: Uint8Array): void => this.#mergePair(copy, carrier, from);
      if (this.#member.lateCodecs?.hold(bytes, via === 'push_pull', merge)) return undefined;
    }
    const fields = { key: pair.key.slice(0, 200), codec: pair.codec.slice(0, 200) };
    this.#refuse(reason, { via, from }, { ...fields, bytes: bytes.length });
    return undefined;
  }

  #keepOpaque(pair: KeyValuePair, bytes: Uint8Array, carrier: Carrier): void {
    const { store, refusal } = this.#member;
    if (this.#opaque === undefined || pair.codec === '' || store.get(pair.key) !== undefined)
      return;
    if (refusal?.hasMetProgram) return;
    // A member with `refusesValues` must not keep a program's private data. Once it has met a member that may have
    // codecs of its own, any value of an unknown codec could be such data, so it stops keeping them. Before that, it
    // accepts a new key only from a full state, which comes with the sender's list of members, and so reveals any such
    // member first. A gossip message could come from one that we have not heard of yet.
    if (refusal && (carrier === 'gossip' || carrier === 'direct') && !this.#opaque.has(pair.key))
      return;
    // Keeps nothing from joins other than this member's first. In a join, the sender also passes on the pairs of
    // unknown codecs that it has kept itself. Two members that rejoin each other would otherwise keep refreshing each
    // other's copies, which would never expire.
    if (carrier === 'laterJoin') return;
    const isWhole = carrier === 'state' || (carrier === 'join' && !this.#opaque.has(pair.key));
    this.#opaque.add(pair, bytes, isWhole);
  }

  #faultOf({ key, codec }: KeyValuePair): RejectReason | undefined {
    if (key === '') return 'empty_key'; // K-8
    if (utf8Length(key) > MAX_KEY_BYTES) return 'key_too_long';
    return this.#member.store.codecs.has(codec) ? undefined : 'unknown_codec';
  }

  #refuse(
    reason: RejectReason,
    { via, from }: Pick<Message, 'via' | 'from'>,
    details: { readonly codec?: string; readonly [name: string]: unknown },
  ): void {
    this.#member.metrics.rejectedPairs.labels({ via, reason }).inc();
    const peer = formatAddress(from);
    const fields = { reason, via, from: peer, ...details };
    const message =
      reason === 'bad_items' ? 'items of a value of a peer refused' : 'value of a peer refused';
    if (reason === 'unknown_codec') this.#logUnknown(details.codec ?? '', fields, message);
    else this.#log.warn(fields, message, `${reason} from ${peer}`);
  }

  #logUnknown(codec: string, fields: object, refusal: string): void {
    if (this.#loggedCodecs.has(codec) || this.#loggedCodecs.size >= MAX_LOGGED_CODECS) return;
    this.#loggedCodecs.add(codec);
    const passedOn = 'values of an unknown codec are not merged, only handed to joining members';
    const level = codec === RING_CODEC_ID ? 'info' : 'warn';
    this.#options.runtime.log[level](fields, this.#opaque === undefined ? refusal : passedOn);
  }
}

function ipOf({ host, source = host }: Sender): string {
  return source;
}

/** Size of a packet over TCP in dskit. K-34 */
const PACKET_BUDGET_BYTES = 10 * 1024 * 1024;
/** The header of a packet with several messages, the type of a user message, and the header of the label. */
const PACKET_OVERHEAD_BYTES = 8;

/** The longest change that is gossiped. On HashiCorp's network, those that do not fit in a packet go over streams. */
export function maxMessageBytes(transport: Transport, label: string): number {
  const { network, maxPacketBytes } = transport;
  const packet = Math.min(PACKET_BUDGET_BYTES, network === 'hashicorp' ? Infinity : maxPacketBytes);
  return packet - PACKET_OVERHEAD_BYTES - utf8Length(label);
}
